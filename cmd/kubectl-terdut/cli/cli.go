// Package cli has the commands of the kubectl plugin kubectl-terdut. They use the kubeconfig, and so
// the permissions, of the user who runs them.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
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

// An exit is the error of a command that has printed its result, and only needs to set the exit code.
type exit int

func (e exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// An Environment has everything that commands use besides their arguments. Tests replace some fields.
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

// Run runs a command and returns its exit code.
func Run(ctx context.Context, e Environment, args []string) int {
	rules, overrides := clientcmd.NewDefaultClientConfigLoadingRules(), &clientcmd.ConfigOverrides{}
	c := &command{Environment: e, config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)}
	root := &cobra.Command{
		Use:   "kubectl-terdut",
		Short: "Explain and manage databases, Secrets and on-call servers of provider-terdut",
		Long: "Explain and manage databases, Secrets and on-call servers of provider-terdut.\n\n" +
			"The flags with which kubectl connects to a cluster also work here.\n\n" + exitCodes,
		Example: `  kubectl terdut import --help                     # manage an existing database as a Tenant
  kubectl terdut status -n shop orders             # look at the Tenant orders
  kubectl terdut psql -n shop orders               # log in
  kubectl terdut psql --help                       # give a colleague access until tomorrow
  kubectl terdut copy -n shop orders staging       # copy it into an empty Tenant
  kubectl terdut rotate -n shop orders --leaked    # react to a leak`,
		Version:       version.Version,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl terdut"},
		SilenceErrors: true,
		SilenceUsage:  true,
		// Cobra's scripts complete "kubectl-terdut", not "kubectl terdut". See docs/kubectl.md.
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	addKubeconfigFlags(root.PersistentFlags(), rules, overrides)
	root.AddCommand(c.explain(), c.setup(), c.doctor(), c.adopt(), c.importDatabase(), c.retained(), c.purge(), c.contract(), c.preview())
	root.AddCommand(c.status(), c.psql(), c.rotate(), c.copy())
	root.SetArgs(args)
	root.SetIn(e.In)
	root.SetOut(e.Out)
	root.SetErr(e.ErrOut)
	err := root.ExecuteContext(ctx)
	if code, ok := errors.AsType[exit](err); ok {
		return int(code)
	}
	if err != nil {
		_, _ = fmt.Fprintln(e.ErrOut, "error:", controlCharacters.ReplaceAllString(err.Error(), "?"))
		return exitError
	}
	return exitOK
}

// addKubeconfigFlags adds kubectl's flags for the connection. The help shows only the common ones.
func addKubeconfigFlags(set *pflag.FlagSet, rules *clientcmd.ClientConfigLoadingRules, overrides *clientcmd.ConfigOverrides) {
	set.StringVar(&rules.ExplicitPath, clientcmd.RecommendedConfigPathFlag, "", "Path to the kubeconfig file")
	flags := clientcmd.RecommendedConfigOverrideFlags("")
	flags.AuthOverrideFlags.Username, flags.AuthOverrideFlags.Password = clientcmd.FlagInfo{}, clientcmd.FlagInfo{} // Kubernetes has no passwords.
	clientcmd.BindOverrideFlags(overrides, set, flags)
	common := []string{clientcmd.RecommendedConfigPathFlag, clientcmd.FlagContext, clientcmd.FlagNamespace}
	set.VisitAll(func(f *pflag.Flag) { f.Hidden = !slices.Contains(common, f.Name) })
}

// A command has the flags and clients that all subcommands share.
type command struct {
	Environment

	// config is the kubeconfig with the values of the flags.
	config clientcmd.ClientConfig
	// connect sets these three fields.
	rest      *rest.Config
	kube      client.Client
	namespace string // Commands that read all namespaces reset it to "".
	// output is the value of --output: "json", or empty for text.
	output string
}

// defaultProviderNamespace is the namespace of Crossplane in the install manifests.
const defaultProviderNamespace = "crossplane-system"

// connected returns a RunE function that connects to the cluster and then calls run.
func (c *command) connected(run func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if c.output != "" && c.output != "json" {
			return fmt.Errorf("unknown output format %q: use json, or leave the flag out", c.output)
		}
		if err := c.connect(); err != nil {
			return err
		}
		return run(cmd.Context(), args)
	}
}

func (c *command) connect() (err error) {
	if c.namespace, _, err = c.config.Namespace(); err == nil {
		c.rest, err = c.config.ClientConfig()
	}
	if err != nil {
		return fmt.Errorf("cannot read the kubeconfig: %w", err)
	}
	if c.kube, err = c.Client(c.rest); err != nil {
		return fmt.Errorf("cannot connect to the cluster: %w", err)
	}
	return nil
}

var errTimeout = errors.New("timed out")

// waitFor polls an object until done returns true or an error, and returns its last state. After the
// timeout, the error is errTimeout.
func (c *command) waitFor(ctx context.Context, gvk schema.GroupVersionKind, namespace, name string, timeout time.Duration,
	done func(*objects.Object) (bool, error)) (*objects.Object, error) {
	for deadline := time.Now().Add(timeout); ; time.Sleep(time.Second) {
		o, err := objects.Get(ctx, c.kube, gvk, namespace, name) // This fails after an interrupt.
		if err != nil {
			return nil, err
		}
		if ok, err := done(o); ok || err != nil {
			return o, err
		}
		if time.Now().After(deadline) {
			return o, errTimeout
		}
	}
}

// complete returns a function that completes up to n arguments with the objects of the namespace:
// as NAME if there is one kind, otherwise as KIND/NAME.
func (c *command) complete(n int, kinds ...objects.Kind) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
		if len(args) >= n || c.connect() != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		for _, k := range kinds {
			found, _ := objects.List(cmd.Context(), c.kube, k.GroupVersionKind, client.InNamespace(c.namespace)) // Shells cannot show errors.
			for _, o := range found {
				if len(kinds) == 1 {
					names = append(names, o.GetName())
				} else {
					names = append(names, o.Resource()+"/"+o.GetName())
				}
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}
