package cli

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// postgres returns a client with the user's login for the server of a ClusterProviderConfig. It
// prints a note and returns nil if there is no login.
func (c *command) postgres(ctx context.Context, kube client.Reader, config string) (*postgresql.Instance, error) {
	user, password := os.Getenv("PGUSER"), os.Getenv("PGPASSWORD")
	if user == "" || password == "" {
		c.incomplete = true
		_, _ = fmt.Fprintln(c.ErrOut, "Databases are not checked: set PGUSER and PGPASSWORD to the login of an administrator.")
		return nil, nil
	}
	pc := &postgresqlv1alpha1.ClusterProviderConfig{}
	if err := readConfig(ctx, kube, postgresqlv1alpha1.SchemeGroupVersion, config, pc); err != nil {
		return nil, err
	}
	s := pc.Spec.ServerSpec
	port, err := strconv.Atoi(cmp.Or(os.Getenv("PGPORT"), strconv.Itoa(int(s.Port))))
	if err != nil {
		return nil, fmt.Errorf("PGPORT is not a number: %w", err)
	}
	ca, err := c.caBundle(ctx, kube, "PGSSLROOTCERT", s.CABundle, pc.Spec.CABundleRef)
	if err != nil {
		return nil, err
	}
	address := ptr.Deref(s.HostAddr, "")
	if os.Getenv("PGHOST") != "" {
		address = ""
	}
	return postgresql.New(postgresql.Config{
		Host: cmp.Or(os.Getenv("PGHOST"), s.Host), HostAddr: cmp.Or(os.Getenv("PGHOSTADDR"), address), Port: port,
		Database: s.Database, RegistryDatabase: s.RegistryDatabase, SSLMode: cmp.Or(os.Getenv("PGSSLMODE"), string(s.SSLMode)), CABundle: ca,
		Username: user, Password: password, ApplicationName: "kubectl-terdut",
	})
}

// openbao returns a client with the user's token for the server of a ClusterProviderConfig, and the
// mount of its records. It prints a note and returns nil if there is no token.
func (c *command) openbao(ctx context.Context, kube client.Reader, config string) (*openbao.Client, string, error) {
	token := os.Getenv("BAO_TOKEN")
	if token == "" {
		c.incomplete = true
		_, _ = fmt.Fprintln(c.ErrOut, "Records are not checked: set BAO_TOKEN to the token of an administrator.")
		return nil, "", nil
	}
	pc := &openbaov1alpha1.ClusterProviderConfig{}
	if err := readConfig(ctx, kube, openbaov1alpha1.SchemeGroupVersion, config, pc); err != nil {
		return nil, "", err
	}
	s := pc.Spec.ServerSpec
	ca, err := c.caBundle(ctx, kube, "BAO_CACERT", s.CABundle, pc.Spec.CABundleRef)
	if err != nil {
		return nil, "", err
	}
	bao, err := openbao.New(openbao.Config{
		Address: cmp.Or(os.Getenv("BAO_ADDR"), s.Address), Namespace: cmp.Or(os.Getenv("BAO_NAMESPACE"), ptr.Deref(s.Namespace, "")),
		CABundle: ca, Auth: openbao.Auth{Token: token},
	})
	return bao, cmp.Or(s.Mount, "kv"), err
}

// readConfig reads a ClusterProviderConfig into its Go type.
func readConfig(ctx context.Context, kube client.Reader, gv schema.GroupVersion, name string, into any) error {
	o, err := read(ctx, kube, gv.WithKind("ClusterProviderConfig"), types.NamespacedName{Name: name})
	if err != nil {
		return fmt.Errorf("cannot read ClusterProviderConfig %q of %s: %w", name, gv.Group, err)
	}
	return runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, into)
}

// caBundle returns the CA certificates in the file that a variable names, or those of a provider
// config.
func (c *command) caBundle(ctx context.Context, kube client.Reader, variable string, inline *string, ref *commonv1alpha1.SecretKeySelector) ([]byte, error) {
	if file := os.Getenv(variable); file != "" {
		b, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("cannot read the file in %s: %w", variable, err)
		}
		return b, nil
	}
	if ref == nil {
		return []byte(ptr.Deref(inline, "")), nil
	}
	o, err := read(ctx, kube, schema.GroupVersionKind{Version: "v1", Kind: "Secret"}, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name})
	if err != nil {
		return nil, fmt.Errorf("cannot read the CA of the provider config, set %s to a file with it: %w", variable, err)
	}
	b, err := base64.StdEncoding.DecodeString(o.text("data", ref.Key))
	if err != nil {
		return nil, fmt.Errorf("cannot read the CA in Secret %q", ref.Name)
	}
	return b, nil
}
