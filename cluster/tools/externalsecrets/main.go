// Command external-secrets is the External Secrets controller with only the provider for Vault and
// OpenBao. Package toolchain lists the files that the build leaves out.
package main

import (
	"github.com/external-secrets/external-secrets/cmd/controller"
	_ "github.com/external-secrets/external-secrets/pkg/provider/vault"
)

func main() { controller.Execute() }
