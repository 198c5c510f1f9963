package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// TestDeployment verifies the Deployment for optional fields of the spec.
func TestDeployment(t *testing.T) {
	head := func(base string) []any {
		e := env("TERDUT_LISTEN_ADDR", ":8080", "TERDUT_BASE_URL", base, "TERDUT_DATABASE_DSN", dsn)
		return append(e, secretEnv("PGPASSWORD", "db", "password"))
	}
	inside := head("http://oncall.ops.svc:8080")
	tail := env("TERDUT_PASSWORD_LOGIN", "true")
	cases := map[string]struct {
		reason string
		spec   mod
		check  *structpb.Struct // Nil for that of xr.
		want   *structpb.Struct
	}{
		"Defaults": {
			reason: "A TerdutServer that is rendered without a schema has no defaults.",
			spec: func(o map[string]any) {
				for _, f := range []string{"replicas", "networking", "passwordLogin", "allowedTeams", "deletionPolicy"} {
					without("spec." + f)(o)
				}
			},
			want: wantDeployment(),
		},
		"EmptyStrings": {
			reason: "An empty string is the same as no value.",
			spec: func(o map[string]any) {
				with("spec.networking", map[string]any{"hostname": "", "gatewayListener": ""})(o)
				with("spec.notify", map[string]any{"ntfyURL": "", "fallbackTopic": "", "tokenSecretRef": map[string]any{"name": "", "key": "token"}})(o)
			},
			want: wantDeployment(),
		},
		"ServicePort": {
			reason: "A server without root privileges cannot listen on port 80, so only the Service has it.",
			spec:   with("spec.networking.servicePort", 80), want: wantDeployment(container("env", append(head("http://oncall.ops.svc:80"), tail...))),
		},
		"ContainerPort": {
			spec: with("spec.networking.containerPort", 9000),
			want: wantDeployment(
				container("env", slices.Concat(env("TERDUT_LISTEN_ADDR", ":9000"), inside[1:], tail)),
				container("ports", []any{map[string]any{"name": "http", "containerPort": 9000, "protocol": "TCP"}}),
			),
		},
		"Digest": {
			spec: with("spec.image.digest", "sha256:abc"), want: wantDeployment(container("image", "registry.example.org/terdut-server:v1.2.3@sha256:abc")),
		},
		"PullSecrets": {
			spec: with("spec.image.pullSecrets", []any{map[string]any{"name": "registry"}}),
			want: wantDeployment(pod("imagePullSecrets", []any{map[string]any{"name": "registry"}})),
		},
		"Resources": {
			reason: "Quantities have the form that the API server stores.",
			spec:   with("spec.resources", map[string]any{"requests": map[string]any{"cpu": "1000m"}, "limits": map[string]any{"memory": "1024Mi"}}),
			want:   wantDeployment(container("resources", map[string]any{"requests": map[string]any{"cpu": "1"}, "limits": map[string]any{"memory": "1Gi"}})),
		},
		"Process": {
			reason: "An image that names its user, writes files and needs arguments.",
			spec: func(o map[string]any) {
				with("spec.command", []any{"/bin/server"})(o)
				with("spec.args", []any{"--listen", "$(TERDUT_LISTEN_ADDR)"})(o)
				with("spec.securityContext", map[string]any{"runAsUser": 1000, "runAsGroup": 1001, "fsGroup": 1002, "readOnlyRootFilesystem": false})(o)
			},
			want: wantDeployment(
				container("command", []any{"/bin/server"}), container("args", []any{"--listen", "$(TERDUT_LISTEN_ADDR)"}),
				container("securityContext", wantSecurityContext(false)),
				pod("securityContext", map[string]any{
					"runAsNonRoot": true, "runAsUser": 1000, "runAsGroup": 1001, "fsGroup": 1002, "seccompProfile": map[string]any{"type": "RuntimeDefault"},
				}),
			),
		},
		"Hostname": {
			spec: with("spec.networking.hostname", "oncall.example.org"), want: wantDeployment(container("env", append(head("https://oncall.example.org"), tail...))),
		},
		"Alerts": {
			spec: func(o map[string]any) {
				with("spec.sweeper", map[string]any{"staleAfter": "6h", "archiveAfter": "168h"})(o)
				with("spec.deadman", map[string]any{"matchers": "alertname=Watchdog", "timeout": "15m", "severity": "critical"})(o)
				with("spec.notify", map[string]any{
					"ntfyURL": "http://ntfy", "fallbackTopic": "lost", "repeatEvery": "15m", "tokenSecretRef": map[string]any{"name": "ntfy", "key": "token"},
				})(o)
			},
			want: wantDeployment(container("env", append(append(append(append([]any{}, inside...),
				env("TERDUT_SWEEPER_STALE_AFTER", "6h", "TERDUT_SWEEPER_ARCHIVE_AFTER", "168h", "TERDUT_DEADMAN_MATCHERS", "alertname=Watchdog",
					"TERDUT_DEADMAN_TIMEOUT", "15m", "TERDUT_DEADMAN_SEVERITY", "critical", "TERDUT_NTFY_URL", "http://ntfy")...),
				append(env("TERDUT_NTFY_FALLBACK_TOPIC", "lost", "TERDUT_NTFY_REPEAT_EVERY", "15m"),
					secretEnv("TERDUT_NTFY_TOKEN", "ntfy", "token"))...), tail...))),
		},
		"OIDC": {
			spec: with("spec.oidc", map[string]any{
				"enabled": true, "issuer": "https://id", "clientID": "oncall", "clientSecretRef": map[string]any{"name": "oidc", "key": "secret"}, "name": "SSO",
				"scopes": "openid", "allowedGroups": []any{"a", "b"}, "adminGroup": "admins", "sessionMaxAge": "12h",
			}),
			want: wantDeployment(container("env", append(append(append(append([]any{}, inside...),
				env("TERDUT_OIDC_ISSUER", "https://id", "TERDUT_OIDC_CLIENT_ID", "oncall")...), secretEnv("TERDUT_OIDC_CLIENT_SECRET", "oidc", "secret")),
				append(env("TERDUT_OIDC_NAME", "SSO", "TERDUT_OIDC_SCOPES", "openid", "TERDUT_OIDC_ALLOWED_GROUPS", "a,b", "TERDUT_OIDC_ADMIN_GROUP", "admins",
					"TERDUT_SESSION_MAX_AGE", "12h"), tail...)...))),
		},
		"OIDCOff": {spec: with("spec.oidc", map[string]any{"enabled": false, "issuer": "https://id"}), want: wantDeployment()},
		"Env": {
			reason: "The variables of the spec come last and replace others with the same name.", check: checkOf("mine", "pw"),
			spec: with("spec.env", append(env("TERDUT_PASSWORD_LOGIN", "maybe", "EXTRA", "1"),
				map[string]any{"name": "FROM", "valueFrom": map[string]any{"configMapKeyRef": map[string]any{"name": "c", "key": "k"}}},
				secretEnv("PGPASSWORD", "mine", "pw"), map[string]any{"name": "EMPTY", "value": ""})),
			want: wantDeployment(container("env", append(append(append([]any{}, inside[:3]...), env("TERDUT_PASSWORD_LOGIN", "maybe", "EXTRA", "1")...),
				map[string]any{"name": "FROM", "valueFrom": map[string]any{"configMapKeyRef": map[string]any{"name": "c", "key": "k"}}},
				secretEnv("PGPASSWORD", "mine", "pw"), map[string]any{"name": "EMPTY"}))),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			o := onlySeen()
			if tc.check != nil {
				o[credential] = observed(tc.check, seen("mine"))
			}
			rsp := run(t, request(xr(tc.spec), o, allFree()))
			if msg := fatal(rsp); msg != "" {
				t.Fatal(msg)
			}
			got := rsp.GetDesired().GetResources()["deployment"].GetResource()
			if diff := cmp.Diff(tc.want, got, protocmp.Transform()); diff != "" {
				t.Errorf("\n%s\nDeployment: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestRoute(t *testing.T) {
	const name = "oncall-369faffca5"
	listener := func(l string) mod {
		return with("spec.networking", map[string]any{"servicePort": 8080, "hostname": "oncall.example.org", "gatewayListener": l})
	}
	want := func(parent map[string]any) *structpb.Struct {
		return manifest("gateway.networking.k8s.io/v1", "HTTPRoute", name, labels(), map[string]any{
			"parentRefs": []any{parent}, "hostnames": []any{"oncall.example.org"},
			"rules": []any{map[string]any{"backendRefs": []any{map[string]any{"kind": "Service", "name": "oncall", "port": 8080}}}},
		})
	}
	parent := map[string]any{"group": "gateway.networking.k8s.io", "kind": "Gateway", "namespace": "infra", "name": "gw"}
	section := map[string]any{"group": "gateway.networking.k8s.io", "kind": "Gateway", "namespace": "infra", "name": "gw", "sectionName": "https"}
	says := func(conditions ...string) mod {
		list := []any{}
		for i := 0; i < len(conditions); i += 2 {
			list = append(list, map[string]any{"type": conditions[i], "status": conditions[i+1], "reason": "NoMatchingParent", "observedGeneration": 1,
				"lastTransitionTime": "2026-01-01t00:00:00z"}) // The API server accepts this spelling, and metav1.Time does not.
		}
		return with("status.parents", []any{map[string]any{"conditions": list}})
	}
	renewed := container("env", append(append(env("TERDUT_LISTEN_ADDR", ":8080", "TERDUT_BASE_URL", "https://oncall.example.org", "TERDUT_DATABASE_DSN", dsn),
		secretEnv("PGPASSWORD", "db", "password")), env("TERDUT_PASSWORD_LOGIN", "true")...))

	cases := map[string]struct {
		reason   string
		listener string
		observed []mod // Nil when there is no route.
		want     *structpb.Struct
		says     string
		ready    fnv1.Ready
	}{
		"Made": {
			reason: "The route is created after the bootstrap.", listener: "infra/gw", want: want(parent),
			says: "FALSE Waiting: Waiting until the Gateway accepts the route.", ready: fnv1.Ready_READY_FALSE,
		},
		"Section": {
			reason: "The spec names a listener of the Gateway.", listener: "infra/gw/https", want: want(section),
			says: "FALSE Waiting: Waiting until the Gateway accepts the route.", ready: fnv1.Ready_READY_FALSE,
		},
		"Silent": {
			reason: "The route has no status.", listener: "infra/gw", observed: []mod{}, want: want(parent),
			says: "FALSE Waiting: Waiting until the Gateway accepts the route.", ready: fnv1.Ready_READY_FALSE,
		},
		"Accepted": {
			reason: "The Gateway accepts the route.", listener: "infra/gw", observed: []mod{says("Accepted", "True", "ResolvedRefs", "True")},
			want: want(parent), says: "TRUE Available: ", ready: fnv1.Ready_READY_TRUE,
		},
		"Half": {
			reason: "The Gateway has not resolved the Service.", listener: "infra/gw", observed: []mod{says("Accepted", "True")}, want: want(parent),
			says: "FALSE Waiting: Waiting until the Gateway accepts the route.", ready: fnv1.Ready_READY_FALSE,
		},
		"Rejected": {
			reason: "The Gateway rejects the route.", listener: "infra/gw", observed: []mod{says("Accepted", "False")}, want: want(parent),
			says: `FALSE RouteRejected: The Gateway does not accept HTTPRoute "` + name + `": NoMatchingParent. See its status.`, ready: fnv1.Ready_READY_FALSE,
		},
		"Stale": {
			reason: "The status is about an older generation.", listener: "infra/gw",
			observed: []mod{says("Accepted", "True", "ResolvedRefs", "True"), with("metadata.generation", 2)},
			want:     want(parent), says: "FALSE Waiting: Waiting until the Gateway accepts the route.", ready: fnv1.Ready_READY_FALSE,
		},
	}
	for n, tc := range cases {
		t.Run(n, func(t *testing.T) {
			o := everything()
			o["deployment"] = observed(wantDeployment(renewed), rolledOut)
			if tc.observed != nil {
				o["route"] = observed(tc.want, tc.observed...)
			}
			rsp := run(t, request(xr(listener(tc.listener)), o, nil))
			if diff := cmp.Diff(tc.want, rsp.GetDesired().GetResources()["route"].GetResource(), protocmp.Transform()); diff != "" {
				t.Errorf("\n%s\nHTTPRoute: -want, +got:\n%s", tc.reason, diff)
			}
			if got := conditionOf(rsp, "ServerReady"); got != tc.says {
				t.Errorf("\n%s\nServerReady: want %q, got %q", tc.reason, tc.says, got)
			}
			if got := rsp.GetDesired().GetComposite().GetReady(); got != tc.ready {
				t.Errorf("\n%s\nready: want %v, got %v", tc.reason, tc.ready, got)
			}
		})
	}
}

// TestRouteWaitsForBootstrap verifies that the anonymous /api/bootstrap is not published before the
// provider has used it, and that an existing route stays when the Bootstrap has a problem.
func TestRouteWaitsForBootstrap(t *testing.T) {
	server := xr(with("spec.networking.hostname", "oncall.example.org"), with("spec.networking.gatewayListener", "infra/gw"))
	lost := said("Ready", "False", "BootstrapStateLost", "x", 1)
	for name, tc := range map[string]struct {
		observed map[string]*structpb.Struct
		route    bool
		reason   string
	}{
		"NoBootstrap":     {observed: but(settled(t, server), "route", "bootstrap"), reason: "Waiting"},
		"NotBootstrapped": {observed: changed(but(settled(t, server), "route"), "bootstrap", lost), reason: "BootstrapStateLost"},
		"Published":       {observed: changed(settled(t, server), "bootstrap", lost), route: true, reason: "BootstrapStateLost"},
	} {
		rsp := run(t, request(server, tc.observed, allFree()))
		if got := slices.Contains(desiredNames(rsp), "route"); got != tc.route {
			t.Errorf("%s: the route is desired: %t, want %t", name, got, tc.route)
		}
		if got := conditionOf(rsp, "Available"); !strings.HasPrefix(got, "FALSE "+tc.reason) {
			t.Errorf("%s: Available is %q, want reason %s", name, got, tc.reason)
		}
	}
}

// TestAccess verifies the Bootstrap and the ProviderConfig for optional fields of the spec.
func TestAccess(t *testing.T) {
	selector := map[string]any{
		"matchLabels": map[string]any{"team": "yes"}, "matchExpressions": []any{map[string]any{"key": "k", "operator": "In", "values": []any{"a", "b"}}},
	}
	rsp := run(t, request(xr(
		with("spec.admin.keySecretRef", map[string]any{"name": "admin", "key": "key"}),
		with("spec.deletionPolicy", "Delete"),
		with("spec.allowedTeams.namespaces", map[string]any{"from": "Selector", "selector": selector}),
	), everything(), nil))
	want := map[string]*structpb.Struct{
		"bootstrap": wantBootstrap(with("spec.forProvider.adminKeySecretRef", map[string]any{"name": "admin", "key": "key"}),
			with("spec.forProvider.deletionPolicy", "Delete")),
		"provider-config": wantConfig(with("spec.allowedTeams.namespaces", map[string]any{"from": "Selector", "selector": selector})),
	}
	for resource, w := range want {
		if diff := cmp.Diff(w, rsp.GetDesired().GetResources()[resource].GetResource(), protocmp.Transform()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", resource, diff)
		}
	}
}
