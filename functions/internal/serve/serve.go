// Package serve runs a composition function as a gRPC server.
package serve

import (
	"fmt"
	"runtime/debug"
	"time"

	"github.com/alecthomas/kong"

	function "github.com/crossplane/function-sdk-go"

	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// gcPercent is higher than the default of 100, because the heap is only a few megabytes and garbage
// collection causes most of the latency of the slowest calls.
const gcPercent = 400

type cli struct {
	Debug bool `help:"Emit debug logs in addition to info logs." short:"d"`

	Network            string `default:"tcp"   help:"Network of the gRPC server."`
	Address            string `default:":9443" help:"Address of the gRPC server."`
	MetricsAddress     string `default:":8080" env:"METRICS_ADDRESS" help:"Address to serve Prometheus metrics at. Empty: no metrics."`
	TLSServerCertsDir  string `env:"TLS_SERVER_CERTS_DIR" help:"Directory with tls.crt and tls.key of the server, and ca.crt for clients."`
	Insecure           bool   `help:"Serve without mTLS, and ignore --tls-server-certs-dir."`
	MaxRecvMessageSize int    `default:"4"     help:"Maximum size of a request in MiB."`
}

// Main serves a function until an error occurs.
func Main(description string, compose func(composite.Input) (*composite.Composition, error)) {
	debug.SetGCPercent(gcPercent)
	c := &cli{}
	k := kong.Parse(c, kong.Description(description))
	k.FatalIfErrorf(c.serve(compose))
}

func (c *cli) serve(compose func(composite.Input) (*composite.Composition, error)) error {
	log, err := function.NewLogger(c.Debug)
	if err != nil {
		return fmt.Errorf("cannot create logger: %w", err)
	}
	certs := function.MTLSCertificates(c.TLSServerCertsDir)
	if c.Insecure {
		certs = function.Insecure(true)
	}
	return function.Serve(&composite.Function{Compose: compose, Log: log, Now: time.Now},
		function.Listen(c.Network, c.Address),
		certs,
		function.MaxRecvMessageSize(c.MaxRecvMessageSize*1024*1024),
		function.WithMetricsServer(c.MetricsAddress))
}
