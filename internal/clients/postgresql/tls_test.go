package postgresql

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
)

// TestTLS verifies the server's certificate and host name in each SSL mode.
func TestTLS(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		authority := newAuthority(t)
		cases := map[string]struct {
			mod  func(*Config)
			want func(error) bool
			tls  bool
		}{
			"default":                          {mod: func(c *Config) {}, tls: true},
			"default with another CA":          {mod: func(c *Config) { c.CABundle = nil }, want: inClass(ErrUntrusted)},
			"default with another host name":   {mod: func(c *Config) { c.Host = "db.example.com" }, want: inClass(ErrUntrusted)},
			"default with an address":          {mod: func(c *Config) { c.Host, c.HostAddr = "127.0.0.1", "" }, tls: true},
			"verify-ca with another host name": {mod: func(c *Config) { c.Host, c.SSLMode = "db.example.com", SSLVerifyCA }, tls: true},
			"verify-ca with another CA": {mod: func(c *Config) { c.CABundle, c.SSLMode = nil, SSLVerifyCA },
				want: inClass(ErrUntrusted)},
			"require without verification": {mod: func(c *Config) { c.Host, c.CABundle, c.SSLMode = "db.example.com", nil, SSLRequire }, tls: true},
			"disable":                      {mod: func(c *Config) { c.SSLMode = SSLDisable }},
			"require with another CA":      {mod: func(c *Config) { c.SSLMode = SSLRequire; c.CABundle = authority.pem }, want: inClass(ErrUntrusted)},
		}
		for name, tc := range cases {
			t.Run(name, func(t *testing.T) {
				i := open(t, pg.managers[admins], tc.mod)
				p, err := i.Probe(testContext(t))
				if tc.want != nil {
					if !tc.want(err) {
						t.Errorf("got %v", err)
					}
					return
				}
				must(t, "Probe", err)
				if got := p.TLSVersion != ""; got != tc.tls {
					t.Errorf("TLS: want %t, got %t", tc.tls, got)
				}
			})
		}
		for name, mod := range map[string]func(*Config){
			"prefer":                    func(c *Config) { c.SSLMode = "prefer" },
			"invalid CA":                func(c *Config) { c.CABundle = []byte("x") },
			"certificate without a key": func(c *Config) { c.ClientCert = c.CABundle },
			"socket":                    func(c *Config) { c.Host = "/var/run/postgresql" },
			"template database":         func(c *Config) { c.Database = "template1" },
		} {
			t.Run(name, func(t *testing.T) {
				c := pg.managers[admins]
				mod(&c)
				if _, err := New(c); err == nil {
					t.Error("the configuration was accepted")
				}
			})
		}
	})
}

// TestNoTLSOffered verifies that the client sends no password to a server without TLS.
func TestNoTLSOffered(t *testing.T) {
	ownOn(t, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		for _, mode := range []string{"", SSLRequire, SSLVerifyCA, SSLVerifyFull} {
			i := open(t, pg.managers[admins], func(c *Config) { c.SSLMode = mode })
			_, err := i.Probe(ctx)
			for _, err := range []error{err, i.checkLogin(ctx, "terdut_admin", testPassword, "postgres")} {
				if !errors.Is(err, ErrUntrusted) || !strings.Contains(err.Error(), "does not offer TLS") {
					t.Errorf("mode %q: %v", mode, err)
				}
			}
		}
		if strings.Contains(pg.logText(t), "authorized: user=terdut_admin") {
			t.Error("a client logged in")
		}
		must(t, "mode disable", func() error { _, err := open(t, pg.managers[admins]).Probe(ctx); return err }())
	}, func(o *postgres.Options) { o.TLS = false })
}

// TestRotatedCA verifies that a new CA of the server is trusted only after it was added to the
// config.
func TestRotatedCA(t *testing.T) {
	ownOn(t, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		cfg := pg.managers[admins]
		i := open(t, cfg)
		c := reservation("rotated ca")
		must(t, "ensure", ensure(ctx, i, c, testPassword))

		must(t, "replace certificates", pg.GenerateCertificates())
		must(t, "restart", pg.Restart(ctx))

		_, observe := i.Observe(ctx, c.Names)
		role := i.EnsureRole(ctx, c, anyRole)
		for _, err := range []error{observe, role, i.checkLogin(ctx, c.Role, testPassword, c.Database)} {
			if !errors.Is(err, ErrUntrusted) || !strings.Contains(err.Error(), "certificate") {
				t.Errorf("want an untrusted server, got %v", err)
			}
		}
		both := open(t, cfg, func(c *Config) { c.CABundle = append(append([]byte{}, c.CABundle...), pg.CABundle...) })
		must(t, "both", ensure(ctx, both, c, testPassword))
		next := open(t, cfg, func(c *Config) { c.CABundle = pg.CABundle })
		must(t, "the new one", ensure(ctx, next, c, testPassword))
		must(t, "remove", remove(ctx, next, c))
	})
}

// TestClientCertificate verifies that only the management role uses the client certificate, with
// or without a password.
func TestClientCertificate(t *testing.T) {
	a := newAuthority(t)
	ownOn(t, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		file := filepath.Join(pg.Options.Dir, "clients.crt")
		must(t, "CA of the clients", os.WriteFile(file, a.pem, 0o644))
		pg.Options.Conf["ssl_ca_file"] = file
		hba := filepath.Join(pg.Options.Dir, "data", "pg_hba.conf")
		rules, err := os.ReadFile(hba)
		must(t, "rules", err)
		cfg := pg.managers[admins]
		cert, key := a.issue(t, cfg.Username)
		certified := func(c *Config) { c.ClientCert, c.ClientKey = cert, key }
		for name, rule := range map[string]string{"Alone": "cert", "BesidePassword": "scram-sha-256 clientcert=verify-full"} {
			t.Run(name, func(t *testing.T) {
				must(t, "rules", os.WriteFile(hba, append([]byte("hostssl all terdut_admin all "+rule+"\n"), rules...), 0o600))
				must(t, "restart", pg.Restart(ctx))
				i := open(t, cfg, certified)
				c := reservation("certificate " + name)
				must(t, "ensure", ensure(ctx, i, c, testPassword))
				session, err := i.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database)
				must(t, "tenant session", err)
				const shown = "SELECT count(s.client_dn) FROM pg_stat_ssl s JOIN pg_stat_activity USING (pid) WHERE usename = $1"
				if tenants, managers := query[int](t, pg, "postgres", shown, c.Role), query[int](t, pg, "postgres", shown, cfg.Username); tenants != 0 || managers == 0 {
					t.Errorf("%d sessions of the tenant and %d of the management role use the client certificate", tenants, managers)
				}
				i.release(session)
				must(t, "remove", remove(ctx, i, c))
				if _, err := open(t, cfg).Probe(ctx); !errors.Is(err, ErrLoginRejected) {
					t.Errorf("without a certificate: %v", err)
				}
				wrong, wrongKey := a.issue(t, "another")
				_, err = open(t, cfg, func(c *Config) { c.ClientCert, c.ClientKey = wrong, wrongKey }).Probe(ctx)
				if !errors.Is(err, ErrLoginRejected) {
					t.Errorf("with the certificate of another role: %v", err)
				}
			})
		}
	})
}

// An authority signs client certificates.
type authority struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	pem  []byte
}

func newAuthority(t *testing.T) authority {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, "key", err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "clients"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, "CA", err)
	return authority{cert: template, key: key, pem: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})}
}

// issue returns a certificate for a role, and its key.
func (a authority) issue(t *testing.T, role string) (cert, key []byte) {
	t.Helper()
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, "key", err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: role}, NotBefore: a.cert.NotBefore, NotAfter: a.cert.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, k.Public(), a.key)
	must(t, "certificate", err)
	b, err := x509.MarshalPKCS8PrivateKey(k)
	must(t, "key", err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: b})
}
