package toolchain

import "time"

// Names of the tools.
const (
	Etcd                  = "etcd"
	KubeAPIServer         = "kube-apiserver"
	KubeControllerManager = "kube-controller-manager"
	Kubectl               = "kubectl"
	Crossplane            = "crossplane"
	KVServer              = "kv-server"
	ExternalSecrets       = "external-secrets"
	CrossplaneCLI         = "crossplane-cli"
)

// Plane lists the tools of a control plane.
var Plane = []string{Etcd, KubeAPIServer, KubeControllerManager, Crossplane, KVServer, ExternalSecrets}

// A tool is a program of another project. Its sources are tried in this order: installed, conda, and a
// build from module.
type tool struct {
	// installed lists the programs that serve as this tool if the machine has one of them.
	installed []program
	// conda is the package of conda-forge, as NAME=VERSION. It provides the last program in installed.
	conda string
	// module is the folder below cluster/tools with the go.mod from which the tool is built.
	module string
	// pkg is the main package, as an argument of go build in that module.
	pkg string
	// output is the name that go build gives to the executable. The default is the name of the tool.
	output string
	// omit has the source files that the build leaves out.
	omit *omission
	// cost is the build time on two cores with an empty cache, after the product and the previous tools in Plane.
	cost time.Duration
}

// Versions of conda-forge's packages. cluster/node/run has the same version of Kubernetes.
const (
	condaKubernetes = "1.34"
	condaVault      = "2.0"
)

var tools = map[string]tool{
	// conda-forge has only etcd 3.4, with which some watches of the API server fail.
	Etcd: {
		installed: []program{{name: "etcd", args: "--version", oldest: version{3, 5}}},
		module:    "kubernetes", pkg: "go.etcd.io/etcd/server/v3", output: "server", cost: 30 * time.Second,
	},
	KubeAPIServer: {
		installed: []program{{name: "kube-apiserver", args: "--version", oldest: version{1, 30}}},
		conda:     "kubernetes-server=" + condaKubernetes,
		module:    "kubernetes", pkg: "k8s.io/kubernetes/cmd/kube-apiserver", cost: 3 * time.Minute,
	},
	KubeControllerManager: {
		installed: []program{{name: "kube-controller-manager", args: "--version", oldest: version{1, 30}}},
		conda:     "kubernetes-server=" + condaKubernetes,
		module:    "kubernetes", pkg: "k8s.io/kubernetes/cmd/kube-controller-manager", cost: time.Minute,
	},
	// The documentation uses "kubectl wait --for=create", which is new in 1.31.
	Kubectl: {
		installed: []program{{name: "kubectl", args: "version --client", oldest: version{1, 31}}},
		conda:     "kubernetes-client=" + condaKubernetes,
		module:    "kubernetes", pkg: "k8s.io/kubernetes/cmd/kubectl", cost: 40 * time.Second,
	},
	// The Crossplane CLI is also named crossplane. It is not mistaken for this tool, because it prints
	// no version for --version.
	Crossplane: {
		installed: []program{{name: "crossplane", args: "--version", oldest: version{2, 4}}},
		module:    "kubernetes", pkg: CrossplaneModule + "/cmd/crossplane", cost: 90 * time.Second,
	},
	KVServer: {
		installed: []program{{name: "bao", args: "version", oldest: version{2, 0}}, {name: "vault", args: "version", oldest: version{1, 14}}},
		conda:     "vault=" + condaVault,
		module:    "openbao", pkg: ".", output: "openbao", cost: 2 * time.Minute,
	},
	// External Secrets has no flag that prints its version, so any installed version is accepted.
	ExternalSecrets: {
		installed: []program{{name: "external-secrets", args: "--help"}},
		module:    "externalsecrets", pkg: ".", output: "externalsecrets", cost: time.Minute,
		omit: &omission{module: ExternalSecretsModule, files: []string{
			// These import the SDKs of all clouds, which take minutes to build.
			"pkg/generator/register/register.go", "pkg/provider/register/register.go",
			// The webhook needs older Kubernetes libraries than the other tools, which would be compiled too.
			"cmd/controller/webhook.go", "apis/externalsecrets/v1/externalsecret_webhook.go", "apis/externalsecrets/v1/secretstore_webhook.go",
		}},
	},
	CrossplaneCLI: {module: "crossplane-cli", pkg: "github.com/crossplane/cli/v2/cmd/crossplane", output: "crossplane", cost: 90 * time.Second},
}

// Names of the modules for ModuleDir.
const (
	CrossplaneModule      = "github.com/crossplane/crossplane/v2"
	ExternalSecretsModule = "github.com/external-secrets/external-secrets"
	// Tests need only the CustomResourceDefinitions of these modules.
	CloudNativePGModule = "github.com/cloudnative-pg/cloudnative-pg"
	GatewayAPIModule    = "sigs.k8s.io/gateway-api"
	ZalandoModule       = "github.com/zalando/postgres-operator"
)

// moduleOf names the tool module that requires a Go module.
var moduleOf = map[string]string{
	CrossplaneModule:      "kubernetes",
	ExternalSecretsModule: "externalsecrets",
	CloudNativePGModule:   "neighbours",
	GatewayAPIModule:      "neighbours",
	ZalandoModule:         "neighbours",
}

// linkFlags set the versions that kube-apiserver reports and that Crossplane compares with the
// requirements of packages. They also disable the default metrics address of controller-runtime:
// Crossplane's RBAC manager has no flag for it, and several control planes would use the same port.
const linkFlags = "-s -w" +
	" -X k8s.io/component-base/version.gitVersion=v1.37.2" +
	" -X k8s.io/component-base/version.gitMajor=1" +
	" -X k8s.io/component-base/version.gitMinor=37" +
	" -X k8s.io/component-base/version.gitTreeState=clean" +
	" -X github.com/crossplane/crossplane-runtime/v2/pkg/version.version=v2.4.2" +
	" -X sigs.k8s.io/controller-runtime/pkg/metrics/server.DefaultBindAddress=0"
