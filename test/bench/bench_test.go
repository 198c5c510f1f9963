package bench

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

var (
	databases = flag.Int("databases", 1000, "PGDatabases to create at once and to measure idle.")
	servers   = flag.Int("servers", 20, "TerdutServers to create at once.")
	teams     = flag.Int("teams", 5, "Teams of each TerdutServer, with five child resources each.")
	contracts = flag.Int("contracts", 200, "SecretContracts whose Secrets change at once.")
)

func (s scenario) secret(name, password string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}, StringData: map[string]string{"password": password}}
}

// BenchmarkDatabases creates PGDatabases at once, measures the provider while nothing changes, and
// deletes them.
func BenchmarkDatabases(b *testing.B) {
	s := newScenario(b)
	secret := s.secret("login", rand.Text())
	objects := make([]*unstructured.Unstructured, *databases)
	for i := range objects {
		name := fmt.Sprintf("database-%d", i)
		secret.StringData[name] = name // The login check reads the user name from this key.
		objects[i] = s.object(postgresqlv1alpha1.PGDatabaseGroupVersionKind, name, `
providerConfigRef: {kind: ClusterProviderConfig, name: default}
forProvider:
  deletionPolicy: Delete
  extensions: [{name: pgcrypto, schema: public}]
  owner: {name: %[1]s, passwordFrom: {secretKeyRef: {name: login, key: password}}}
  loginCheck: {secretRef: {name: login, usernameKey: %[1]s, passwordKey: password}}`, name)
	}
	s.must(p.Client.Create(b.Context(), secret))
	s.createAll(objects)

	// The first polls are not measured, because they can include the last writes of the creation.
	from := s.usageAfterPolls(s.usage())
	to := s.usageAfterPolls(from)
	polls := to.reconciles - from.reconciles
	b.ReportMetric((to.statements-from.statements)/polls, "statements/idle-poll")
	b.ReportMetric((to.connections-from.connections)/polls, "connections/idle-poll")
	b.ReportMetric(to.writes-from.writes, "idle-writes")
	b.ReportMetric(to.memory/(1<<20), "provider-MiB")

	s.deleteAll(postgresqlv1alpha1.PGDatabaseGroupVersionKind)
}

// usageAfterPolls returns the usage after the provider has polled each PGDatabase two more times.
func (s scenario) usageAfterPolls(start usage) (current usage) {
	s.waitFor("two polls of each PGDatabase", time.Second, func(context.Context) (bool, error) {
		current = s.usage()
		return current.reconciles-start.reconciles >= 2*float64(*databases), nil
	})
	return current
}

// BenchmarkServers creates TerdutServers at once and deletes them.
func BenchmarkServers(b *testing.B) {
	s, pg := newScenario(b), p.Postgres
	role, password := strings.ReplaceAll(s.ns, "-", "_"), rand.Text()
	s.must(p.Client.Create(b.Context(), s.secret("login", password)))
	s.exec("CREATE ROLE " + role + " LOGIN PASSWORD '" + password + "'")

	objects := make([]*unstructured.Unstructured, *servers)
	for i := range objects {
		name, database := fmt.Sprintf("server-%d", i), fmt.Sprintf("%s_%d", role, i)
		s.exec("CREATE DATABASE " + database + " OWNER " + role)
		objects[i] = s.object(terdutv1alpha1.TerdutServerGroupVersionKind, name, `
image: {repository: ghcr.io/ryuvia/terdut-server, tag: v0.33.0}
admin: {username: admin, email: admin@example.org}
database: {dsn: "postgres://%s@%s/%s?sslmode=require", passwordSecretRef: {name: login, key: password}}
deletionPolicy: Delete
teams: %s`, role, net.JoinHostPort(pg.HostAddr, strconv.Itoa(pg.Port)), database, teamsOf(name))
	}
	s.createAll(objects)
	s.deleteAll(terdutv1alpha1.TerdutServerGroupVersionKind, oncallv1alpha1.BootstrapGroupVersionKind, oncallv1alpha1.TeamGroupVersionKind,
		oncallv1alpha1.EscalationPolicyGroupVersionKind, oncallv1alpha1.DeadmanSwitchGroupVersionKind, oncallv1alpha1.IntegrationGroupVersionKind)
}

// teamsOf returns the teams of a server as a YAML list.
func teamsOf(server string) (list string) {
	for i := range *teams {
		list += fmt.Sprintf(`
- name: team-%[2]d
  escalation: {repeatCount: 1, levels: [{timeout: 5m, targets: [{kind: oncall}]}]}
  deadmanSwitches:
  - {name: first, matcher: "alertname=Watchdog,cluster=first", timeout: 15m, severity: critical}
  - {name: second, matcher: "alertname=Watchdog,cluster=second", timeout: 15m, severity: critical}
  integrations:
  - {name: alerts, secretName: %[1]s-team-%[2]d-alerts}
  - {name: probes, secretName: %[1]s-team-%[2]d-probes}`, server, i)
	}
	return list
}

// BenchmarkContracts measures how long a change of Secrets takes to reach the status of their
// SecretContracts: the median for one Secret, and the total for many at once.
func BenchmarkContracts(b *testing.B) {
	const singles = 5
	s := newScenario(b)
	// Each contract has the name of its Secret, and begins as violated.
	objects := make([]*unstructured.Unstructured, singles+*contracts)
	for i := range objects {
		name := fmt.Sprintf("contract-%d", i)
		objects[i] = s.object(terdutv1alpha1.SecretContractGroupVersionKind, name, `
secretRef: {name: %s}
requiredKeys: [{name: password, minLength: 4}]`, name)
		s.must(p.Create(b.Context(), s.secret(name, "x"), objects[i]))
	}
	s.waitForCondition(objects, "Satisfied", corev1.ConditionFalse)

	// satisfy fixes the Secrets of contracts, and returns the seconds until all are satisfied.
	satisfy := func(violated ...*unstructured.Unstructured) float64 {
		start := time.Now()
		for _, c := range violated {
			s.must(p.Client.Update(b.Context(), s.secret(c.GetName(), "long enough")))
		}
		s.waitForCondition(violated, "Satisfied", corev1.ConditionTrue)
		return time.Since(start).Seconds()
	}
	var seconds []float64
	for _, c := range objects[:singles] {
		seconds = append(seconds, satisfy(c))
	}
	slices.Sort(seconds)
	b.ReportMetric(seconds[singles/2], "sec-for-one")
	b.ReportMetric(satisfy(objects[singles:]...), "sec-for-all")
}
