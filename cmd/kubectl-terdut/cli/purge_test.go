package cli

import (
	"bytes"
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// leftKey returns a cluster in which only a key for an on-call server is retained, and the server
// exists again.
func leftKey() client.Client {
	system := fixture{"v1", "Namespace", "kube-system", nil, []func(*unstructured.Unstructured){set("", "metadata", "namespace"),
		set("this-cluster", "metadata", "uid")}}
	key := fixture{"v1", "Secret", "terdut-retained-1a2b", nil, []func(*unstructured.Unstructured){
		set("crossplane-system", "metadata", "namespace"), set("provider-terdut", "metadata", "labels", "app.kubernetes.io/managed-by"),
		set("oncall", "metadata", "annotations", "terdut.ryuvia.com/owner-namespace"), set("terdut", "metadata", "annotations", "terdut.ryuvia.com/owner-name"),
	}}
	server := fixture{terdut, "TerdutServer", "terdut", nil, []func(*unstructured.Unstructured){set("oncall", "metadata", "namespace")}}
	return clusterOf([]fixture{system, key, server})
}

// TestIncomplete verifies that scripts notice a missing login: the list can be incomplete, and the
// owner can have left more behind. test/integration/cli has the tests with servers.
func TestIncomplete(t *testing.T) {
	t.Setenv("PGUSER", "")
	t.Setenv("BAO_TOKEN", "")
	kube := leftKey()
	for _, tc := range []struct {
		args []string
		want string
	}{
		{[]string{"retained", "-o", "json"}, `"name": "terdut-retained-1a2b"`},
		{[]string{"purge", "oncall/terdut", "--confirm=oncall/terdut"}, `Deleted key "terdut-retained-1a2b".`},
		{[]string{"retained"}, ""},
	} {
		code, out, errs := run(t, kube, "", tc.args...)
		if code != exitProblem || !strings.Contains(out, tc.want) || strings.Contains(out, "Nothing") || !strings.Contains(errs, "Databases are not checked") {
			t.Errorf("%v: exit code %d, want %q:\n%s%s", tc.args, code, tc.want, out, errs)
		}
	}
}

// TestPurgeInterrupted verifies that the command warns about an object that may need the data, and
// that Ctrl-C ends it while it waits for the confirmation.
func TestPurgeInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	in, input := io.Pipe()
	defer input.Close()
	kube, out := leftKey(), &prompt{interrupt: interrupt}
	e := Environment{
		In: in, Out: out, ErrOut: out, Now: time.Now,
		Client: func(*rest.Config) (client.Client, error) { return kube, nil },
	}
	code := Run(ctx, e, []string{"purge", "oncall/terdut", "--server=https://127.0.0.1:1"})
	if code != exitError || !strings.Contains(out.String(), "TerdutServer oncall/terdut exists again") || !strings.Contains(out.String(), "nothing was deleted") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

// A prompt interrupts the command when it asks for a confirmation.
type prompt struct {
	bytes.Buffer

	interrupt func()
}

func (p *prompt) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("to confirm: ")) {
		p.interrupt()
	}
	return p.Buffer.Write(b)
}
