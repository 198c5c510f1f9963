// Package postgres runs a PostgreSQL server on the loopback interface, for the local control plane
// and for tests.
//
// The server does not sync to disk. Otherwise it behaves as in production: clients log in with
// scram-sha-256, and with TLS they can verify its certificate with sslmode verify-full.
package postgres

import (
	"context"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	certutil "k8s.io/client-go/util/cert"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

const (
	// Host is the name in the server's certificate.
	Host = "localhost"
	// HostAddr is the address that the server listens on.
	HostAddr = "127.0.0.1"

	superuser   = "postgres"
	stopTimeout = 20 * time.Second
)

// Options of a server.
type Options struct {
	// Dir is the folder for data, certificates, the superuser's password and the log. Each server needs
	// its own.
	Dir string
	// TLS enables TLS, with a certificate for Host and the loopback addresses.
	TLS bool
	// Conf has additional configuration parameters, for example log_statement.
	Conf map[string]string
	// Major version of the server. The default is any version, see Binaries.
	Major int
}

// A Server is a running PostgreSQL server.
type Server struct {
	// Options of the server. Conf can be changed before Restart.
	Options             Options
	Host, HostAddr      string
	Port                int
	Superuser, Password string
	// CABundle is the certificate of the CA in PEM, if TLS is enabled.
	CABundle []byte
	LogFile  string

	bin  string
	user *syscall.Credential
	proc *process.Process
}

// Start creates a server on a free port, and waits until it accepts connections.
func Start(ctx context.Context, o Options) (*Server, error) {
	bin, err := Binaries(ctx, o.Major)
	if err != nil {
		return nil, err
	}
	if !hasBinaries(bin) { // Binaries does not check the folder in BinDirEnv.
		return nil, fmt.Errorf("cannot find initdb and postgres in %q", bin)
	}
	user, err := serverUser()
	if err != nil {
		return nil, err
	}
	if o.Dir, err = filepath.Abs(o.Dir); err != nil {
		return nil, fmt.Errorf("cannot resolve folder %q: %w", o.Dir, err)
	}
	if err := os.MkdirAll(o.Dir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot create folder of PostgreSQL: %w", err)
	}
	if err := allowTraversal(o.Dir); err != nil {
		return nil, err
	}

	s := &Server{
		Options: o, Host: Host, HostAddr: HostAddr, Port: process.FreePort(), Superuser: superuser, Password: rand.Text(),
		LogFile: filepath.Join(o.Dir, "postgres.log"), bin: bin, user: user,
	}
	if o.TLS {
		if err := s.GenerateCertificates(); err != nil {
			return nil, err
		}
	}
	if err := s.initialise(ctx); err != nil {
		return nil, err
	}
	return s, s.start(ctx)
}

// Restart restarts the server with the same data and port.
func (s *Server) Restart(ctx context.Context) error {
	s.Stop()
	return s.start(ctx)
}

// Upgrade restarts the server with a later major version, after pg_upgrade.
func (s *Server) Upgrade(ctx context.Context, major int) (err error) {
	oldBin, oldData := s.bin, s.dataDir()+".old"
	if s.bin, err = Binaries(ctx, major); err != nil {
		return err
	}
	s.Stop()
	if err := os.Rename(s.dataDir(), oldData); err != nil {
		return err
	}
	if err := s.initialise(ctx); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, "pg_upgrade"), "--link", "--no-sync", "--socketdir=/tmp", "-U", s.Superuser,
		"-b", oldBin, "-d", oldData, "-D", s.dataDir(), "-p", strconv.Itoa(s.Port), "-P", strconv.Itoa(s.Port))
	cmd.Dir, cmd.Env = oldData, []string{"PGPASSWORD=" + s.Password}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.user}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot upgrade PostgreSQL: %w\n%s", err, out)
	}
	return s.start(ctx)
}

// Stop stops the server and ends open sessions. It may be called more than once.
func (s *Server) Stop() {
	if s.proc == nil {
		return
	}
	// After SIGTERM, PostgreSQL would wait for its clients.
	s.proc.StopWith(syscall.SIGINT, stopTimeout)
	s.proc = nil
}

// ConnString returns a connection string for the superuser. It contains the password.
func (s *Server) ConnString(database string) string {
	ssl := "sslmode=disable"
	if s.Options.TLS {
		ssl = "sslmode=verify-full sslrootcert=" + quote(filepath.Join(s.tlsDir(), "ca.crt"))
	}
	return fmt.Sprintf("host=%s port=%d user=%s password=%s dbname=%s %s", s.Host, s.Port, s.Superuser, quote(s.Password), quote(database), ssl)
}

// Connect connects to a database as the superuser.
func (s *Server) Connect(ctx context.Context, database string) (*pgx.Conn, error) {
	return pgx.Connect(ctx, s.ConnString(database))
}

func (s *Server) dataDir() string { return filepath.Join(s.Options.Dir, "data") }
func (s *Server) tlsDir() string  { return filepath.Join(s.Options.Dir, "tls") }

// GenerateCertificates creates a new CA and the server's certificate, and sets CABundle. A running
// server uses them after Restart.
func (s *Server) GenerateCertificates() error {
	cert, key, err := certutil.GenerateSelfSignedCertKey(Host, []net.IP{net.ParseIP(HostAddr), net.IPv6loopback}, nil)
	if err != nil {
		return fmt.Errorf("cannot generate certificates: %w", err)
	}
	_, s.CABundle = pem.Decode(cert) // The certificate of the CA follows that of the server.
	dir := s.tlsDir()
	keyFile := filepath.Join(dir, "server.key")
	return errors.Join(
		os.MkdirAll(dir, 0o755),
		os.WriteFile(keyFile, key, 0o600),
		s.chown(keyFile),
		os.WriteFile(filepath.Join(dir, "server.crt"), cert, 0o644),
		os.WriteFile(filepath.Join(dir, "ca.crt"), s.CABundle, 0o644),
	)
}

// initialise creates the data folder.
func (s *Server) initialise(ctx context.Context) error {
	data, password := s.dataDir(), filepath.Join(s.Options.Dir, "superuser-password")
	if err := errors.Join(os.Mkdir(data, 0o700), s.chown(data), os.WriteFile(password, []byte(s.Password), 0o600), s.chown(password)); err != nil {
		return fmt.Errorf("cannot prepare data folder: %w", err)
	}
	// The default for checksums depends on the version, and pg_upgrade needs the same setting.
	return process.Run(ctx, s.spec("initdb", "-D", data, "-U", s.Superuser, "--pwfile", password,
		"-A", "scram-sha-256", "-E", "UTF8", "--locale=C", "--no-sync", "--data-checksums"))
}

// start runs postgres on the existing data folder, and waits until it accepts connections.
func (s *Server) start(ctx context.Context) error {
	conf := map[string]string{
		"listen_addresses": HostAddr, "port": strconv.Itoa(s.Port), "unix_socket_directories": "", "password_encryption": "scram-sha-256",
		"fsync": "off", "synchronous_commit": "off", "full_page_writes": "off",
	}
	if s.Options.TLS {
		conf["ssl"] = "on"
		conf["ssl_cert_file"] = filepath.Join(s.tlsDir(), "server.crt")
		conf["ssl_key_file"] = filepath.Join(s.tlsDir(), "server.key")
	}
	maps.Copy(conf, s.Options.Conf)
	args := []string{"-D", s.dataDir()}
	for _, k := range slices.Sorted(maps.Keys(conf)) {
		args = append(args, "-c", k+"="+conf[k])
	}
	p, err := process.Start(s.spec("postgres", args...))
	if err != nil {
		return err
	}
	s.proc = p
	if err := p.Wait(ctx, func(ctx context.Context) error {
		c, err := s.Connect(ctx, "postgres")
		if err != nil {
			// The driver's error could contain the connection string.
			return fmt.Errorf("port %d does not accept connections", s.Port)
		}
		return c.Close(ctx)
	}); err != nil {
		s.Stop()
		return err
	}
	return nil
}

// spec describes the process of a PostgreSQL program, such as initdb.
func (s *Server) spec(name string, args ...string) process.Spec {
	// Downloaded binaries have their own libraries. The environment is fixed, so that PG* variables
	// of the caller have no effect.
	env := []string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C", "TZ=UTC", "LD_LIBRARY_PATH=" + filepath.Join(filepath.Dir(s.bin), "lib")}
	return process.Spec{Name: name, Path: filepath.Join(s.bin, name), Args: args, Env: env, Dir: "/", LogFile: s.LogFile, Credential: s.user}
}

// quote quotes a value of a connection string.
func quote(v string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(v) + "'"
}
