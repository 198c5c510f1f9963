// Package index defines the field indexes of the cache. When an object changes, a watch uses them
// to find the objects that refer to it.
package index

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// These indexes find objects by the names of other objects in their namespace. Each kind has its own
// indexes, so several kinds can use the same name. keysOf says which fields they contain.
const (
	// BySecret finds PGDatabases, PGLogins, BaoSecrets, SecretChecks, Bootstraps and Integrations by
	// the Secrets that they read or write.
	BySecret = "secret"
	// ByBaoSecret finds PGDatabases and PGLogins by the BaoSecret with their password.
	ByBaoSecret = "baoSecret"
	// PGLoginByDatabase finds PGLogins by their PGDatabase.
	PGLoginByDatabase = "database"
	// SecretCheckByExternalSecret finds SecretChecks by their ExternalSecret.
	SecretCheckByExternalSecret = "externalSecret"
	// SecretCheckByWorkload finds SecretChecks by their workloads, of any kind.
	SecretCheckByWorkload = "workload"
	// ConfigByBootstrap finds on-call ProviderConfigs by their Bootstrap.
	ConfigByBootstrap = "bootstrap"
)

// ConfigBySecret finds both kinds of on-call provider configs by the Secret with their API key, as
// "namespace/name".
const ConfigBySecret = "configSecret"

// Add adds the indexes of a kind, if it has any. Call it once, before the cache watches that kind.
func Add(mgr ctrl.Manager, kind schema.GroupVersionKind) error {
	empty, err := mgr.GetScheme().New(kind)
	if err != nil {
		return fmt.Errorf("cannot index %s: %w", kind.GroupKind(), err)
	}
	o, _ := empty.(client.Object) // Other types have no indexes.
	for field, f := range Of(o) {
		if err := mgr.GetFieldIndexer().IndexField(context.Background(), o, field, f); err != nil {
			return fmt.Errorf("cannot index %s by %s: %w", kind.GroupKind(), field, err)
		}
	}
	return nil
}

// Of returns the index functions of an object's kind, by the name of the index.
func Of(example client.Object) map[string]client.IndexerFunc {
	indexes := map[string]client.IndexerFunc{}
	for name := range keysOf(example) { // All objects of a kind have the same index names.
		indexes[name] = func(o client.Object) []string {
			return slices.DeleteFunc(keysOf(o)[name], func(key string) bool { return key == "" })
		}
	}
	return indexes
}

// keysOf returns the keys of an object in each index of its kind. The key of an unset reference is
// empty.
func keysOf(o client.Object) map[string][]string {
	switch o := o.(type) {
	case *postgresqlv1alpha1.PGDatabase:
		p := &o.Spec.ForProvider
		return map[string][]string{
			connect.IndexConfig: connect.ConfigKeyOf(o),
			ByBaoSecret:         {orZero(p.Owner.PasswordFrom.BaoSecretRef).Name},
			BySecret:            {orZero(p.Owner.PasswordFrom.SecretKeyRef).Name, orZero(p.LoginCheck).SecretRef.Name, orZero(orZero(p.Import).PasswordFrom).Name},
		}
	case *postgresqlv1alpha1.PGLogin:
		p := &o.Spec.ForProvider
		return map[string][]string{
			connect.IndexConfig: connect.ConfigKeyOf(o),
			PGLoginByDatabase:   {p.DatabaseRef.Name},
			ByBaoSecret:         {orZero(p.PasswordFrom.BaoSecretRef).Name},
			BySecret:            {orZero(p.PasswordFrom.SecretKeyRef).Name, orZero(p.LoginCheck).SecretRef.Name},
		}
	case *openbaov1alpha1.BaoSecret:
		secrets := make([]string, len(o.Spec.ForProvider.Data))
		for i, d := range o.Spec.ForProvider.Data {
			secrets[i] = orZero(d.ValueFrom).SecretKeyRef.Name
		}
		return map[string][]string{connect.IndexConfig: connect.ConfigKeyOf(o), BySecret: secrets}
	case *accessv1alpha1.Policy, *accessv1alpha1.KubernetesAuthRole, *accessv1alpha1.AppRole, *oncallv1alpha1.Team:
		return map[string][]string{connect.IndexConfig: connect.ConfigKeyOf(o)}
	case *oncallv1alpha1.ProviderConfig:
		return map[string][]string{ConfigByBootstrap: {orZero(o.Spec.BootstrapRef).Name}, ConfigBySecret: {o.Namespace + "/" + orZero(o.Spec.SecretRef).Name}}
	case *oncallv1alpha1.ClusterProviderConfig:
		return map[string][]string{ConfigBySecret: {o.Spec.SecretRef.Namespace + "/" + o.Spec.SecretRef.Name}}
	case *oncallv1alpha1.Bootstrap:
		return map[string][]string{BySecret: {orZero(o.Spec.ForProvider.AdminKeySecretRef).Name}}
	case *oncallv1alpha1.EscalationPolicy, *oncallv1alpha1.DeadmanSwitch:
		return map[string][]string{ChildByTeam: TeamNameOf(o)}
	case *oncallv1alpha1.Integration:
		return map[string][]string{ChildByTeam: TeamNameOf(o), BySecret: {o.SecretName()}}
	case *secretsv1alpha1.SecretCheck:
		p := &o.Spec.ForProvider
		workloads := make([]string, len(p.WorkloadRefs))
		for i, w := range p.WorkloadRefs {
			workloads[i] = w.Name
		}
		return map[string][]string{
			BySecret:                    {p.SecretRef.Name},
			SecretCheckByExternalSecret: {orZero(p.ExternalSecretRef).Name},
			SecretCheckByWorkload:       workloads,
		}
	}
	return nil
}

// orZero returns the value of an optional field, or the zero value if it is not set.
func orZero[T any](p *T) T {
	var zero T
	return ptr.Deref(p, zero)
}
