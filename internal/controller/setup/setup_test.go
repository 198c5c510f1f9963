package setup

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/controller"
	"github.com/crossplane/crossplane-runtime/v2/pkg/gate"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/go-logr/logr/funcr"
	dto "github.com/prometheus/client_model/go"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// opener is a gate that opens when the test calls open.
type opener struct{ open func() }

func (g *opener) Register(f func(), _ ...schema.GroupVersionKind)  { g.open = f }
func (g *opener) Set(schema.GroupVersionKind, bool) (changed bool) { return false }

// TestGated verifies that a controller starts when its kinds are served, and that a failed start
// ends the provider.
func TestGated(t *testing.T) {
	calls := 0
	start := func() error { calls++; return errBoom }

	if err := Gated(Options{}, "BaoSecret", start, v1alpha1.BaoSecretGroupVersionKind); !errors.Is(err, errBoom) || calls != 1 {
		t.Errorf("without a gate: want one call and errBoom, got %d and %v", calls, err)
	}

	g := &opener{}
	if err := Gated(Options{Options: controller.Options{Gate: g, Logger: logging.NewNopLogger()}}, "BaoSecret", start,
		v1alpha1.BaoSecretGroupVersionKind); err != nil || calls != 1 {
		t.Errorf("with a closed gate: want no call, got %d and %v", calls-1, err)
	}
	defer func() {
		if recover() == nil {
			t.Error("want a panic when the controller cannot start")
		}
		if calls != 2 {
			t.Error("the controller did not start when the gate opened")
		}
	}()
	g.open()
}

// TestMissingKind verifies that a missing kind is reported in the log and in a metric until it is
// served.
func TestMissingKind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		served, absent := schema.GroupVersionKind{Group: "example.org", Kind: "Served"}, schema.GroupVersionKind{Group: "example.org", Kind: "Absent"}
		lines, started := []string{}, false
		log := logging.NewLogrLogger(funcr.New(func(_, args string) { lines = append(lines, args) }, funcr.Options{}))
		g := &gate.Gate[schema.GroupVersionKind]{}
		if err := Gated(Options{Options: controller.Options{Gate: g, Logger: log}}, "Example", func() error { started = true; return nil }, served,
			absent); err != nil {
			t.Fatal(err)
		}
		g.Set(served, true)
		time.Sleep(2 * missingLogDelay)
		synctest.Wait()
		if len(lines) != 1 || !strings.Contains(lines[0], "Absent.example.org") || started {
			t.Errorf("want one line about the missing kind and no start, got %q and started %t", lines, started)
		}
		is := func(kind string, want float64) {
			t.Helper()
			m := &dto.Metric{}
			if err := missing.WithLabelValues(kind).Write(m); err != nil || m.GetGauge().GetValue() != want {
				t.Errorf("terdut_kind_missing of %s: want %v, got %v and error %v", kind, want, m.GetGauge().GetValue(), err)
			}
		}
		is("Served.example.org", 0)
		is("Absent.example.org", 1)
		g.Set(absent, true)
		synctest.Wait()
		is("Absent.example.org", 0)
		if !started {
			t.Error("the controller must start when all its kinds are served")
		}
	})
}
