package server

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// This file asks Crossplane for other objects (requirements), which arrive with the next call: the
// database, and objects that already have the name of a resource that the function wants to create.

// Keys of the requirements for the database. The other keys are composition resource names.
const (
	requiredCluster        = "database-cluster"
	requiredTenant         = "database-tenant"
	requiredTenantDatabase = "database-tenant-database"
)

// labelComposite is set by Crossplane: the name of the composite that a resource belongs to.
const labelComposite = "crossplane.io/composite"

// fixedNames returns the composed resources whose names have no hash, because other objects refer
// to them. The function checks that such a name is free: Crossplane would take over an existing
// object.
func (s *server) fixedNames() map[string]string {
	return map[string]string{
		resourceService:   s.serviceName(),
		resourceConfig:    s.subject.Name,
		resourceBootstrap: s.subject.Name,
	}
}

// requirements returns the objects that Crossplane fetches and watches for this composite.
func (s *server) requirements() map[string]*fnv1.ResourceSelector {
	out := map[string]*fnv1.ResourceSelector{}
	add := func(requirement string, kind schema.GroupVersionKind, name string) {
		out[requirement] = &fnv1.ResourceSelector{
			ApiVersion: kind.GroupVersion().String(), Kind: kind.Kind, Namespace: ptr.To(s.subject.Namespace),
			Match: &fnv1.ResourceSelector_MatchName{MatchName: name},
		}
	}
	for resource, name := range s.fixedNames() {
		if s.observed[resource] == nil {
			add(resource, kinds[resource], name)
		}
	}
	switch d := s.spec.Database; {
	case d.PostgresClusterRef != nil:
		add(requiredCluster, schema.FromAPIVersionAndKind(clusterVersions[d.PostgresClusterRef.Kind], d.PostgresClusterRef.Kind), d.PostgresClusterRef.Name)
	case d.TenantRef != nil:
		add(requiredTenant, v1alpha1.TenantGroupVersionKind, d.TenantRef.Name)
		if s.database.tenant != nil {
			add(requiredTenantDatabase, postgresqlv1alpha1.PGDatabaseGroupVersionKind, "")
			out[requiredTenantDatabase].Match = &fnv1.ResourceSelector_MatchLabels{
				MatchLabels: &fnv1.MatchLabels{Labels: map[string]string{labelComposite: s.database.tenant.composite()}},
			}
		}
	}
	return out
}

// nameTaken reports whether an object that this composite does not control has a fixed name. It is
// unknown until Crossplane has fetched the requirement.
func (s *server) nameTaken(resource string) (taken, fetched bool) {
	if s.observed[resource] != nil {
		return false, true
	}
	items, fetched := s.in.Required[resource]
	for _, i := range items {
		o := struct {
			Metadata composite.Meta `json:"metadata"`
		}{}
		if err := composite.Decode(composite.Pick(i, "metadata"), &o); err != nil || !o.Metadata.ControlledBy(s.subject.Composite) {
			return true, true
		}
	}
	return false, fetched
}

// namesFree reports whether no fixed name is taken.
func (s *server) namesFree() bool {
	for resource := range s.fixedNames() {
		if taken, fetched := s.nameTaken(resource); taken || !fetched {
			return false
		}
	}
	return true
}

// conflict returns the condition for a fixed name that is taken, or nil.
func (s *server) conflict(conditionType string, resources ...string) *composite.Condition {
	for _, r := range resources {
		if taken, _ := s.nameTaken(r); taken {
			return ptr.To(composite.False(conditionType, v1alpha1.ReasonConflict,
				"%s %q belongs to another owner: create the TerdutServer again with another name.", kinds[r].Kind, s.fixedNames()[r]))
		}
	}
	return nil
}

// required returns the single object of a requirement, or nil if it does not exist. fetched is
// false until Crossplane has fetched it.
func required[T any](s *server, requirement string) (o *T, fetched bool, err error) {
	items, fetched := s.in.Required[requirement]
	if len(items) == 0 {
		return nil, fetched, nil
	}
	o = new(T)
	if err := composite.Decode(items[0], o); err != nil {
		return nil, true, fmt.Errorf("required resource %q: %w", requirement, err)
	}
	return o, true, nil
}
