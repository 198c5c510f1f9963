package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/tenant/internal/tenant"
)

const secondLogin = "shop_orders_3a58c7cb78"

// rotation sets the rotation of a Tenant.
func rotation(trigger string, fields ...any) mod {
	r := map[string]any{"trigger": trigger}
	for i := 0; i < len(fields); i += 2 {
		r[fields[i].(string)] = fields[i+1]
	}
	return with("spec.rotation", r)
}

// credentialOf returns the user name and the trigger of a BaoSecret, and the version of the KV secret
// that the ExternalSecret delivers.
func credentialOf(resources map[string]*structpb.Struct) string {
	p := resources["credential"].AsMap()["spec"].(map[string]any)["forProvider"].(map[string]any)
	username, trigger := "", ""
	for _, i := range p["data"].([]any) {
		if item := i.(map[string]any); item["key"] == "username" {
			username = item["value"].(string)
		}
	}
	if r, ok := p["rotation"].(map[string]any); ok {
		trigger = r["trigger"].(string)
	}
	extract := resources["external-secret"].AsMap()["spec"].(map[string]any)["dataFrom"].([]any)[0].(map[string]any)["extract"].(map[string]any)
	return fmt.Sprintf("%s %q delivered %v", username, trigger, extract["version"])
}

// TestRotation verifies that rotations alternate between two user names, that the Secret changes after
// the login, and that the next rotation waits for the previous one.
func TestRotation(t *testing.T) {
	first, second, third := xr(rotation("first")), xr(rotation("second")), xr(rotation("third"))
	p := &controlPlane{t: t, observed: everything()}
	logsIn := func(version int, login string, previous any) []mod {
		return []mod{loggedIn(version), with("status.atProvider.login", login), with("status.atProvider.previousLogin", previous)}
	}
	p.update("credential", with("spec.forProvider.rotation", map[string]any{"trigger": "first"}), with("status.atProvider.rotationTrigger", "first"))
	p.update("database", logsIn(1, "shop_orders", nil)...)

	for i, step := range []struct {
		tenant        *structpb.Struct
		object        string
		update        []mod
		want, message string
	}{
		{tenant: first, want: `shop_orders "first" delivered 1`},
		{tenant: second, want: secondLogin + ` "second" delivered 1`},
		{tenant: second, object: "credential", update: []mod{with("status.atProvider.version", 2), with("status.atProvider.rotationTrigger", "second")},
			want: secondLogin + ` "second" delivered 1`},
		{tenant: third, want: secondLogin + ` "second" delivered 1`, message: "after the current credential is delivered"},
		{
			tenant: third, object: "database", update: append(logsIn(2, secondLogin, map[string]any{"name": "shop_orders"}),
				withCondition("LoginVerified", "False", "Pending", "", 1)),
			want: secondLogin + ` "second" delivered 2`, message: "after the current credential is delivered",
		},
		{
			tenant: third, object: "database", update: append(logsIn(2, secondLogin, map[string]any{"name": "shop_orders", "validUntil": "2027-01-02T03:04:05Z"}),
				yes(1, "LoginVerified")),
			want: secondLogin + ` "second" delivered 2`, message: `previous login "shop_orders" ends, at 2027-01-02T03:04:05Z`,
		},
		{tenant: second, want: secondLogin + ` "second" delivered 2`},
		{tenant: third, object: "database", update: logsIn(2, secondLogin, nil), want: `shop_orders "third" delivered 2`},
		{tenant: third, want: `shop_orders "third" delivered 2`},
	} {
		if step.object != "" {
			p.update(step.object, step.update...)
		}
		p.run(step.tenant)
		if got := credentialOf(p.observed); got != step.want {
			t.Errorf("step %d: got %s, want %s", i, got, step.want)
		}
		if got := p.message("CredentialReady"); strings.Contains(got, "The rotation starts") != (step.message != "") || !strings.Contains(got, step.message) {
			t.Errorf("step %d: got message %q, want %q", i, got, step.message)
		}
		// The current credential works while the next rotation waits for the end of the previous login.
		ends := strings.Contains(step.message, "previous login")
		if ready := verdictOf(p.rsp).Ready; step.message != "" && ready != ends {
			t.Errorf("step %d: got ready %t, want %t", i, ready, ends)
		}
	}
}

// TestUserNameStays verifies that a Tenant that takes over a database, or loses its BaoSecret, keeps
// the user name of its applications.
func TestUserNameStays(t *testing.T) {
	all := everythingWith("credential")
	all["database"] = object(all["database"].AsMap(), with("status.atProvider.login", secondLogin))
	p := &controlPlane{t: t, observed: all}
	p.run(xr())
	if got, want := credentialOf(p.observed), secondLogin+` "" delivered 1`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestRotationBack verifies that a rotation without an overlap returns to the previous user name if the
// new one could not log in, for example because of pg_hba.conf.
func TestRotationBack(t *testing.T) {
	p := &controlPlane{t: t, observed: everything()}
	p.update("database", with("status.atProvider.login", "shop_orders"))
	p.run(xr(rotation("second")))
	p.update("credential", with("status.atProvider.version", 2))
	p.run(xr(rotation("third")))
	if got, want := credentialOf(p.observed), secondLogin+` "second" delivered 1`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	p.run(xr(rotation("third", "overlap", "0s")))
	if got, want := credentialOf(p.observed), `shop_orders "third" delivered 1`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestRotationInPlace verifies that the user name stays without an overlap, and when the password was
// lost in OpenBao.
func TestRotationInPlace(t *testing.T) {
	for name, tc := range map[string]struct {
		tenant *structpb.Struct
		update []mod
	}{
		"NoOverlap": {tenant: xr(rotation("second", "overlap", "0s"))},
		"DataLost":  {tenant: xr(rotation("second")), update: []mod{withCondition("Ready", "False", "DataLost", "gone", 1)}},
	} {
		t.Run(name, func(t *testing.T) {
			p := &controlPlane{t: t, observed: everything()}
			p.update("credential", tc.update...)
			p.run(tc.tenant)
			if got, want := credentialOf(p.observed), `shop_orders "second" delivered 1`; got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

// TestSchedule verifies that automatic rotations start in the window when the password is old enough.
// Exactly one follows an outage or a clock that was wrong.
func TestSchedule(t *testing.T) {
	begin := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC) // A Monday.
	const day = 24 * time.Hour
	weekend := map[string]any{"start": "20:00", "duration": "2h", "days": []any{"Saturday"}}
	for name, tc := range map[string]struct {
		fields []any
		// broken does not run from day 3 to day 11.
		broken string
		// skew is added to the function's clock in the first two days.
		skew time.Duration
		want []string // The days of the rotations.
	}{
		"EveryDay": {fields: []any{"every", "72h"}, want: []string{"2026-03-06", "2026-03-10", "2026-03-14", "2026-03-18"}},
		"Window":   {fields: []any{"every", "72h", "window", weekend}, want: []string{"2026-03-07", "2026-03-14"}},
		"Outage":   {fields: []any{"every", "72h", "window", weekend}, broken: "function", want: []string{"2026-03-14"}},
		"Provider": {fields: []any{"every", "72h", "window", weekend}, broken: "provider", want: []string{"2026-03-14"}},
		"Delivery": {fields: []any{"every", "72h", "window", weekend}, broken: "External Secrets", want: []string{"2026-03-14"}},
		"Clock":    {fields: []any{"every", "240h"}, skew: 365 * day, want: []string{"2026-03-13"}},
	} {
		t.Run(name, func(t *testing.T) {
			observed, composed, slot := everything(), xr(rotation("manual", tc.fields...)), ""
			update := func(name string, mods ...mod) { observed[name] = object(observed[name].AsMap(), mods...) }
			update("credential", with("status.atProvider.rotatedTime", begin.Format(time.RFC3339)),
				with("spec.forProvider.rotation", map[string]any{"trigger": "manual"}))
			update("database", with("status.atProvider.login", "shop_orders"))
			var got []string
			for at := time.Duration(0); at < 17*day; at += 25 * time.Minute {
				now, heartbeat, refresh := begin.Add(at), begin.Add(at), begin.Add(at)
				if at >= 3*day && at < 11*day {
					switch tc.broken {
					case "function":
						continue
					case "provider":
						heartbeat = begin.Add(3 * day)
					case "External Secrets":
						refresh = begin.Add(3 * day)
					}
				}
				if at < 2*day {
					now = now.Add(tc.skew)
				}
				update("external-secret", with("status.refreshTime", refresh.Format(time.RFC3339)))
				out, err := tenant.Compose(composite.Input{Composite: composed, Observed: observed, Required: instance(heartbeat), Now: now})
				if err != nil {
					t.Fatal(err)
				}
				spec := out.Resources["credential"].Manifest.GetFields()["spec"].GetStructValue()
				next := spec.GetFields()["forProvider"].GetStructValue().GetFields()["rotation"].GetStructValue().GetFields()["scheduledTime"].GetStringValue()
				if next == slot {
					continue
				}
				slot = next
				update("credential", with("spec", spec.AsMap()), with("status.atProvider.rotatedTime", begin.Add(at).Format(time.RFC3339)))
				got = append(got, begin.Add(at).Format(time.DateOnly))
			}
			if strings.Join(got, " ") != strings.Join(tc.want, " ") {
				t.Errorf("got rotations on %v, want %v", got, tc.want)
			}
		})
	}
}

// instance returns the required ClusterProviderConfig with the provider's last heartbeat.
func instance(heartbeat time.Time) map[string][]*structpb.Struct {
	last := heartbeat.Format(time.RFC3339Nano) // Without trailing zeros, as a restore tool can write it.
	return map[string][]*structpb.Struct{"instance": {object(map[string]any{"status": map[string]any{
		"heartbeat": map[string]any{"last": last, "next": last},
	}})}}
}

// TestAutomaticRotationWaits verifies that the function reads the ClusterProviderConfig only when an
// automatic rotation is due, and says what the rotation waits for.
func TestAutomaticRotationWaits(t *testing.T) {
	observed := everything()
	observed["credential"] = object(observed["credential"].AsMap(), with("status.atProvider.rotatedTime", "2026-01-02T03:04:05Z"),
		with("spec.forProvider.rotation", map[string]any{"trigger": "", "maxAge": "192h"}))
	observed["database"] = object(observed["database"].AsMap(), with("status.atProvider.login", "shop_orders"))
	in := composite.Input{Composite: xr(with("spec.rotation", map[string]any{"every": "24h"})), Observed: observed,
		Now: time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)}
	compose := func() *composite.Composition {
		out, err := tenant.Compose(in)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	due := composite.Time(compose().Status["credential"].(map[string]any)["rotationTime"].(string))
	for name, tc := range map[string]struct {
		now time.Time
		// refreshed is the age of the last refresh of the ExternalSecret.
		refreshed time.Duration
		required  map[string][]*structpb.Struct
		// requires is true if the function needs the config.
		requires bool
		message  string
	}{
		"Early":     {now: due.Add(-time.Minute)},
		"Unknown":   {now: due, requires: true, message: "has a new heartbeat"},
		"Stopped":   {now: due, required: instance(due.Add(-time.Hour)), requires: true, message: "has a new heartbeat"},
		"Delivery":  {now: due, refreshed: 3 * time.Hour, message: "until External Secrets refreshes"},
		"Permitted": {now: due, required: instance(due), requires: true},
	} {
		in.Now, in.Required = tc.now, tc.required
		observed["external-secret"] = object(observed["external-secret"].AsMap(), with("status.refreshTime", due.Add(-tc.refreshed).Format(time.RFC3339)))
		out := compose()
		if got := len(out.Requirements) > 0; got != tc.requires {
			t.Errorf("%s: requires the config: %t, want %t", name, got, tc.requires)
		}
		if got := out.Conditions[0].Message; strings.Contains(got, "rotation") != (tc.message != "") || !strings.Contains(got, tc.message) {
			t.Errorf("%s: got message %q, want %q", name, got, tc.message)
		}
	}
}

// TestRecreatedExternalSecretGetsVerifiedVersion verifies that deleting the ExternalSecret during a
// rotation does not deliver a password that has not logged in.
func TestRecreatedExternalSecretGetsVerifiedVersion(t *testing.T) {
	p := &controlPlane{t: t, observed: everythingWith("external-secret")}
	p.update("credential", with("status.atProvider.version", 2))
	p.run(xr())
	if got, want := credentialOf(p.observed), `shop_orders "" delivered 1`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestRotationWaitsForPreviousLogin verifies that a rotation does not replace the password of a previous
// login whose end is not known yet.
func TestRotationWaitsForPreviousLogin(t *testing.T) {
	p := &controlPlane{t: t, observed: everythingWith("database", with("status.atProvider.previousLogin.name", secondLogin))}
	p.run(xr(rotation("next")))
	if got, want := credentialOf(p.observed), `shop_orders "" delivered 1`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
