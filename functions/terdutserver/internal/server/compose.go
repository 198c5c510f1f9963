// Package server composes TerdutServers and TerdutTeams.
//
// A TerdutServer is composed in steps: the database, the server, the provider's account on it, the
// teams. An existing resource is part of every result until it is removed from the spec, because
// Crossplane deletes resources that are missing in a result.
package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// Compose returns the composed resources and the status of a TerdutServer or a TerdutTeam.
func Compose(in composite.Input) (*composite.Composition, error) {
	c, err := newComposer(in)
	if err != nil {
		return nil, err
	}
	compose := composeServer
	// The composite behind a claim has the kind XTerdutTeam.
	isTeam := strings.TrimPrefix(in.Composite.GetFields()["kind"].GetStringValue(), "X") == v1alpha1.TerdutTeamGroupVersionKind.Kind
	if isTeam {
		compose = composeTerdutTeam
	}
	out, err := compose(c)
	if err := errors.Join(err, c.err); err != nil {
		return nil, err
	}
	out.Resources = c.resources
	out.Conditions = append(out.Conditions, composite.Availability(out.Ready, cause(out.Conditions)))
	out.Status["observedGeneration"] = composite.ObservedGeneration(in.Composite, c.subject, out.Ready)
	// A TerdutServer also waits for time to pass before it restarts its replicas.
	out.InProgress = isTeam && cause(out.Conditions).Reason == v1alpha1.ReasonWaiting
	out.KeepStatusWhileConditionsChange(in.Composite, c.subject)
	return out, nil
}

// cause returns the condition that explains why the composite is not Ready. It ignores
// DatabaseCredentialCurrent, because ServerReady has a better reason while the server starts.
func cause(conditions []composite.Condition) composite.Condition {
	counted := slices.DeleteFunc(slices.Clone(conditions), func(c composite.Condition) bool { return c.Type == v1alpha1.TypeDatabaseCredentialCurrent })
	return composite.Cause(counted, v1alpha1.ReasonConflict)
}

// Composition resource names. Crossplane finds existing composed resources by these names, so they
// must never change. Names with a prefix continue with the name of the team, and then that of the
// switch or integration.
const (
	resourceDeployment = "deployment"
	resourceService    = "service"
	resourceRoute      = "route"
	resourceConfig     = "provider-config"
	resourceBootstrap  = "bootstrap"
	resourceCredential = "database-credential"

	prefixTerdutTeam  = "terdutteam/"
	prefixTeam        = "team/"
	prefixPolicy      = "policy/"
	prefixSwitch      = "switch/"
	prefixIntegration = "integration/"
)

// kinds of composed resources by composition resource name or prefix.
var kinds = map[string]schema.GroupVersionKind{
	resourceDeployment: {Group: "apps", Version: "v1", Kind: "Deployment"},
	resourceService:    {Version: "v1", Kind: "Service"},
	resourceRoute:      {Group: gatewayGroup, Version: "v1", Kind: "HTTPRoute"},
	resourceConfig:     oncallv1alpha1.SchemeGroupVersion.WithKind("ProviderConfig"),
	resourceBootstrap:  oncallv1alpha1.BootstrapGroupVersionKind,
	resourceCredential: secretsv1alpha1.SecretCheckGroupVersionKind,
	prefixTerdutTeam:   v1alpha1.TerdutTeamGroupVersionKind,
	prefixTeam:         oncallv1alpha1.TeamGroupVersionKind,
	prefixPolicy:       oncallv1alpha1.EscalationPolicyGroupVersionKind,
	prefixSwitch:       oncallv1alpha1.DeadmanSwitchGroupVersionKind,
	prefixIntegration:  oncallv1alpha1.IntegrationGroupVersionKind,
}

// kindOf returns the kind of a composed resource. It is empty if the resource belongs to another
// function of the pipeline.
func kindOf(resource string) schema.GroupVersionKind {
	if prefix, _, ok := strings.Cut(resource, "/"); ok {
		return kinds[prefix+"/"]
	}
	return kinds[resource]
}

// An object is an observed composed resource.
type object struct {
	composite.Object[struct{}, status]

	manifest *structpb.Struct
}

// A status has the fields that the function reads from composed resources of any kind.
type status struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	// TeamID of a TerdutTeam.
	TeamID     int64 `json:"teamID"`
	AtProvider struct {
		ObservedSecret       *secretsv1alpha1.ObservedSecret `json:"observedSecret"`
		TeamID               int64                           `json:"teamID"`
		CredentialsSecretRef *struct {
			Name string `json:"name"`
		} `json:"credentialsSecretRef"`
	} `json:"atProvider"`
}

// conditions returns the conditions of a managed resource.
func (o *object) conditions() composite.Conditions {
	return composite.Conditions{Generation: o.Metadata.Generation, Status: o.Status.ManagedResourceStatus}
}

// isReady reports whether a managed resource is ready.
func (o *object) isReady() bool { return o.conditions().AreTrue(xpv2.TypeReady, xpv2.TypeSynced) }

func alwaysReady(*object) bool { return true }

// A composer composes the resources of one composite.
type composer struct {
	in composite.Input
	// subject has the name and namespace of the user's object: the composite, or its claim.
	subject composite.Subject
	// observed composed resources by composition resource name.
	observed map[string]*object
	// labels of all composed resources.
	labels map[string]any

	resources map[string]composite.Resource
	// applied has the resources whose observed object matches the desired one.
	applied map[string]bool
	// postponed is true if compose has left out a resource that cannot be created yet.
	postponed bool
	// err is set by compose, so that its callers need no error handling. Compose returns it.
	err error
}

func newComposer(in composite.Input) (*composer, error) {
	c := &composer{in: in, observed: map[string]*object{}, resources: map[string]composite.Resource{}, applied: map[string]bool{}}
	var err error
	if c.subject, err = composite.SubjectOf(in.Composite, in.Required); err != nil {
		return nil, fmt.Errorf("composite: %w", err)
	}
	for _, resource := range slices.Sorted(maps.Keys(in.Observed)) {
		kind := kindOf(resource).Kind
		if kind == "" {
			continue
		}
		head := map[string]*structpb.Struct{resource: composite.Pick(in.Observed[resource], "kind", "metadata", "status")}
		o, err := composite.Observe[struct{}, status](c.subject, head, resource, kind)
		if err != nil {
			return nil, err
		}
		c.observed[resource] = &object{Object: *o, manifest: in.Observed[resource]}
	}
	return c, nil
}

// A desired object has the fields that this function owns.
type desired struct {
	name string
	// labels in addition to those of the composer.
	labels map[string]any
	owners []any
	// spec is any value that encodes to a JSON object.
	spec any
}

// compose adds a resource to the result if it exists already, or if canCreate is true. The resource
// is ready once Crossplane has applied the desired fields, and ready is true for the observed object.
func (c *composer) compose(resource string, d desired, canCreate bool, ready func(*object) bool) {
	o := c.observed[resource]
	if o == nil && !canCreate {
		c.postponed = true
		return
	}
	m, err := c.manifest(kindOf(resource), d)
	if err != nil {
		c.err = fmt.Errorf("cannot render %s %q: %w", kindOf(resource).Kind, d.name, err)
		return
	}
	applied := o != nil && o.Metadata.DeletionTimestamp == "" && matches(o, m)
	c.applied[resource] = applied
	c.resources[resource] = composite.Resource{Manifest: m, Ready: applied && ready(o)}
}

func (c *composer) manifest(kind schema.GroupVersionKind, d desired) (*structpb.Struct, error) {
	labels := maps.Clone(c.labels)
	maps.Copy(labels, d.labels)
	metadata := map[string]any{"namespace": c.subject.Namespace, "name": d.name, "labels": labels, "annotations": map[string]any{}}
	if len(d.owners) > 0 {
		metadata["ownerReferences"] = d.owners
	}
	m, err := toStruct(map[string]any{"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, "metadata": metadata, "spec": d.spec})
	if err != nil {
		return nil, err
	}
	return m, setDesiredHash(m)
}

// generatedName returns the name of a composed resource. It contains a hash, so that no user can
// create an object with this name first, which Crossplane would take over.
func (c *composer) generatedName(resource, readable string) string {
	if o := c.observed[resource]; o != nil {
		return o.Metadata.Name
	}
	return names.Composed(readable, string(c.subject.UID), resource)
}

// removed reports whether a resource exists that the spec does not contain any more. Crossplane
// deletes it.
func (c *composer) removed(resource string) bool {
	_, desired := c.resources[resource]
	return c.observed[resource] != nil && !desired
}

// ready reports whether all resources of the spec exist and are ready, and no others exist.
func (c *composer) ready() bool {
	for _, r := range c.resources {
		if !r.Ready {
			return false
		}
	}
	for resource := range c.observed {
		if c.removed(resource) {
			return false
		}
	}
	return !c.postponed
}

// toStruct converts any value that encodes to a JSON object.
func toStruct(v any) (*structpb.Struct, error) {
	b, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	out := &structpb.Struct{}
	return out, protojson.Unmarshal(b, out)
}
