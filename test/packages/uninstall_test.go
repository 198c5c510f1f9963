package packages

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

var definition = schema.GroupVersionKind{Group: "apiextensions.crossplane.io", Version: "v2", Kind: "CompositeResourceDefinition"}

// uninstall uninstalls the packages in different orders while there are Tenants, and installs them
// again. Data must be deleted or retained as the deletion policy says, and retained data can be
// adopted.
func uninstall(t *testing.T, flavour product.Flavour) {
	install(t, current)
	c := configs(t)
	c.restore(t)
	if flavour == product.FlavourClaims {
		shell(t, documented(t, inOrder))
		nothingLeft(t)
		if err := p.SetFlavour(flavour); err != nil {
			t.Fatal(err)
		}
		install(t, current)
		c.restore(t)
	}
	withoutConfiguration := configurationFirst
	if flavour == product.FlavourClaims {
		withoutConfiguration = configurationOfClaimsFirst
	}
	for _, tc := range []struct {
		name string
		// begin runs before the documented commands.
		begin func(t *testing.T, c configured, l *tenants)
	}{
		{name: "documented"},
		{name: "configuration", begin: withoutConfiguration},
		{name: "provider", begin: providerFirst},
	} {
		t.Run(tc.name, func(t *testing.T) {
			l := createTenants(t, tc.name+string(flavour)) // Without a dash, because it is a part of database names.
			if tc.begin == nil {
				strictly(t, documented(t, inOrder))
			} else {
				tc.begin(t, c, l)
				shell(t, documented(t, inOrder))
			}
			nothingLeft(t)
			l.gone(t)

			install(t, current)
			c.restore(t)
			l.takeOver(t, c)
		})
	}
}

// configurationFirst deletes the Configuration before the Tenants. Their kind then waits until they
// are deleted.
func configurationFirst(t *testing.T, _ configured, l *tenants) {
	o := &pkgv1.Configuration{ObjectMeta: metav1.ObjectMeta{Name: product.Configuration}}
	if err := p.Client.Delete(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "the kind of the Tenants to wait for them", func(ctx context.Context) error {
		u := onplane.Object(definition, "", "tenants.terdut.ryuvia.com")
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
			return err
		}
		if onplane.Condition(u, "Established").Reason != "TerminatingCompositeResource" {
			return errNotYet
		}
		return nil
	})
	l.untouched(t)
}

// configurationOfClaimsFirst deletes the Configuration for claims before the Tenants. Crossplane
// then deletes the Tenants too.
func configurationOfClaimsFirst(t *testing.T, _ configured, l *tenants) {
	o := &pkgv1.Configuration{ObjectMeta: metav1.ObjectMeta{Name: product.ConfigurationClaims}}
	if err := p.Client.Delete(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "Crossplane to delete the Tenants and their kind", func(ctx context.Context) error {
		crd := &extv1.CustomResourceDefinition{}
		if err := p.Client.Get(ctx, client.ObjectKey{Name: "tenants.terdut.ryuvia.com"}, crd); !kerrors.IsNotFound(err) {
			return errors.Join(err, errNotYet)
		}
		return nil
	})
	stored(t, l.secret)
}

// providerFirst deletes the provider before the Configuration. Crossplane installs it again, but
// its controllers do not start before the documented commands are run.
func providerFirst(t *testing.T, c configured, l *tenants) {
	o := &pkgv1.Provider{ObjectMeta: metav1.ObjectMeta{Name: product.Dependency(product.Provider)}}
	get(t, o)
	if err := p.Client.Delete(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "Crossplane to install the provider again", func(ctx context.Context) error {
		again := &pkgv1.Provider{}
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), again); err != nil {
			return err
		}
		if again.UID == o.UID {
			return errNotYet
		}
		return nil
	})
	p.Eventually(t, "the new provider to be healthy, or to conflict with the old one", func(ctx context.Context) error {
		revisions := &pkgv1.ProviderRevisionList{}
		if err := p.Client.List(ctx, revisions); err != nil {
			return err
		}
		for i := range revisions.Items {
			c := revisions.Items[i].GetCondition(pkgv1.TypeRevisionHealthy)
			healthy := c.Status == corev1.ConditionTrue && !metav1.IsControlledBy(&revisions.Items[i], o)
			if healthy || strings.Contains(c.Message, "is already controlled by") {
				return nil
			}
		}
		return errNotYet
	})
	shell(t, documented(t, providerGone))
	install(t, current)
	c.restore(t)
	l.restored(t)
	l.untouched(t)
}

// nothingLeft waits until nothing of the packages is left.
func nothingLeft(t *testing.T) {
	t.Helper()
	p.Eventually(t, "the packages to be deleted", func(ctx context.Context) error {
		var left []string
		for _, l := range []client.ObjectList{
			&pkgv1.ConfigurationList{}, &pkgv1.ConfigurationRevisionList{}, &pkgv1.FunctionList{}, &pkgv1.FunctionRevisionList{},
			&pkgv1.ProviderList{}, &pkgv1.ProviderRevisionList{}, &extv1.CustomResourceDefinitionList{},
		} {
			if err := p.Client.List(ctx, l); err != nil {
				return err
			}
			err := meta.EachListItem(l, func(o runtime.Object) error {
				name := o.(client.Object).GetName()
				if _, crd := o.(*extv1.CustomResourceDefinition); !crd || strings.HasSuffix(name, "terdut.ryuvia.com") {
					left = append(left, fmt.Sprintf("%T %s", o, name))
				}
				return nil
			})
			if err != nil {
				return err
			}
		}
		if len(left) > 0 {
			return fmt.Errorf("not deleted: %v", left)
		}
		if r := p.Runtime.Instances(); len(r) > 0 {
			return fmt.Errorf("still running: %v", r)
		}
		return nil
	})
}
