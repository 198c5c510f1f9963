package cli

import (
	"errors"
	"time"

	"github.com/spf13/cobra"
)

func (c *command) contract() *cobra.Command {
	contract := &cobra.Command{Use: "contract", Short: "Work with SecretContracts"}
	files, at := []string{}, ""
	check := &cobra.Command{
		Use:   "check -f FILE",
		Short: "Check a SecretContract against a Secret, without a cluster",
		Long: "Check SecretContracts against Secrets in YAML files, for example in a pipeline. The command needs no cluster,\n" +
			"and never prints a value of a Secret.\n\nExit codes: 0 valid, 1 violated, 2 the contract or the input is invalid.",
		Example: "  kubectl terdut contract check -f contract.yaml -f secret.yaml",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			now := c.Now()
			if at != "" {
				t, err := time.Parse(time.RFC3339, at)
				if err != nil {
					return errors.New("--at is not a time in RFC 3339 format")
				}
				now = t
			}
			return c.checkContracts(files, now)
		},
	}
	check.Flags().StringArrayVarP(&files, "filename", "f", nil, "YAML file with SecretContracts and Secrets, or - for standard input. Can be repeated.")
	check.Flags().StringVar(&at, "at", "", "Time in RFC 3339 format for the checks of certificates and age. Default: now.")
	_ = check.MarkFlagRequired("filename") // The flag exists.
	contract.AddCommand(check)
	return contract
}
