package postgresql

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// Values of Config.SSLMode. They have the same meaning as in libpq.
const (
	SSLDisable    = "disable"
	SSLRequire    = "require"
	SSLVerifyCA   = "verify-ca"
	SSLVerifyFull = "verify-full"
)

const (
	defaultRegistry = "terdut"
	// safeSearchPath finds no objects of tenants. By default, pg_temp would be the first schema.
	safeSearchPath = "pg_catalog, pg_temp"

	connectTimeout = 10 * time.Second
	lockTimeout    = 10 * time.Second

	// Limits in the databases of tenants, whose owners can hold locks and create slow functions.
	tenantLockTimeout      = 2 * time.Second
	tenantStatementTimeout = 20 * time.Second
	// endpointTimeout limits each step of a login at the address for applications. A pooler that
	// cannot reach the server lets its clients wait.
	endpointTimeout = 5 * time.Second
	// extensionsTimeout is the time for the extensions of one database in one reconcile.
	extensionsTimeout = 30 * time.Second
)

// A Config has the address of a server, and the credentials of the management role.
type Config struct {
	// Host is the DNS name of the server, which TLS verifies.
	Host string
	// HostAddr is the IP address of the server. By default, Host is resolved.
	HostAddr string
	// Port is 5432 by default.
	Port int
	// Database is used while the registry database does not exist. It is postgres by default.
	Database string
	// RegistryDatabase has the ownership registry. It is terdut by default, and is created if missing.
	RegistryDatabase string
	// SSLMode is disable, require, verify-ca or verify-full, which is the default. There is no
	// fallback to a weaker mode.
	SSLMode string
	// PlaintextPasswords sends passwords instead of verifiers. It needs SSLVerifyFull.
	PlaintextPasswords bool
	// CABundle has trusted certificates in PEM format. The default are those of the system.
	CABundle []byte
	// ClientCert and ClientKey are an optional client certificate in PEM format.
	ClientCert, ClientKey []byte
	// Endpoint is the address for applications. It is nil if it needs no check of its own.
	Endpoint *Endpoint
	// Username and Password are those of the management role.
	Username, Password string
	// MaxConnections is the limit for all connections together. It is 8 by default.
	MaxConnections int
	// ApplicationName is provider-terdut by default.
	ApplicationName string
	// UID is the uid of the provider config. The provider needs it to detect that its Kubernetes
	// cluster is a copy, restored from a backup.
	UID string
	// Heartbeat is the timestamp in the provider config's status that reveals such a copy.
	Heartbeat Heartbeat
	// TakeOver lets a restored cluster take the server over from the original cluster, if the
	// original has not been active since this time.
	TakeOver time.Time
	// Hook is for tests. It is called before each statement that writes, and before each commit. If
	// it returns an error, the statement does not run.
	Hook func(ctx context.Context, op Op) error
}

// An Endpoint is another way to the server, for example a pooler. See Config for its fields.
type Endpoint struct {
	Host, HostAddr string
	Port           int
	CABundle       []byte
}

// forApplications returns the config with which applications connect to the Endpoint.
func (c Config) forApplications() Config {
	return Config{Host: c.Endpoint.Host, HostAddr: c.Endpoint.HostAddr, Port: c.Endpoint.Port, CABundle: c.Endpoint.CABundle, SSLMode: c.SSLMode}
}

func (c Config) address() string { return net.JoinHostPort(c.Host, strconv.Itoa(c.Port)) }

// complete sets the defaults and validates the config.
func (c *Config) complete() error {
	c.Port = cmp.Or(c.Port, 5432)
	c.MaxConnections = cmp.Or(c.MaxConnections, 8)
	c.Database = cmp.Or(c.Database, "postgres")
	c.RegistryDatabase = cmp.Or(c.RegistryDatabase, defaultRegistry)
	c.ApplicationName = cmp.Or(c.ApplicationName, "provider-terdut")
	c.SSLMode = cmp.Or(c.SSLMode, SSLVerifyFull)
	invalid := func(format string, args ...any) error {
		return errorf(ErrUnsupported, "cannot use configuration: "+format, args...)
	}
	switch {
	case c.Host == "" || strings.ContainsAny(c.Host, "/@[]\x00 "):
		return invalid("host %q is not a host name", c.Host)
	case c.HostAddr != "" && net.ParseIP(c.HostAddr) == nil:
		return invalid("hostaddr %q is not an IP address", c.HostAddr)
	case c.Port < 1 || c.Port > 65535:
		return invalid("port %d is not a port", c.Port)
	case c.MaxConnections < 1:
		return invalid("%d connections are not enough: at least 1 is needed", c.MaxConnections)
	case c.PlaintextPasswords && c.SSLMode != SSLVerifyFull:
		return invalid("plaintextPasswords needs the sslMode verify-full")
	case c.Username == "":
		return invalid("user name is empty")
	}
	for _, db := range []string{c.Database, c.RegistryDatabase} {
		if db == "template0" || db == "template1" {
			return invalid("%s cannot be used: sessions in it prevent the creation of databases", db)
		}
	}
	return cmp.Or(validateName(KindDatabase, c.Database), validateName(KindDatabase, c.RegistryDatabase))
}

// tlsConfig returns nil if TLS is disabled.
func (c Config) tlsConfig() (*tls.Config, error) {
	invalid := func(m string) (*tls.Config, error) {
		return nil, &Error{Op: OpConfigure, Message: m, class: ErrUntrusted}
	}
	t := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: c.Host}
	if len(c.CABundle) > 0 {
		t.RootCAs = x509.NewCertPool()
		if !t.RootCAs.AppendCertsFromPEM(c.CABundle) {
			return invalid("the CA bundle has no PEM certificate")
		}
	}
	if len(c.ClientCert) > 0 || len(c.ClientKey) > 0 {
		pair, err := tls.X509KeyPair(c.ClientCert, c.ClientKey)
		if err != nil {
			// The message does not include the error, which is about a private key.
			return invalid("client certificate and key are not a PEM pair")
		}
		t.Certificates = []tls.Certificate{pair}
	}
	switch c.SSLMode {
	case SSLDisable:
		return nil, nil
	case SSLVerifyFull: // This is the default of crypto/tls.
	case SSLVerifyCA:
		verifyChainOnly(t)
	case SSLRequire:
		t.InsecureSkipVerify = true // The mode require encrypts without authentication.
		if t.RootCAs != nil {
			verifyChainOnly(t) // libpq also verifies the chain if there is a CA.
		}
	default:
		return invalid(fmt.Sprintf("SSL mode %q is not supported", c.SSLMode))
	}
	return t, nil
}

// verifyChainOnly makes t verify the certificate chain, but not the host name.
func verifyChainOnly(t *tls.Config) {
	t.InsecureSkipVerify = true // VerifyConnection replaces it.
	roots := t.RootCAs
	t.VerifyConnection = func(cs tls.ConnectionState) error {
		o := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
		for _, cert := range cs.PeerCertificates[1:] {
			o.Intermediates.AddCert(cert)
		}
		if _, err := cs.PeerCertificates[0].Verify(o); err != nil {
			return &tls.CertificateVerificationError{Err: err} // Like the standard verification.
		}
		return nil
	}
}

// connConfig returns the config of a connection. It sets each field, so that values need no
// escaping and PG* variables of the environment have no effect. The purposes are:
//   - management: the provider's role in its own databases
//   - managerInTenant: the provider's role in the database of a tenant
//   - login: a tenant's role, directly at the server
//   - application: a tenant's role at Config.Endpoint
func (i *Instance) connConfig(p purpose, user Credential, database string) (*pgx.ConnConfig, error) {
	cc, err := pgx.ParseConfig("host=localhost port=5432 user=none password=none dbname=postgres sslmode=disable sslnegotiation=postgres target_session_attrs=any")
	if err != nil {
		return nil, &Error{Op: OpConfigure, Message: "PG* variables in the environment are malformed", class: ErrUnsupported}
	}
	cc.User, cc.Password, cc.Database = user.Username, prepare(user.Password), database
	cc.TLSConfig, cc.Fallbacks, cc.ValidateConnect = nil, nil, nil
	cc.ConnectTimeout = connectTimeout
	cc.MaxProtocolMessageBodyLen = maxReplyBytes
	cc.RequireAuth = "scram-sha-256"
	if p == application {
		to := i.cfg.forApplications()
		to.setAddress(cc)
		cc.ConnectTimeout = endpointTimeout
		// Poolers can reject parameters and named prepared statements. They also keep application_name
		// for the next client, whose session would then count as one of the provider.
		cc.RuntimeParams, cc.DefaultQueryExecMode = nil, pgx.QueryExecModeExec
		cc.TLSConfig, err = to.tlsConfig()
		return cc, err
	}
	i.cfg.setAddress(cc)
	if i.tls != nil {
		cc.TLSConfig = i.tls.Clone()
		if p == login {
			cc.TLSConfig.Certificates = nil // The client certificate belongs to the management role.
		} else if len(i.tls.Certificates) > 0 {
			cc.RequireAuth += ",none" // The server may accept the certificate without a password.
		}
	}
	cc.RuntimeParams = map[string]string{
		"application_name": i.cfg.ApplicationName,
		"client_encoding":  "UTF8",
		// The owner of a database can create functions in its schemas and change its defaults.
		// These settings protect the provider's sessions from both. They do not override
		// default_transaction_read_only, which some servers set when their disk is full.
		"search_path":                         safeSearchPath,
		"role":                                "none",
		"statement_timeout":                   "0",
		"idle_session_timeout":                "0",
		"idle_in_transaction_session_timeout": "0",
		"default_transaction_isolation":       "read committed",
		"local_preload_libraries":             "",
		"lock_timeout":                        milliseconds(lockTimeout),
	}
	if p == management {
		// Each poll runs the same queries of the catalogs. Planning them takes ten times longer than running them.
		cc.RuntimeParams["plan_cache_mode"] = "force_generic_plan"
		if i.cfg.PlaintextPasswords {
			cc.RuntimeParams["password_encryption"] = "scram-sha-256"
		}
	} else {
		cc.RuntimeParams["lock_timeout"] = milliseconds(tenantLockTimeout)
		cc.RuntimeParams["statement_timeout"] = milliseconds(tenantStatementTimeout)
	}
	if p == login {
		delete(cc.RuntimeParams, "search_path") // dial sets it later, so checkDefaultSchema can RESET it to the path that applications get.
	}
	return cc, nil
}

func (c Config) setAddress(cc *pgx.ConnConfig) {
	cc.Host, cc.Port = c.Host, uint16(c.Port)
	if c.HostAddr != "" {
		cc.LookupFunc = func(context.Context, string) ([]string, error) { return []string{c.HostAddr}, nil }
	}
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
