// Package cli has the commands of the kubectl plugin kubectl-terdut. They use the kubeconfig, and so
// the rights, of the user who runs them.
package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/internal/version"
)

// Exit codes of all commands.
const (
	exitOK      = 0
	exitProblem = 1 // The command found a problem.
	exitError   = 2 // The command could not finish, or its arguments are invalid.
)

const exitCodes = `Exit codes:
  0  no problem
  1  the command found a problem and printed it
  2  the command failed, or its arguments are invalid`

// An exit is the exit code of a command that has printed its result.
type exit int

// Error implements error.
func (e exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// An Environment has everything that commands use besides their arguments. Tests replace parts of
// it.
type Environment struct {
	In          io.Reader
	Out, ErrOut io.Writer

	Now func() time.Time
	// Client returns a client for a cluster.
	Client func(*rest.Config) (client.Client, error)
}

// Defaults returns the environment of the process.
func Defaults() Environment {
	return Environment{
		In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr,
		Now: time.Now,
		Client: func(cfg *rest.Config) (client.Client, error) {
			// The limits of kubectl. Those of client-go are too low to read a tree of objects.
			cfg.QPS, cfg.Burst = 50, 300
			return client.New(cfg, client.Options{})
		},
	}
}

// A command has what the commands share.
type command struct {
	Environment

	// config is the kubeconfig with the values of the flags.
	config clientcmd.ClientConfig
	// incomplete is true if the command could not do or check everything, and has printed why.
	incomplete bool
}

// formatJSON is the value of --output for scripts.
const formatJSON = "json"

// printJSON prints a result for scripts.
func (c *command) printJSON(result any) error {
	e := json.NewEncoder(c.Out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(result)
}

// connect returns a client for the cluster and the namespace that the flags select.
func (c *command) connect() (client.Client, string, error) {
	namespace, _, err := c.config.Namespace()
	if err != nil {
		return nil, "", fmt.Errorf("cannot read the kubeconfig: %w", err)
	}
	cfg, err := c.config.ClientConfig()
	if err != nil {
		return nil, "", fmt.Errorf("cannot read the kubeconfig: %w", err)
	}
	kube, err := c.Client(cfg)
	if err != nil {
		return nil, "", fmt.Errorf("cannot connect to the cluster: %w", err)
	}
	return kube, namespace, nil
}

// Run runs a command and returns its exit code.
func Run(ctx context.Context, e Environment, args []string) int {
	rules, overrides := clientcmd.NewDefaultClientConfigLoadingRules(), &clientcmd.ConfigOverrides{}
	c := &command{Environment: e, config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)}
	root := &cobra.Command{
		Use:   "kubectl-terdut",
		Short: "Explain and manage databases, Secrets and on-call servers of provider-terdut",
		Long: "Explain and manage databases, Secrets and on-call servers of provider-terdut.\n\n" +
			"The flags with which kubectl connects to a cluster also work here.\n\n" + exitCodes,
		Version:       version.Version,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl terdut"},
		SilenceErrors: true,
		SilenceUsage:  true,
		// The scripts of this command would complete kubectl-terdut. docs/kubectl.md has one for
		// kubectl.
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.PersistentFlags().StringVar(&rules.ExplicitPath, clientcmd.RecommendedConfigPathFlag, "", "Path to the kubeconfig file")
	flags := clientcmd.RecommendedConfigOverrideFlags("")
	flags.AuthOverrideFlags.Username, flags.AuthOverrideFlags.Password = clientcmd.FlagInfo{}, clientcmd.FlagInfo{} // Kubernetes has no passwords.
	clientcmd.BindOverrideFlags(overrides, root.PersistentFlags(), flags)
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		f.Hidden = !slices.Contains([]string{clientcmd.RecommendedConfigPathFlag, clientcmd.FlagContext, clientcmd.FlagNamespace}, f.Name)
	})
	root.AddCommand(c.explain(), c.setup(), c.doctor(), c.adopt(), c.retained(), c.purge(), c.contract(), c.preview())
	root.SetArgs(args)
	root.SetIn(e.In)
	root.SetOut(e.Out)
	root.SetErr(e.ErrOut)
	err := root.ExecuteContext(ctx)
	if code, ok := errors.AsType[exit](err); ok {
		return int(code)
	}
	if err != nil {
		_, _ = fmt.Fprintln(e.ErrOut, "error:", err)
		return exitError
	}
	return exitOK
}
