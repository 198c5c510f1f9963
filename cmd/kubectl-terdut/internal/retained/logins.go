package retained

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

var (
	errNoLogin = errors.New("set PGUSER and PGPASSWORD to the login of an administrator")
	errNoToken = errors.New("set BAO_TOKEN to the token of an administrator")
)

// Postgres returns a client for the server of a ClusterProviderConfig, with the user's own login.
// The variables of libpq replace the values of the config.
func Postgres(ctx context.Context, kube client.Reader, configName string) (*postgresql.Instance, error) {
	user, password := os.Getenv("PGUSER"), os.Getenv("PGPASSWORD")
	if user == "" || password == "" {
		return nil, errNoLogin
	}
	config, err := objects.Get(ctx, kube, objects.PostgreSQLConfig, "", configName)
	if err != nil {
		return nil, err
	}
	spec := objects.Field[postgresqlv1alpha1.ClusterProviderConfig](config).Spec
	port, err := strconv.Atoi(cmp.Or(os.Getenv("PGPORT"), strconv.Itoa(int(spec.Port))))
	if err != nil {
		return nil, fmt.Errorf("PGPORT is not a number: %w", err)
	}
	ca, err := caBundle(ctx, kube, "PGSSLROOTCERT", spec.CABundle, spec.CABundleRef)
	if err != nil {
		return nil, err
	}
	address := ptr.Deref(spec.HostAddr, "")
	if os.Getenv("PGHOST") != "" {
		address = "" // The config's IP address belongs to its own host, not to PGHOST.
	}
	return postgresql.New(postgresql.Config{
		Host: cmp.Or(os.Getenv("PGHOST"), spec.Host), HostAddr: cmp.Or(os.Getenv("PGHOSTADDR"), address), Port: port,
		Database: spec.Database, RegistryDatabase: spec.RegistryDatabase, SSLMode: cmp.Or(os.Getenv("PGSSLMODE"), string(spec.SSLMode)), CABundle: ca,
		Username: user, Password: password, ApplicationName: "kubectl-terdut",
	})
}

// openbao returns a client with the user's token for the server of a ClusterProviderConfig, and the
// mount of its KV secrets.
func (f *Finder) openbao(ctx context.Context) (*openbao.Client, string, error) {
	token := os.Getenv("BAO_TOKEN")
	if token == "" {
		return nil, "", errNoToken
	}
	config, err := objects.Get(ctx, f.Kube, objects.OpenBaoConfig, "", f.Config)
	if err != nil {
		return nil, "", err
	}
	spec := objects.Field[openbaov1alpha1.ClusterProviderConfig](config).Spec
	ca, err := caBundle(ctx, f.Kube, "BAO_CACERT", spec.CABundle, spec.CABundleRef)
	if err != nil {
		return nil, "", err
	}
	bao, err := openbao.New(openbao.Config{
		Address: cmp.Or(os.Getenv("BAO_ADDR"), spec.Address), Namespace: cmp.Or(os.Getenv("BAO_NAMESPACE"), ptr.Deref(spec.Namespace, "")),
		CABundle: ca, Auth: openbao.Auth{Token: token},
	})
	return bao, cmp.Or(spec.Mount, "kv"), err
}

// caBundle returns the CA certificates in the file that a variable names, or else the config's.
func caBundle(ctx context.Context, kube client.Reader, variable string, inline *string, ref *commonv1alpha1.SecretKeySelector) ([]byte, error) {
	file := os.Getenv(variable)
	if file == "system" { // The certificates of the operating system, as in libpq.
		return nil, nil
	}
	if file != "" {
		b, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("cannot read the file in %s: %w", variable, err)
		}
		return b, nil
	}
	if ref == nil {
		return []byte(ptr.Deref(inline, "")), nil
	}
	s := &corev1.Secret{}
	if err := kube.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, s); err != nil {
		return nil, fmt.Errorf("cannot read the CA of the provider config, set %s to a file with it: %w", variable, err)
	}
	return s.Data[ref.Key], nil
}
