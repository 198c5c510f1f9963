package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

// A TerdutServerSpec is the desired state of a TerdutServer.
type TerdutServerSpec struct {
	// Image of the server.
	Image ServerImage `json:"image"`
	// Replicas of the server.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=16
	Replicas *int32 `json:"replicas,omitempty"`
	// Resources of the container.
	// +optional
	Resources *ServerResources `json:"resources,omitempty"`
	// Command replaces the entrypoint of the image.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=4096
	Command []string `json:"command,omitempty"`
	// Args replace the default arguments of the image.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=4096
	Args []string `json:"args,omitempty"`
	// SecurityContext of the Pods, for images that do not run with the defaults.
	// +optional
	SecurityContext *ServerSecurityContext `json:"securityContext,omitempty"`
	// Networking configures how clients reach the server.
	// +optional
	// +kubebuilder:default={servicePort: 8080}
	Networking ServerNetworking `json:"networking,omitempty"`
	// Admin is the first user of the server, an administrator.
	// +optional
	// +kubebuilder:default={}
	Admin ServerAdmin `json:"admin,omitempty"`
	// KeyRotation replaces the API key with which the provider manages the server. Each team has
	// its own key and its own keyRotation.
	// +optional
	KeyRotation *oncallv1alpha1.KeyRotation `json:"keyRotation,omitempty"`
	// Database of the server. It must exist.
	Database ServerDatabase `json:"database"`
	// Sweeper resolves and archives old alerts. The server has defaults for unset fields.
	// +optional
	Sweeper *ServerSweeper `json:"sweeper,omitempty"`
	// Deadman is a dead man's switch for the whole server. The server has defaults for unset
	// fields.
	// +optional
	Deadman *ServerDeadman `json:"deadman,omitempty"`
	// Notify configures notifications through ntfy. The server has defaults for unset fields.
	// +optional
	Notify *ServerNotify `json:"notify,omitempty"`
	// OIDC configures single sign-on with OpenID Connect.
	// +optional
	OIDC *ServerOIDC `json:"oidc,omitempty"`
	// PasswordLogin allows users to log in with a password.
	// +optional
	// +kubebuilder:default=true
	PasswordLogin *bool `json:"passwordLogin,omitempty"`
	// AllowedTeams says which other namespaces can have teams on this server. Teams of this
	// namespace are always allowed.
	// +optional
	// +kubebuilder:default={namespaces: {from: None}}
	AllowedTeams oncallv1alpha1.LocalAllowedTeams `json:"allowedTeams,omitempty"`
	// Env are additional environment variables. They replace variables with the same name that the
	// provider sets, and can refer to earlier ones as $(NAME).
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Env []ServerEnvVar `json:"env,omitempty"`
	// Teams of the server. A team that you remove from the list is deleted on the server.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=32
	Teams []ServerTeam `json:"teams,omitempty"`
	// DeletionPolicy says what happens to the provider's account on the server when this
	// TerdutServer is deleted. Retain keeps the account and its credential, for a TerdutServer that
	// is created again on the same database. Delete removes both. The database is never deleted.
	// +optional
	// +kubebuilder:default=Retain
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// Condition types of a TerdutServer, in addition to those of Crossplane, TypeDatabaseReady and
// TypeAvailable.
const (
	// TypeDatabaseCredentialCurrent is true when all replicas were started after the last change of
	// the database's Secret. The function restarts them.
	TypeDatabaseCredentialCurrent = "DatabaseCredentialCurrent"
	// TypeServerReady is true when all replicas are available, and the Service and the route exist.
	TypeServerReady = "ServerReady"
	// TypeBootstrapped is true when the provider has an account and a key on the server.
	TypeBootstrapped = "Bootstrapped"
	// TypeTeamsReady is true when the server has all teams with their settings.
	TypeTeamsReady = "TeamsReady"
)

// A ServerTeamStatus is the observed state of a team.
type ServerTeamStatus struct {
	// Name of the team in the spec.
	Name string `json:"name"`
	// ID of the team on the server.
	// +optional
	ID int64 `json:"id,omitempty"`
	// Ready is true when the server has the team with all its settings.
	Ready bool `json:"ready"`
}

// A TerdutServerStatus is the observed state of a TerdutServer.
type TerdutServerStatus struct {
	// ServiceName is the name of the server's Service.
	// +optional
	ServiceName string `json:"serviceName,omitempty"`
	// Endpoint is the URL of the server inside the cluster.
	// +optional
	Endpoint string `json:"endpoint,omitempty"`
	// CredentialsSecretRef names the Secret with the provider's API key for the server, in the
	// provider's namespace.
	// +optional
	CredentialsSecretRef *commonv1alpha1.LocalSecretReference `json:"credentialsSecretRef,omitempty"`
	// Teams of the spec.
	// +optional
	// +listType=map
	// +listMapKey=name
	Teams []ServerTeamStatus `json:"teams,omitempty"`
	// ObservedGeneration is the metadata.generation that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// A TerdutServer is an on-call server with its teams, their escalation policies, dead man's
// switches and alert integrations. Its Service has the same name. Teams of other namespaces refer
// to it by this name.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Available')].reason"
// +kubebuilder:printcolumn:name="ENDPOINT",type="string",JSONPath=".status.endpoint"
// +kubebuilder:printcolumn:name="TAG",type="string",JSONPath=".spec.image.tag"
// +kubebuilder:printcolumn:name="TEAMS",type="string",JSONPath=".status.conditions[?(@.type=='TeamsReady')].status"
// +kubebuilder:printcolumn:name="MESSAGE",type="string",JSONPath=".status.conditions[?(@.type=='Available')].message",priority=1
// +kubebuilder:resource:scope=Namespaced,path=terdutservers,categories={terdut}
type TerdutServer struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   TerdutServerSpec   `json:"spec,omitempty"`
	Status TerdutServerStatus `json:"status,omitempty"`
}
