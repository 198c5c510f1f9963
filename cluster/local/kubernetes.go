package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	goruntime "runtime"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// controllers of the controller manager that are useful without nodes. Fewer controllers start
// faster.
var controllers = []string{
	"clusterrole-aggregation-controller",
	"deployment-controller",
	"garbage-collector-controller",
	"namespace-controller",
	"replicaset-controller",
	"serviceaccount-controller",
}

// Limits of concurrent requests to the API server for each core. The defaults are for larger
// machines. On two cores they delay watch events by seconds, and controllers then act on old state.
const (
	readsPerCore  = 8
	writesPerCore = 4
)

// startAPIServer starts etcd and kube-apiserver, and creates the administrator's client.
func (p *Plane) startAPIServer(ctx context.Context) error {
	etcd, peer := "http://"+process.FreeAddress(), "http://"+process.FreeAddress()
	if err := p.serve(ctx, toolchain.Etcd, etcd+"/health", nil,
		"--data-dir="+filepath.Join(p.Dir, "etcd"),
		"--listen-client-urls="+etcd, "--advertise-client-urls="+etcd,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer,
		// The data need not survive a crash of the machine.
		"--unsafe-no-fsync",
	); err != nil {
		return err
	}

	port := process.FreePort()
	dir := filepath.Join(p.Dir, "kube-apiserver")
	var err error
	if p.config, err = writeCredentials(dir, fmt.Sprintf("https://127.0.0.1:%d", port)); err != nil {
		return err
	}
	if err := writeKubeconfig(p.config, "", p.Kubeconfig); err != nil {
		return err
	}
	args := []string{
		"--etcd-servers=" + etcd,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", fmt.Sprintf("--secure-port=%d", port),
		// A loopback address is not a valid endpoint of the kubernetes Service, which nothing uses.
		"--endpoint-reconciler-type=none",
		"--service-cluster-ip-range=10.0.0.0/24",
		"--tls-cert-file=" + filepath.Join(dir, certFile), "--tls-private-key-file=" + filepath.Join(dir, keyFile),
		"--token-auth-file=" + filepath.Join(dir, tokensFile),
		"--authorization-mode=RBAC",
		// This plugin refuses pods in namespaces whose ServiceAccount does not exist yet.
		"--disable-admission-plugins=ServiceAccount",
		fmt.Sprintf("--max-requests-inflight=%d", min(readsPerCore*goruntime.GOMAXPROCS(0), 400)),
		fmt.Sprintf("--max-mutating-requests-inflight=%d", min(writesPerCore*goruntime.GOMAXPROCS(0), 200)),
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-signing-key-file=" + filepath.Join(dir, keyFile),
		"--service-account-key-file=" + filepath.Join(dir, keyFile),
	}
	// Garbage collection takes a quarter of the API server's time with the default of GOGC.
	if err := p.serve(ctx, toolchain.KubeAPIServer, p.config.Host+"/readyz", []string{"GOGC=400"},
		append(args, p.options.APIServerArgs...)...); err != nil {
		return err
	}

	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), extv1.AddToScheme(scheme)); err != nil {
		return fmt.Errorf("cannot build scheme: %w", err)
	}
	if p.client, err = client.New(p.Config(), client.Options{Scheme: scheme}); err != nil {
		return fmt.Errorf("cannot create client of the control plane: %w", err)
	}
	return nil
}

func (p *Plane) startControllerManager(ctx context.Context) error {
	port := process.FreePort()
	return p.serve(ctx, toolchain.KubeControllerManager, fmt.Sprintf("https://127.0.0.1:%d/healthz", port), nil,
		"--kubeconfig="+p.Kubeconfig,
		"--bind-address=127.0.0.1", fmt.Sprintf("--secure-port=%d", port),
		"--leader-elect=false",
		"--controllers="+strings.Join(controllers, ","),
	)
}

// Files in the folder of kube-apiserver.
const (
	certFile   = "tls.crt"
	keyFile    = "tls.key" // It also signs the tokens of ServiceAccounts.
	tokensFile = "tokens.csv"
)

// writeCredentials generates the certificate of kube-apiserver and the administrator's token, and
// writes them to a folder. It returns the administrator's client configuration.
func writeCredentials(dir, host string) (*rest.Config, error) {
	tlsCert, tlsKey, err := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, []string{"localhost"})
	if err != nil {
		return nil, fmt.Errorf("cannot generate certificate of kube-apiserver: %w", err)
	}
	token := rand.Text()
	config := &rest.Config{Host: host, BearerToken: token, TLSClientConfig: rest.TLSClientConfig{CAData: tlsCert}, QPS: -1}
	return config, process.WriteFiles(dir, map[string][]byte{
		certFile: tlsCert, keyFile: tlsKey, tokensFile: []byte(token + ",admin,admin,system:masters\n"),
	})
}
