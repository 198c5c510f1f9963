// Package libpq gives the same login to the programs of PostgreSQL and to the driver. Programs get
// the password in their environment, never in an argument or a file.
package libpq

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	applicationName = "kubectl-terdut"
	connectTimeout  = 15 * time.Second
)

// variables are the environment variables for the settings that select a server and a login.
var variables = map[string]string{
	"host": "PGHOST", "hostaddr": "PGHOSTADDR", "port": "PGPORT", "dbname": "PGDATABASE", "user": "PGUSER",
	"sslmode": "PGSSLMODE", "sslrootcert": "PGSSLROOTCERT",
}

// A Login has what a client needs to connect to a database. Close it after use.
type Login struct {
	// settings has libpq's connection parameters, without the password.
	settings map[string]string
	password string
	// inherited are the user's environment variables that apply to this login.
	inherited []string
	caFile    string
}

// FromSecret returns the login in the data of a Tenant's Secret.
func FromSecret(data map[string][]byte) (*Login, error) {
	for _, key := range []string{"host", "port", "dbname", "username", "password", "sslmode"} {
		if len(data[key]) == 0 {
			return nil, fmt.Errorf("the Secret is not that of a Tenant: it has no key %q", key)
		}
	}
	// A local socket could accept the user of this machine without the password.
	if bytes.ContainsAny(data["host"], `/\@,`) {
		return nil, errors.New("the Secret is not that of a Tenant: its host is not a host name or an IP address")
	}
	l := &Login{password: string(data["password"]), settings: map[string]string{"user": string(data["username"])}}
	for _, key := range []string{"host", "hostaddr", "port", "dbname", "sslmode"} {
		l.settings[key] = string(data[key])
	}
	// Ignore PGSERVICE, which would override the settings, and PGOPTIONS, meant for another login.
	l.inherited = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PGSERVICE=") || strings.HasPrefix(v, "PGOPTIONS=") })
	l.settings["options"] = "" // The driver does not use inherited, and would read PGOPTIONS itself.

	if len(data["ca.crt"]) == 0 {
		if l.settings["sslmode"] == "verify-full" {
			l.settings["sslrootcert"] = cmp.Or(os.Getenv("PGSSLROOTCERT"), "system")
		}
		return l, nil
	}
	f, err := os.CreateTemp("", "terdut-ca-*.crt")
	if err != nil {
		return nil, fmt.Errorf("cannot create a file for the CA: %w", err)
	}
	l.caFile, l.settings["sslrootcert"] = f.Name(), f.Name()
	_, err = f.Write(data["ca.crt"])
	if err := errors.Join(err, f.Close()); err != nil {
		l.Close()
		return nil, fmt.Errorf("cannot save the CA: %w", err)
	}
	return l, nil
}

// FromURL returns the login in a URL. As for psql, the environment and the password file supply what
// the URL leaves out.
func FromURL(text string) (*Login, error) {
	// The errors of package url could contain the password.
	invalid := errors.New("the URL is invalid: use postgresql://USER@HOST:PORT/DATABASE with one host, and percent-encode special characters")
	u, err := url.Parse(text)
	if err != nil || !slices.Contains([]string{"postgres", "postgresql"}, u.Scheme) || strings.Contains(u.Host, ",") {
		return nil, invalid
	}
	query, err := url.ParseQuery(strings.ReplaceAll(u.RawQuery, "+", "%2B")) // For libpq, + is not a space.
	// An @ after the host means that an unescaped /, ? or # in the password has ended the host early.
	if err != nil || strings.Contains(u.EscapedPath()+u.RawQuery+u.Fragment, "@") {
		return nil, invalid
	}
	password, _ := u.User.Password()
	l := &Login{password: cmp.Or(query.Get("password"), password), inherited: os.Environ(), settings: map[string]string{
		"host": u.Hostname(), "hostaddr": os.Getenv("PGHOSTADDR"), "port": u.Port(), "user": u.User.Username(), "dbname": strings.TrimPrefix(u.Path, "/"),
	}}
	for key := range query {
		if slices.Contains([]string{"sslpassword", "oauth_client_secret", "scram_client_key", "scram_server_key"}, key) {
			return nil, fmt.Errorf("%s would be visible in the arguments of pg_dump: put it in ~/.pg_service.conf, and add service=NAME to the URL", key)
		}
		l.settings[key] = query.Get(key)
	}
	maps.DeleteFunc(l.settings, func(key, value string) bool { return key == "password" || value == "" })
	return l, nil
}

// Close removes the file with the CA.
func (l *Login) Close() {
	_ = os.Remove(l.caFile) // Best effort: there can be none, and a certificate is not secret.
}

// SetAddress makes clients connect to HOST:PORT, unless that is empty. For an IP address or localhost,
// TLS still verifies the login's own host name.
func (l *Login) SetAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	switch {
	case address == "":
		return nil
	case err != nil || host == "" || port == "":
		return fmt.Errorf("address %q is invalid: use HOST:PORT, for example 127.0.0.1:5433", address)
	case host == "localhost":
		l.settings["hostaddr"] = "127.0.0.1"
	case net.ParseIP(host) != nil:
		l.settings["hostaddr"] = host
	default:
		l.settings["host"], l.settings["hostaddr"] = host, ""
	}
	l.settings["port"] = port
	return nil
}

// Environment returns the environment of a program that uses the login. The last value of a variable
// applies.
func (l *Login) Environment() []string {
	env := append([]string{"PGAPPNAME=" + applicationName, fmt.Sprint("PGCONNECT_TIMEOUT=", connectTimeout.Seconds())}, l.inherited...)
	for key, variable := range variables {
		if value, ok := l.settings[key]; ok {
			env = append(env, variable+"="+value)
		}
	}
	if l.password != "" {
		env = append(env, "PGPASSWORD="+l.password)
	}
	return env
}

// ConnString returns a connection string without the password.
func (l *Login) ConnString() string {
	var pairs []string
	for key, value := range l.settings {
		pairs = append(pairs, key+"='"+strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(value)+"'")
	}
	return strings.Join(pairs, " ")
}

// Connect logs in with the driver.
func (l *Login) Connect(ctx context.Context) (*pgx.Conn, error) {
	cfg, err := pgx.ParseConfig(l.ConnString())
	if err != nil {
		return nil, err
	}
	cfg.Password = cmp.Or(l.password, cfg.Password)
	cfg.ConnectTimeout = cmp.Or(cfg.ConnectTimeout, connectTimeout)
	cfg.DefaultQueryExecMode = pgx.QueryExecModeExec // Prepared statements would stay in a connection pooler.
	// Keep only a non-empty "options". The driver would send the others to the server, but only libpq knows them.
	maps.DeleteFunc(cfg.RuntimeParams, func(key, value string) bool { return key != "options" || value == "" })
	cfg.RuntimeParams["application_name"], cfg.RuntimeParams["client_encoding"] = applicationName, "UTF8"
	if address := l.settings["hostaddr"]; address != "" {
		cfg.LookupFunc = func(context.Context, string) ([]string, error) { return []string{address}, nil }
	}
	return pgx.ConnectConfig(ctx, cfg)
}
