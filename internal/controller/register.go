// Package controller registers the controllers of the provider.
package controller

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/bootstrap"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/deadmanswitch"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/escalationpolicy"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/integration"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/team"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/access"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/pgdatabase"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/pglogin"
	"github.com/ryuvia/provider-terdut/internal/controller/secrets/secretcheck"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts each controller when the API server serves all kinds that it reads.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	if o.Gate == nil {
		return register(mgr, o)
	}
	// The gate waits for the kinds, and runs only on the leader. Register in a runnable, which also
	// runs only on the leader. Otherwise the other replicas would report that they wait for kinds.
	return mgr.Add(manager.RunnableFunc(func(context.Context) error { return register(mgr, o) }))
}

func register(mgr ctrl.Manager, o setup.Options) error {
	// Several controllers read the same kind, but the cache accepts its indexes only once.
	indexOnce := map[schema.GroupVersionKind]func() error{}
	for _, c := range controllers() {
		for _, k := range c.kinds {
			indexOnce[k] = sync.OnceValue(func() error { return index.Add(mgr, k) })
		}
	}
	for _, c := range controllers() {
		start := func() error {
			if err := setup.WaitUntilServed(context.Background(), mgr.GetRESTMapper(), c.kinds...); err != nil {
				return err
			}
			for _, k := range c.kinds {
				if err := indexOnce[k](); err != nil {
					return err
				}
			}
			return c.setup(mgr, o)
		}
		if err := setup.Gated(o, c.name, start, c.kinds...); err != nil {
			return err
		}
	}
	return nil
}

// A registration is a controller and the kinds that it reads, including its own. The controller
// starts when the API server serves all of them, because controller-runtime stops the provider if
// it cannot watch a kind.
type registration struct {
	name  string
	kinds []schema.GroupVersionKind
	setup func(ctrl.Manager, setup.Options) error
}

func controllers() []registration {
	var (
		baoSecret  = openbaov1alpha1.BaoSecretGroupVersionKind
		policy     = accessv1alpha1.Policy_GroupVersionKind
		authRole   = accessv1alpha1.KubernetesAuthRole_GroupVersionKind
		appRole    = accessv1alpha1.AppRole_GroupVersionKind
		pgDatabase = postgresqlv1alpha1.PGDatabaseGroupVersionKind
		pgLogin    = postgresqlv1alpha1.PGLoginGroupVersionKind

		bootstraps   = oncallv1alpha1.BootstrapGroupVersionKind
		teams        = oncallv1alpha1.TeamGroupVersionKind
		escalations  = oncallv1alpha1.EscalationPolicyGroupVersionKind
		switches     = oncallv1alpha1.DeadmanSwitchGroupVersionKind
		integrations = oncallv1alpha1.IntegrationGroupVersionKind
	)
	bao, postgres, onCall := openbaov1alpha1.SchemeGroupVersion, postgresqlv1alpha1.SchemeGroupVersion, oncallv1alpha1.SchemeGroupVersion
	return []registration{
		// The controllers of provider configs count the managed resources that use them.
		{"openbao provider configs", withConfigs(bao, baoSecret, policy, authRole, appRole), openbao.SetupConfigs},
		{"postgresql provider configs", withConfigs(postgres, pgDatabase, pgLogin), postgresql.SetupConfigs},
		{"oncall provider configs", withConfigs(onCall, teams, bootstraps), oncall.SetupConfigs},

		{"BaoSecret", withConfigs(bao, baoSecret, pgDatabase, pgLogin), baosecret.Setup},
		{"Policy", withConfigs(bao, policy, baoSecret), access.Setup(&accessv1alpha1.Policy{}, &accessv1alpha1.PolicyList{})},
		{"KubernetesAuthRole", withConfigs(bao, authRole, baoSecret), access.Setup(&accessv1alpha1.KubernetesAuthRole{}, &accessv1alpha1.KubernetesAuthRoleList{})},
		{"AppRole", withConfigs(bao, appRole, baoSecret), access.Setup(&accessv1alpha1.AppRole{}, &accessv1alpha1.AppRoleList{})},
		{"PGDatabase", slices.Concat(withConfigs(postgres, pgDatabase, pgLogin), withConfigs(bao, baoSecret)), pgdatabase.Setup},
		{"PGLogin", slices.Concat(withConfigs(postgres, pgLogin, pgDatabase), withConfigs(bao, baoSecret)), pglogin.Setup},

		{"Bootstrap", withConfigs(onCall, bootstraps, teams), bootstrap.Setup},
		{"Team", withConfigs(onCall, escalations, switches, integrations, teams, bootstraps), team.Setup},
		{"EscalationPolicy", withConfigs(onCall, escalations, teams, bootstraps), escalationpolicy.Setup},
		{"DeadmanSwitch", withConfigs(onCall, switches, teams, bootstraps), deadmanswitch.Setup},
		{"Integration", withConfigs(onCall, integrations, teams, bootstraps), integration.Setup},

		{"SecretCheck", []schema.GroupVersionKind{secretsv1alpha1.SecretCheckGroupVersionKind, secretsv1alpha1.SecretAccessGrantGroupVersionKind}, secretcheck.Setup},
	}
}

// withConfigs returns the kinds, and the kinds of the provider configs and usages of an API group.
func withConfigs(gv schema.GroupVersion, kinds ...schema.GroupVersionKind) []schema.GroupVersionKind {
	return append(kinds, gv.WithKind(connect.KindProviderConfig), gv.WithKind(connect.KindClusterProviderConfig), gv.WithKind("ProviderConfigUsage"))
}
