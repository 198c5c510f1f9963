package product

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/openbao/openbao/api/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/package/install"
)

// ManagementRole is the PostgreSQL role of the provider. It is not a superuser.
const ManagementRole = "terdut_admin"

const (
	postgresSecret = "postgresql-admin"
	openbaoSecret  = "openbao-provider"
	tokenKey       = "token"
)

// configure creates the credentials of the provider and a ClusterProviderConfig for each server.
func (p *Product) configure(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, process.StartTimeout)
	defer cancel()

	password := rand.Text()
	if err := p.createManagementRole(ctx, password); err != nil {
		return err
	}
	token, err := p.createToken(ctx)
	if err != nil {
		return err
	}
	if err := p.OpenBao.CreateNamespaceRole(ctx, local.KubernetesAuth, install.NamespaceAccess, install.NamespacePolicy); err != nil {
		return err
	}
	pg := &postgresqlv1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	pg.Spec.Host, pg.Spec.HostAddr, pg.Spec.Port = p.Postgres.Host, &p.Postgres.HostAddr, int32(p.Postgres.Port)
	if p.Postgres.Options.TLS {
		pg.Spec.CABundle = new(string(p.Postgres.CABundle))
	} else {
		pg.Spec.SSLMode = postgresqlv1alpha1.SSLDisable
	}
	pg.Spec.Credentials.SecretRef = commonv1alpha1.SecretReference{
		LocalSecretReference: commonv1alpha1.LocalSecretReference{Name: postgresSecret}, Namespace: local.SystemNamespace,
	}

	bao := &openbaov1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	bao.Spec.Address = p.OpenBao.Address
	bao.Spec.Mount = openbao.Mount
	bao.Spec.Auth.Token = &openbaov1alpha1.TokenAuth{SecretRef: commonv1alpha1.SecretKeySelector{
		LocalSecretKeySelector: commonv1alpha1.LocalSecretKeySelector{Name: openbaoSecret, Key: tokenKey}, Namespace: local.SystemNamespace,
	}}

	if err := p.Create(ctx,
		secret(postgresSecret, map[string]string{"username": ManagementRole, "password": password}),
		secret(openbaoSecret, map[string]string{tokenKey: token}),
		install.NamespaceStore(map[string]any{"server": bao.Spec.Address, "path": bao.Spec.Mount}), pg, bao,
	); err != nil {
		return err
	}
	if err := p.WaitFor(ctx, "provider configs to be healthy", func(ctx context.Context) error {
		for server, o := range map[string]resource.ProviderConfig{"PostgreSQL": pg, "OpenBao": bao} {
			if err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
				return fmt.Errorf("cannot get the config of %s: %w", server, err)
			}
			if c := o.GetCondition(postgresqlv1alpha1.TypeHealthy); c.Status != corev1.ConditionTrue {
				return fmt.Errorf("the config of %s is not healthy: %s %s", server, c.Reason, c.Message)
			}
		}
		return nil
	}); err != nil {
		return err
	}
	p.Report("ClusterProviderConfigs are healthy")
	return nil
}

// createManagementRole creates the role and grants of docs/platform/install.md.
func (p *Product) createManagementRole(ctx context.Context, password string) error {
	conn, err := p.Postgres.Connect(ctx, "postgres")
	if err != nil {
		return fmt.Errorf("cannot connect to PostgreSQL as superuser: %w", err)
	}
	defer conn.Close(ctx) // Nothing is left to do with it.
	for _, sql := range []string{
		install.ManagementRole,
		"SET log_statement = 'none'", // The next statement contains the password.
		fmt.Sprintf("ALTER ROLE %s PASSWORD '%s'", pgx.Identifier{ManagementRole}.Sanitize(), password),
	} {
		if _, err := conn.Exec(ctx, sql); err != nil {
			return fmt.Errorf("cannot create management role: %w", err)
		}
	}
	return nil
}

// createToken creates a token with the policies of docs/platform/install.md, extended to all paths of the
// mount.
func (p *Product) createToken(ctx context.Context) (string, error) {
	root := p.OpenBao.Root()
	policies := map[string]string{Provider: "openbao-policy.hcl", Provider + "-access": "openbao-access-policy.hcl"}
	for name, file := range policies {
		policy, err := os.ReadFile(filepath.Join(p.root, "package", "install", file))
		if err != nil {
			return "", fmt.Errorf("cannot read policy: %w", err)
		}
		// The BaoSecrets of tests and examples use other paths than Tenants.
		allPaths := strings.ReplaceAll(string(policy), "/tenants/*", "/*")
		if err := root.Sys().PutPolicyWithContext(ctx, name, allPaths); err != nil {
			return "", fmt.Errorf("cannot write policy: %w", err)
		}
	}
	t, err := root.Auth().Token().CreateOrphanWithContext(ctx, &api.TokenCreateRequest{Policies: slices.Sorted(maps.Keys(policies)), Period: "24h"})
	if err != nil {
		return "", fmt.Errorf("cannot create token: %w", err)
	}
	return t.Auth.ClientToken, nil
}

func secret(name string, data map[string]string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: local.SystemNamespace, Name: name}, StringData: data}
}
