package cli

import (
	"context"
	"io"
	"net/url"
	"strings"
	"testing"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// TestRotateContinuesAfterInterruptions runs the command while the request of an earlier run is
// unfinished, and the API server restarts.
func TestRotateContinuesAfterInterruptions(t *testing.T) {
	tenant := fixture{terdut, "Tenant", "orders", []string{"Ready True Available", "LoginsReady True Available the login waits"}, nil}.object()
	set("kubectl-earlier", "spec", "rotation", "trigger")(tenant)
	set("2026-11-01T09:00:00Z", "status", "credential", "createdTime")(tenant)
	answers := []error{nil, nil, &url.Error{Err: io.EOF}, kerrors.NewServiceUnavailable("starting")}
	kube := fake.NewClientBuilder().WithObjects(tenant).WithInterceptorFuncs(interceptor.Funcs{
		Get: func(_ context.Context, _ client.WithWatch, _ client.ObjectKey, o client.Object, _ ...client.GetOption) (err error) {
			if len(answers) > 0 {
				err, answers = answers[0], answers[1:]
			} else {
				set("kubectl-earlier", "status", "credential", "trigger")(tenant)
			}
			tenant.DeepCopyInto(o.(*unstructured.Unstructured))
			return err
		},
	}).Build()
	if code, _, errs := run(t, kube, "", "rotate", "orders", "--follow", "--timeout=1m"); code != exitOK || !strings.Contains(errs, "the login waits") {
		t.Errorf("got exit code %d:\n%s", code, errs)
	}
}

// TestRotateAgainAfterThePasswordIsStored verifies when a second run continues the first one, and
// when it requests another rotation.
func TestRotateAgainAfterThePasswordIsStored(t *testing.T) {
	const day = 24 * time.Hour
	undelivered := map[string]any{"name": "shop_orders"}
	inOverlap := map[string]any{"name": "shop_orders", "validUntil": now.Add(day).Format(time.RFC3339)}
	for name, tc := range map[string]struct {
		available, overlap string
		passwordAge        time.Duration
		previous           map[string]any
		wantNewTrigger     bool
	}{
		"JustStored":           {"False Waiting", "24h", time.Second, nil, false},
		"DeliveryFails":        {"False EndpointUnreachable", "24h", day, undelivered, false},
		"WaitsWithoutOverlap":  {"False Waiting", "0s", time.Second, nil, false},
		"RepairWithoutOverlap": {"False EndpointUnreachable", "0s", time.Second, nil, true},
		"PasswordLost":         {"False DataLost", "24h", time.Second, nil, true},
		"Finished":             {"True Available", "24h", time.Second, nil, true},

		// The Tenant has not been Ready for 23 minutes, as in all fixtures.
		"OtherLoginFailsAfterOverlap":  {"False ExcessPrivileges", "1m", 20 * time.Minute, nil, true},
		"OtherLoginFailsDuringOverlap": {"False ExcessPrivileges", "24h", 20 * time.Minute, inOverlap, true},
		"OtherLoginWaits":              {"False Waiting", "0s", 20 * time.Minute, nil, true},
		"NotReadyForLaterReason":       {"False Waiting", "24h", 2 * day, nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			tenant := fixture{terdut, "Tenant", "orders", []string{"Ready " + tc.available, "Available " + tc.available}, nil}.object()
			set(map[string]any{"trigger": "kubectl-earlier", "overlap": tc.overlap}, "spec", "rotation")(tenant)
			set(map[string]any{"trigger": "kubectl-earlier", "createdTime": now.Add(-tc.passwordAge).Format(time.RFC3339)}, "status", "credential")(tenant)
			if tc.previous != nil {
				set(tc.previous, "status", "credential", "previous")(tenant)
			}
			kube := fake.NewClientBuilder().WithObjects(tenant).Build()

			_, _, errs := run(t, kube, "", "rotate", "orders", "--timeout=10ms")
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(tenant), tenant); err != nil {
				t.Fatal(err)
			}
			trigger, _, _ := unstructured.NestedString(tenant.Object, "spec", "rotation", "trigger")
			if isNew := trigger != "kubectl-earlier"; isNew != tc.wantNewTrigger || !strings.Contains(errs, "not complete") {
				t.Errorf("got the trigger %q, want a new one: %t\n%s", trigger, tc.wantNewTrigger, errs)
			}
		})
	}
}
