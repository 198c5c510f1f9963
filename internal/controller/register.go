// Package controller registers the controllers of the provider.
package controller

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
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
	indexOnce := map[schema.GroupVersionKind]func() error{}
	for _, c := range controllers() {
		for _, k := range c.kinds {
			indexOnce[k] = sync.OnceValue(func() error { return addIndexes(mgr, k) })
		}
	}
	start := func(context.Context) error {
		for _, c := range controllers() {
			err := setup.Gated(o, c.name, func() error {
				if err := setup.WaitUntilServed(context.Background(), mgr.GetRESTMapper(), c.kinds...); err != nil {
					return err
				}
				for _, k := range c.kinds {
					if err := indexOnce[k](); err != nil {
						return err
					}
				}
				return c.setup(mgr, o)
			}, c.kinds...)
			if err != nil {
				return err
			}
		}
		return nil
	}
	if o.Gate == nil {
		return start(context.Background())
	}
	// The gate opens only on the leader. A standby must not report that it waits for kinds.
	return mgr.Add(manager.RunnableFunc(start))
}

func addIndexes(mgr ctrl.Manager, k schema.GroupVersionKind) error {
	o, err := mgr.GetScheme().New(k)
	if err != nil {
		return fmt.Errorf("cannot index %s: %w", k.GroupKind(), err)
	}
	if o, ok := o.(client.Object); ok {
		return index.Add(mgr, o)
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

// controllers returns all controllers of the provider.
func controllers() []registration {
	pgDatabase, pgLogin, baoSecret := postgresqlv1alpha1.PGDatabaseGroupVersionKind, postgresqlv1alpha1.PGLoginGroupVersionKind,
		openbaov1alpha1.BaoSecretGroupVersionKind
	policy, kubernetesAuthRole, appRole := accessv1alpha1.Policy_GroupVersionKind, accessv1alpha1.KubernetesAuthRole_GroupVersionKind,
		accessv1alpha1.AppRole_GroupVersionKind
	bootstraps, teams := oncallv1alpha1.BootstrapGroupVersionKind, oncallv1alpha1.TeamGroupVersionKind
	children := []schema.GroupVersionKind{
		oncallv1alpha1.EscalationPolicyGroupVersionKind, oncallv1alpha1.DeadmanSwitchGroupVersionKind, oncallv1alpha1.IntegrationGroupVersionKind,
	}
	postgres, bao := configs(postgresqlv1alpha1.SchemeGroupVersion), configs(openbaov1alpha1.SchemeGroupVersion)
	onCall := configs(oncallv1alpha1.SchemeGroupVersion)
	with := func(configs []schema.GroupVersionKind, kinds ...schema.GroupVersionKind) []schema.GroupVersionKind {
		return slices.Concat(kinds, configs)
	}
	return []registration{
		// The controllers of provider configs count the managed resources that use them.
		{"openbao provider configs", with(bao, baoSecret, policy, kubernetesAuthRole, appRole), openbao.SetupConfigs},
		{"postgresql provider configs", with(postgres, pgDatabase, pgLogin), postgresql.SetupConfigs},
		{"oncall provider configs", with(onCall, teams, bootstraps), oncall.SetupConfigs},

		{"BaoSecret", with(bao, baoSecret, pgDatabase, pgLogin), baosecret.Setup},
		{"Policy", with(bao, policy, baoSecret), access.SetupPolicies},
		{"KubernetesAuthRole", with(bao, kubernetesAuthRole, baoSecret), access.SetupKubernetesAuthRoles},
		{"AppRole", with(bao, appRole, baoSecret), access.SetupAppRoles},
		{"PGDatabase", with(slices.Concat(postgres, bao), pgDatabase, pgLogin, baoSecret), pgdatabase.Setup},
		{"PGLogin", with(slices.Concat(postgres, bao), pgLogin, pgDatabase, baoSecret), pglogin.Setup},

		{"Bootstrap", with(onCall, bootstraps, teams), bootstrap.Setup},
		{"Team", with(onCall, append(children, teams, bootstraps)...), team.Setup},
		{"EscalationPolicy", with(onCall, oncallv1alpha1.EscalationPolicyGroupVersionKind, teams, bootstraps), escalationpolicy.Setup},
		{"DeadmanSwitch", with(onCall, oncallv1alpha1.DeadmanSwitchGroupVersionKind, teams, bootstraps), deadmanswitch.Setup},
		{"Integration", with(onCall, oncallv1alpha1.IntegrationGroupVersionKind, teams, bootstraps), integration.Setup},

		{"SecretCheck", []schema.GroupVersionKind{secretsv1alpha1.SecretCheckGroupVersionKind, secretsv1alpha1.SecretAccessGrantGroupVersionKind}, secretcheck.Setup},
	}
}

// configs returns the kinds of provider configs and usages of a group.
func configs(gv schema.GroupVersion) []schema.GroupVersionKind {
	return []schema.GroupVersionKind{gv.WithKind(connect.KindProviderConfig), gv.WithKind(connect.KindClusterProviderConfig), gv.WithKind("ProviderConfigUsage")}
}
