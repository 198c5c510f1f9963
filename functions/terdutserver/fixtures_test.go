package main

import (
	"maps"
	"time"

	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

const uid = "5f0c2f5e-7f5c-4b1e-9d53-0a6f3c1f5b11"

// now is the time of all tests.
var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// xr returns a TerdutServer as the API server stores it: with a DSN, and one team that has one of
// each resource.
func xr(mods ...mod) *structpb.Struct {
	return object(map[string]any{
		"apiVersion": "terdut.ryuvia.com/v1alpha1",
		"kind":       "TerdutServer",
		"metadata":   map[string]any{"namespace": "ops", "name": "oncall", "uid": uid, "generation": 1},
		"spec": map[string]any{
			"crossplane":     map[string]any{"compositionRef": map[string]any{"name": "terdutservers.terdut.ryuvia.com"}},
			"image":          map[string]any{"repository": "registry.example.org/terdut-server", "tag": "v1.2.3"},
			"replicas":       1,
			"networking":     map[string]any{"servicePort": 8080},
			"admin":          map[string]any{"username": "admin", "email": "admin@example.org"},
			"database":       map[string]any{"dsn": dsn, "passwordSecretRef": map[string]any{"name": "db", "key": "password"}},
			"passwordLogin":  true,
			"allowedTeams":   map[string]any{"namespaces": map[string]any{"from": "None"}},
			"deletionPolicy": "Retain",
			"teams":          []any{teamSpec(with("name", "platform"))},
		},
	}, mods...)
}

const dsn = "postgres://oncall@db.example.org:5432/oncall?sslmode=require"

// teamSpec returns the settings of a team, without its name.
func teamSpec(mods ...mod) map[string]any {
	return object(map[string]any{
		"escalation": map[string]any{"repeatCount": 2, "fallbackTopic": "", "levels": levels()},
		"deadmanSwitches": []any{
			map[string]any{"name": "watchdog", "matcher": "alertname=Watchdog", "timeout": "15m", "severity": "critical"},
		},
		"integrations": []any{map[string]any{"name": "Prod Alertmanager", "kind": "alertmanager", "secretName": "webhook"}},
	}, mods...).AsMap()
}

func levels() []any {
	return []any{
		map[string]any{"timeout": "5m", "targets": []any{map[string]any{"kind": "oncall"}, map[string]any{"kind": "user", "username": "alice"}}},
		map[string]any{"timeout": "15m", "targets": []any{map[string]any{"kind": "oncall"}}},
	}
}

// labels returns the labels of all resources of the TerdutServer, with further ones as pairs.
func labels(more ...string) map[string]any {
	l := map[string]any{"app.kubernetes.io/name": "terdut-server", "app.kubernetes.io/instance": "oncall"}
	for i := 0; i < len(more); i += 2 {
		l[more[i]] = more[i+1]
	}
	return l
}

// manifest returns a desired object.
func manifest(apiVersion, kind, name string, l, spec map[string]any, mods ...mod) *structpb.Struct {
	return object(map[string]any{
		"apiVersion": apiVersion, "kind": kind,
		"metadata": map[string]any{"namespace": "ops", "name": name, "labels": l}, "spec": spec,
	}, append(mods, stamped, withoutEmptyLabels)...)
}

func withoutEmptyLabels(obj map[string]any) {
	metadata := obj["metadata"].(map[string]any)
	if l, _ := metadata["labels"].(map[string]any); len(l) == 0 {
		delete(metadata, "labels")
	}
}

// observed returns a desired object as the API server stores it.
func observed(desired *structpb.Struct, mods ...mod) *structpb.Struct {
	return object(desired.AsMap(), append([]mod{
		with("metadata.generation", 1), with("metadata.uid", "b1"), with("spec.managementPolicies", []any{"*"}),
	}, mods...)...)
}

// env returns environment variables from pairs.
func env(pairs ...string) []any {
	var out []any
	for i := 0; i < len(pairs); i += 2 {
		out = append(out, map[string]any{"name": pairs[i], "value": pairs[i+1]})
	}
	return out
}

func secretEnv(name, secret, key string) map[string]any {
	return map[string]any{"name": name, "valueFrom": map[string]any{"secretKeyRef": map[string]any{"name": secret, "key": key}}}
}

func wantEnv() []any {
	e := env("TERDUT_LISTEN_ADDR", ":8080", "TERDUT_BASE_URL", "http://oncall.ops.svc:8080", "TERDUT_DATABASE_DSN", dsn)
	return append(append(e, secretEnv("PGPASSWORD", "db", "password")), env("TERDUT_PASSWORD_LOGIN", "true")...)
}

// pod changes a field of the pod template's spec.
func pod(field string, value any) mod { return with("spec.template.spec."+field, value) }

// container changes a field of the only container of a Deployment.
func container(field string, value any) mod {
	return func(obj map[string]any) {
		spec := obj["spec"].(map[string]any)["template"].(map[string]any)["spec"].(map[string]any)
		spec["containers"].([]any)[0].(map[string]any)[field] = value
	}
}

func wantDeployment(mods ...mod) *structpb.Struct {
	return manifest("apps/v1", "Deployment", "oncall-2d980b82cb", labels(), map[string]any{
		"replicas": 1,
		"selector": map[string]any{"matchLabels": labels()},
		"template": map[string]any{
			"metadata": map[string]any{"labels": labels()},
			"spec": map[string]any{
				"automountServiceAccountToken": false,
				"enableServiceLinks":           false,
				"securityContext":              map[string]any{"runAsNonRoot": true, "seccompProfile": map[string]any{"type": "RuntimeDefault"}},
				"volumes":                      []any{map[string]any{"name": "tmp", "emptyDir": map[string]any{}}},
				"containers": []any{map[string]any{
					"name":            "server",
					"image":           "registry.example.org/terdut-server:v1.2.3",
					"env":             wantEnv(),
					"ports":           []any{map[string]any{"name": "http", "containerPort": 8080, "protocol": "TCP"}},
					"volumeMounts":    []any{map[string]any{"name": "tmp", "mountPath": "/tmp"}},
					"startupProbe":    map[string]any{"tcpSocket": map[string]any{"port": "http"}, "periodSeconds": 2, "failureThreshold": 150},
					"readinessProbe":  map[string]any{"httpGet": map[string]any{"path": "/healthz", "port": "http"}, "periodSeconds": 5, "failureThreshold": 3},
					"livenessProbe":   map[string]any{"tcpSocket": map[string]any{"port": "http"}, "periodSeconds": 10, "failureThreshold": 6},
					"securityContext": wantSecurityContext(true),
				}},
			},
		},
	}, mods...)
}

func wantSecurityContext(readOnly bool) map[string]any {
	return map[string]any{
		"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": readOnly, "runAsNonRoot": true, "capabilities": map[string]any{"drop": []any{"ALL"}},
	}
}

// rolledOut sets the status of a Deployment whose replica is available.
func rolledOut(obj map[string]any) {
	with("status", map[string]any{"observedGeneration": 1, "replicas": 1, "updatedReplicas": 1, "readyReplicas": 1, "availableReplicas": 1})(obj)
}

// owner adds the Bootstrap as an owner.
func owner(uid string) mod {
	return with("metadata.ownerReferences", []any{map[string]any{"apiVersion": oncallVersion, "kind": "Bootstrap", "name": "oncall", "uid": uid}})
}

func wantService(mods ...mod) *structpb.Struct {
	return manifest("v1", "Service", "oncall", labels(), map[string]any{
		"type": "ClusterIP", "selector": labels(),
		"ports": []any{map[string]any{"name": "http", "protocol": "TCP", "port": 8080, "targetPort": "http"}},
	}, mods...)
}

const (
	version       = "terdut.ryuvia.com/v1alpha1"
	oncallVersion = "oncall.terdut.ryuvia.com/v1alpha1"
)

func wantBootstrap(mods ...mod) *structpb.Struct {
	return manifest(oncallVersion, "Bootstrap", "oncall", labels(), map[string]any{"forProvider": map[string]any{
		"endpoint": "http://oncall.ops.svc:8080", "adminUsername": "admin", "adminEmail": "admin@example.org", "deletionPolicy": "Retain",
	}}, mods...)
}

func wantConfig(mods ...mod) *structpb.Struct {
	return manifest(oncallVersion, "ProviderConfig", "oncall", labels(), map[string]any{
		"bootstrapRef": map[string]any{"name": "oncall"}, "allowedTeams": map[string]any{"namespaces": map[string]any{"from": "None"}},
	}, mods...)
}

const checkName = "oncall-bb306b1d6b"

func wantCheck(mods ...mod) *structpb.Struct { return checkOf("db", "password", mods...) }

// checkOf returns the SecretCheck of a Secret with the database password.
func checkOf(secret, key string, mods ...mod) *structpb.Struct {
	return manifest("secrets.terdut.ryuvia.com/v1alpha1", "SecretCheck", checkName, labels(), map[string]any{"forProvider": map[string]any{
		"secretRef": map[string]any{"name": secret}, "requiredKeys": []any{map[string]any{"name": key, "nonEmpty": false}},
	}}, mods...)
}

// seen sets the status of a SecretCheck whose Secret exists.
func seen(secret string) mod {
	return func(obj map[string]any) {
		with("status.atProvider.observedSecret", map[string]any{"name": secret, "uid": "s1", "resourceVersion": "100"})(obj)
		yes(1, "SecretExists", "KeysValid", "Ready", "Synced")(obj)
	}
}

const terdutTeamName = "oncall-platform-d609e98800"

func wantTerdutTeam(mods ...mod) *structpb.Struct {
	return manifest(version, "TerdutTeam", terdutTeamName, labels("terdut.ryuvia.com/team", "platform"),
		teamSpec(with("displayName", "platform"), with("serverRef", map[string]any{"name": "oncall"})), mods...)
}

// teamReady sets the status of a TerdutTeam that is ready.
func teamReady(obj map[string]any) {
	with("status.teamID", 7)(obj)
	with("status.observedGeneration", 1)(obj)
	yes(0, "TeamReady", "Ready", "Synced")(obj)
}

// managedResources returns those of a team with the settings of teamSpec, by composition resource
// name.
func managedResources(name string, l, spec map[string]any, team, policy, watchdog, integration string, mods ...mod) map[string]*structpb.Struct {
	labelled := maps.Clone(l)
	labelled["terdut.ryuvia.com/team"], labelled["terdut.ryuvia.com/terdutteam"] = name, name
	resource := func(kind, object string, l, forProvider map[string]any) *structpb.Struct {
		if kind != "Team" {
			forProvider["teamRef"] = map[string]any{"name": team}
		}
		return manifest(oncallVersion, kind, object, l, map[string]any{"forProvider": forProvider}, mods...)
	}
	return map[string]*structpb.Struct{
		"team/" + name:   resource("Team", team, labelled, spec),
		"policy/" + name: resource("EscalationPolicy", policy, l, map[string]any{"repeatCount": 2, "fallbackTopic": "", "levels": levels()}),
		"switch/" + name + "/watchdog": resource("DeadmanSwitch", watchdog, l, map[string]any{
			"name": "watchdog", "matcher": "alertname=Watchdog", "timeout": "15m", "severity": "critical",
		}),
		"integration/" + name + "/Prod Alertmanager": resource("Integration", integration, l, map[string]any{
			"name": "Prod Alertmanager", "kind": "alertmanager", "secretName": "webhook",
		}),
	}
}

// ready sets the conditions of a managed resource that is ready.
func ready(obj map[string]any) { yes(1, "Ready", "Synced")(obj) }

func bootstrapped(obj map[string]any) {
	with("status.atProvider.credentialsSecretRef", map[string]any{"name": "instance-1"})(obj)
	yes(1, "Bootstrapped", "Ready", "Synced")(obj)
}

func onServer(obj map[string]any) {
	with("status.atProvider.teamID", 7)(obj)
	yes(1, "TeamReady", "Ready", "Synced")(obj)
}

// Composition resource names.
const (
	credential  = "database-credential"
	terdutTeam  = "terdutteam/platform"
	team        = "team/orders"
	policy      = "policy/orders"
	watchdog    = "switch/orders/watchdog"
	integration = "integration/orders/Prod Alertmanager"
)

// everything returns the observed resources of a TerdutServer that is ready.
func everything() map[string]*structpb.Struct {
	return map[string]*structpb.Struct{
		"deployment":      observed(wantDeployment(), rolledOut),
		"service":         observed(wantService()),
		credential:        observed(wantCheck(), seen("db")),
		"bootstrap":       observed(wantBootstrap(), bootstrapped),
		"provider-config": observed(wantConfig(), yes(1, "Healthy")),
		terdutTeam:        observed(wantTerdutTeam(), teamReady),
	}
}

// but returns resources without some of them.
func but(e map[string]*structpb.Struct, resources ...string) map[string]*structpb.Struct {
	for _, r := range resources {
		delete(e, r)
	}
	return e
}

// changed returns resources of which one is changed.
func changed(e map[string]*structpb.Struct, resource string, mods ...mod) map[string]*structpb.Struct {
	e[resource] = object(e[resource].AsMap(), mods...)
	return e
}

// onlySeen returns the observed resources before the server starts.
func onlySeen() map[string]*structpb.Struct {
	return map[string]*structpb.Struct{credential: observed(wantCheck(), seen("db"))}
}

// free returns the required resources if no object has the names.
func free(names ...string) map[string]*fnv1.Resources {
	out := map[string]*fnv1.Resources{}
	for _, n := range names {
		out[n] = &fnv1.Resources{}
	}
	return out
}

// allFree returns the required resources before anything is composed.
func allFree() map[string]*fnv1.Resources { return free("service", "bootstrap", "provider-config") }

func found(objects ...*structpb.Struct) *fnv1.Resources {
	r := &fnv1.Resources{}
	for _, o := range objects {
		r.Items = append(r.Items, &fnv1.Resource{Resource: o})
	}
	return r
}

// request with the observed composed resources and the required resources.
func request(composite *structpb.Struct, observed map[string]*structpb.Struct, required map[string]*fnv1.Resources) *fnv1.RunFunctionRequest {
	req := &fnv1.RunFunctionRequest{
		Meta:              &fnv1.RequestMeta{Tag: "tag"},
		Observed:          &fnv1.State{Composite: &fnv1.Resource{Resource: composite}, Resources: map[string]*fnv1.Resource{}},
		RequiredResources: required,
	}
	for name, s := range observed {
		req.Observed.Resources[name] = &fnv1.Resource{Resource: s}
	}
	return req
}
