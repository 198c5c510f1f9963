package server

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// This file composes the Deployment, the Service and the HTTPRoute of a TerdutServer, and reads
// their status.

// Environment variables for the database.
const (
	envDSN      = "TERDUT_DATABASE_DSN"
	envUser     = "PGUSER"
	envPassword = "PGPASSWORD"
)

// Labels of a replica. The Deployment and the Service select by them, so they must never change.
const (
	labelName     = "app.kubernetes.io/name"
	labelInstance = "app.kubernetes.io/instance"
	appName       = "terdut-server"
)

const (
	containerName = "server"
	portName      = "http"

	volumeDatabase = "database"
	// databaseDir has the CA certificates of the database.
	databaseDir = "/etc/terdut-server/database"
)

var gatewayAPI = schema.GroupVersion{Group: "gateway.networking.k8s.io", Version: "v1"}

// composeWorkload composes the Deployment and the Service.
func (s *server) composeWorkload() {
	waitsForPassword := s.credential.secret != "" && (!s.credential.checked || s.credential.missing())
	canCreate := s.database.ready && !waitsForPassword && s.namesFree
	s.deployment.DesiredOwners, s.service.DesiredOwners = s.bootstrapOwner(), s.bootstrapOwner()
	if s.deployment.Exists || canCreate {
		s.deployment.ComposeWithHash(s.deploymentSpec())
		s.deployment.SetReady(available(s.deployment))
	}
	if s.service.Exists || canCreate {
		s.service.ComposeWithHash(map[string]any{
			"type":     "ClusterIP",
			"selector": s.Labels,
			"ports":    []any{map[string]any{"name": portName, "protocol": "TCP", "port": s.spec.Networking.ServicePort, "targetPort": portName}},
		})
		s.service.SetReady(true)
	}
}

// composeRoute composes the HTTPRoute if the spec has a Gateway. The route is created after the
// bootstrap: until then, anyone who can reach the server can become its administrator.
func (s *server) composeRoute() {
	n := s.spec.Networking
	if n.GatewayListener == "" || (!s.route.Exists && !s.bootstrap.Ready()) {
		return
	}
	// The format is NAMESPACE/GATEWAY[/SECTION].
	namespace, rest, _ := strings.Cut(n.GatewayListener, "/")
	gateway, section, _ := strings.Cut(rest, "/")
	parent := map[string]any{"group": gatewayAPI.Group, "kind": "Gateway", "namespace": namespace, "name": gateway}
	if section != "" {
		parent["sectionName"] = section
	}
	s.route.ComposeWithHash(map[string]any{
		"parentRefs": []any{parent},
		"hostnames":  []any{n.Hostname},
		"rules": []any{map[string]any{"backendRefs": []any{
			map[string]any{"kind": "Service", "name": s.service.Name, "port": n.ServicePort},
		}}},
	})
	accepted, _ := s.routeAccepted()
	s.route.SetReady(accepted)
}

// bootstrapOwner returns the Bootstrap as a second owner of the workload. Kubernetes deletes an
// object only when its last owner is gone. So after the TerdutServer is deleted, the server runs
// until the provider has deleted its teams and its account there.
func (s *server) bootstrapOwner() []metav1.OwnerReference {
	b, gvk := s.bootstrap.Metadata, oncallv1alpha1.BootstrapGroupVersionKind
	if b.UID == "" {
		return nil
	}
	return []metav1.OwnerReference{{APIVersion: gvk.GroupVersion().String(), Kind: gvk.Kind, Name: b.Name, UID: b.UID}}
}

// deploymentSpec returns the spec of the Deployment. Its Pods meet the Pod Security Standard
// "restricted" and have no access to the API server.
func (s *server) deploymentSpec() map[string]any {
	sc := s.spec.SecurityContext
	podSecurity := map[string]any{"runAsNonRoot": true, "seccompProfile": map[string]any{"type": "RuntimeDefault"}}
	for name, id := range map[string]*int64{"runAsUser": sc.RunAsUser, "runAsGroup": sc.RunAsGroup, "fsGroup": sc.FSGroup} {
		if id != nil {
			podSecurity[name] = *id
		}
	}
	mounts := []any{map[string]any{"name": "tmp", "mountPath": "/tmp"}}
	volumes := []any{map[string]any{"name": "tmp", "emptyDir": map[string]any{}}}
	if secret := s.connection.caSecret; secret != "" {
		mounts = append(mounts, map[string]any{"name": volumeDatabase, "mountPath": databaseDir, "readOnly": true})
		volumes = append(volumes, map[string]any{"name": volumeDatabase, "secret": map[string]any{
			"secretName": secret, "items": []any{map[string]any{"key": keyCA, "path": keyCA}},
		}})
	}
	container := map[string]any{
		"name":         containerName,
		"image":        s.image(),
		"env":          s.env(),
		"ports":        []any{map[string]any{"name": portName, "containerPort": s.spec.Networking.ContainerPort, "protocol": "TCP"}},
		"volumeMounts": mounts,
		// The server has 5 minutes to migrate its database before it must listen.
		"startupProbe": map[string]any{"tcpSocket": map[string]any{"port": portName}, "periodSeconds": 2, "failureThreshold": 150},
		"readinessProbe": map[string]any{
			"httpGet": map[string]any{"path": "/healthz", "port": portName}, "periodSeconds": 5, "failureThreshold": 3,
		},
		// A restart does not help a server that has lost its database, so liveness does not depend
		// on /healthz.
		"livenessProbe": map[string]any{"tcpSocket": map[string]any{"port": portName}, "periodSeconds": 10, "failureThreshold": 6},
		"securityContext": map[string]any{
			"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": *sc.ReadOnlyRootFilesystem, "runAsNonRoot": true,
			"capabilities": map[string]any{"drop": []any{"ALL"}},
		},
	}
	if len(s.spec.Command) > 0 {
		container["command"] = s.spec.Command
	}
	if len(s.spec.Args) > 0 {
		container["args"] = s.spec.Args
	}
	if r := s.spec.Resources; r != nil && len(r.Requests)+len(r.Limits) > 0 {
		container["resources"] = r
	}
	pod := map[string]any{
		"automountServiceAccountToken": false,
		"enableServiceLinks":           false,
		"securityContext":              podSecurity,
		"containers":                   []any{container},
		"volumes":                      volumes,
	}
	if len(s.spec.Image.PullSecrets) > 0 {
		pod["imagePullSecrets"] = s.spec.Image.PullSecrets
	}
	metadata := map[string]any{"labels": s.Labels}
	if a := s.restartAnnotations(); a != nil {
		metadata["annotations"] = a
	}
	return map[string]any{
		"replicas": s.spec.Replicas, "selector": map[string]any{"matchLabels": s.Labels},
		"template": map[string]any{"metadata": metadata, "spec": pod},
	}
}

func (s *server) image() string {
	i := s.spec.Image
	out := i.Repository
	if i.Tag != nil {
		out += ":" + *i.Tag
	}
	if i.Digest != nil {
		out += "@" + *i.Digest
	}
	return out
}

// env returns the environment variables of the server. Those of the spec come last and replace
// others of the same name.
func (s *server) env() environment {
	e := environment{}
	e.set("TERDUT_LISTEN_ADDR", fmt.Sprintf(":%d", s.spec.Networking.ContainerPort))
	if h := s.spec.Networking.Hostname; h != "" {
		e.set("TERDUT_BASE_URL", "https://"+h)
	} else {
		e.set("TERDUT_BASE_URL", s.endpoint())
	}
	e.set(envDSN, s.connection.dsn)
	e.secret(envUser, s.connection.username)
	e.secret(envPassword, s.connection.password)
	if s.connection.caSecret != "" {
		e.set("PGSSLROOTCERT", databaseDir+"/"+keyCA)
	}
	if sw := s.spec.Sweeper; sw != nil {
		setOptional(&e, "TERDUT_SWEEPER_STALE_AFTER", sw.StaleAfter)
		setOptional(&e, "TERDUT_SWEEPER_ARCHIVE_AFTER", sw.ArchiveAfter)
	}
	if d := s.spec.Deadman; d != nil {
		setOptional(&e, "TERDUT_DEADMAN_MATCHERS", d.Matchers)
		setOptional(&e, "TERDUT_DEADMAN_TIMEOUT", d.Timeout)
		setOptional(&e, "TERDUT_DEADMAN_SEVERITY", d.Severity)
	}
	if n := s.spec.Notify; n != nil {
		setOptional(&e, "TERDUT_NTFY_URL", n.NtfyURL)
		setOptional(&e, "TERDUT_NTFY_FALLBACK_TOPIC", n.FallbackTopic)
		setOptional(&e, "TERDUT_NTFY_REPEAT_EVERY", n.RepeatEvery)
		e.secret("TERDUT_NTFY_TOKEN", (*commonv1alpha1.LocalSecretKeySelector)(n.TokenSecretRef))
	}
	if o := s.spec.OIDC; o != nil && o.Enabled {
		setOptional(&e, "TERDUT_OIDC_ISSUER", o.Issuer)
		setOptional(&e, "TERDUT_OIDC_CLIENT_ID", o.ClientID)
		e.secret("TERDUT_OIDC_CLIENT_SECRET", (*commonv1alpha1.LocalSecretKeySelector)(o.ClientSecretRef))
		setOptional(&e, "TERDUT_OIDC_NAME", o.Name)
		setOptional(&e, "TERDUT_OIDC_SCOPES", o.Scopes)
		if len(o.AllowedGroups) > 0 {
			groups := make([]string, 0, len(o.AllowedGroups))
			for _, g := range o.AllowedGroups {
				groups = append(groups, string(g))
			}
			e.set("TERDUT_OIDC_ALLOWED_GROUPS", strings.Join(groups, ","))
		}
		setOptional(&e, "TERDUT_OIDC_ADMIN_GROUP", o.AdminGroup)
		setOptional(&e, "TERDUT_SESSION_MAX_AGE", o.SessionMaxAge)
	}
	e.set("TERDUT_PASSWORD_LOGIN", strconv.FormatBool(*s.spec.PasswordLogin))

	for _, v := range s.spec.Env {
		if ptr.Deref(v.Value, "") == "" {
			v.Value = nil // The API server would drop an empty value, which would look like drift.
		}
		e = slices.DeleteFunc(e, func(earlier v1alpha1.ServerEnvVar) bool { return earlier.Name == v.Name })
		e = append(e, v)
	}
	return e
}

// An environment has the same JSON as the env of a container.
type environment []v1alpha1.ServerEnvVar

func (e *environment) set(name, value string) {
	*e = append(*e, v1alpha1.ServerEnvVar{Name: name, Value: &value})
}

func (e *environment) secret(name string, ref *commonv1alpha1.LocalSecretKeySelector) {
	if ref != nil && ref.Name != "" {
		*e = append(*e, v1alpha1.ServerEnvVar{Name: name, ValueFrom: &v1alpha1.ServerEnvSource{SecretKeyRef: ref}})
	}
}

// setOptional sets a variable if the spec has a value for it. Otherwise the server uses its own
// default.
func setOptional[T ~string](e *environment, name string, value *T) {
	if value != nil && *value != "" {
		e.set(name, string(*value))
	}
}

type deployment = composite.Composed[appsv1.DeploymentSpec, appsv1.DeploymentStatus]

// statusCurrent reports whether the status describes the current spec.
func statusCurrent(d *deployment) bool {
	return d.Metadata.Generation > 0 && d.Status.ObservedGeneration == d.Metadata.Generation
}

// rolledOut reports whether all existing replicas run the current template, available or not.
func rolledOut(d *deployment) bool {
	return statusCurrent(d) && d.Status.UpdatedReplicas == d.Status.Replicas
}

// available reports whether exactly the desired replicas are rolled out and available.
func available(d *deployment) bool {
	want := ptr.Deref(d.Spec.Replicas, 1)
	return rolledOut(d) && d.Status.Replicas == want && d.Status.AvailableReplicas == want
}

// failureReason returns why the replicas do not start, or an empty string.
func failureReason(d *deployment) string {
	for _, c := range d.Status.Conditions {
		cannotCreate := c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue
		stalled := c.Type == appsv1.DeploymentProgressing && c.Status == corev1.ConditionFalse
		failed := cannotCreate || stalled
		if statusCurrent(d) && failed && c.Reason != "" {
			return c.Reason
		}
	}
	return ""
}

// A routeStatus has the conditions of an HTTPRoute for each Gateway.
type routeStatus struct {
	Parents []struct {
		Conditions []routeCondition `json:"conditions"`
	} `json:"parents"`
}

// A routeCondition has no time, because a Gateway can write one that metav1.Time cannot decode.
type routeCondition struct {
	Type               string                 `json:"type"`
	Status             metav1.ConditionStatus `json:"status"`
	Reason             string                 `json:"reason"`
	ObservedGeneration int64                  `json:"observedGeneration"`
}

// routeAccepted reports whether the Gateway accepts the HTTPRoute. The rejection is empty until the
// Gateway has processed the current spec.
func (s *server) routeAccepted() (accepted bool, rejection string) {
	r := s.route
	accepted = len(r.Status.Parents) > 0
	for _, p := range r.Status.Parents {
		for _, conditionType := range []string{"Accepted", "ResolvedRefs"} {
			i := slices.IndexFunc(p.Conditions, func(c routeCondition) bool { return c.Type == conditionType })
			switch {
			case i < 0 || p.Conditions[i].ObservedGeneration != r.Metadata.Generation:
				accepted = false
			case p.Conditions[i].Status != metav1.ConditionTrue:
				return false, p.Conditions[i].Reason
			}
		}
	}
	return accepted, ""
}
