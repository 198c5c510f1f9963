package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// metrics returns the metrics of a package's process.
func metrics(t *testing.T, pkg string) string {
	t.Helper()
	page := ""
	eventually(t, "metrics of "+pkg, func(ctx context.Context) (err error) {
		page, err = metricsNow(ctx, pkg)
		return err
	})
	return page
}

func metricsNow(ctx context.Context, pkg string) (string, error) {
	for _, i := range p.Runtime.Instances() {
		if i.Package != pkg {
			continue
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+i.MetricsAddress+"/metrics", nil)
		if err != nil {
			return "", err
		}
		rsp, err := http.DefaultClient.Do(req)
		if err != nil {
			return "", err
		}
		defer rsp.Body.Close()
		b, err := io.ReadAll(rsp.Body)
		return string(b), err
	}
	return "", errors.New("it is not running")
}

// managedKinds are the kinds that the provider polls.
var managedKinds = []schema.GroupVersionKind{
	postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind, secretsv1alpha1.SecretCheckGroupVersionKind,
	oncallv1alpha1.BootstrapGroupVersionKind, oncallv1alpha1.TeamGroupVersionKind,
}

// reconcile requests n reconciles, one after the other, of each managed resource in the namespaces,
// and waits until the provider has handled them. Paused objects are left out, because the provider
// does not handle them.
func reconcile(t *testing.T, n int, namespaces ...string) {
	t.Helper()
	for range n {
		token := rand.Text()
		for _, o := range managedIn(t, namespaces) {
			patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, meta.AnnotationKeyReconcileRequestedAt, token)
			if err := p.Client.Patch(t.Context(), o, client.RawPatch(types.MergePatchType, []byte(patch))); client.IgnoreNotFound(err) != nil {
				t.Fatalf("cannot request a reconcile of %s %s: %v", o.GetKind(), o.GetName(), err)
			}
			eventually(t, fmt.Sprintf("reconcile of %s %s", o.GetKind(), o.GetName()), func(ctx context.Context) error {
				if err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
					return client.IgnoreNotFound(err)
				}
				if handled, _, _ := unstructured.NestedString(o.Object, "status", "lastHandledReconcileAt"); handled != token {
					return errors.New("the provider has not handled the request")
				}
				return nil
			})
		}
	}
}

// managedIn lists the managed resources in the namespaces that are not paused.
func managedIn(t *testing.T, namespaces []string) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for _, ns := range namespaces {
		for _, gvk := range managedKinds {
			l := &unstructured.UnstructuredList{}
			l.SetGroupVersionKind(gvk)
			if err := p.Client.List(t.Context(), l, client.InNamespace(ns)); err != nil {
				t.Fatalf("cannot list %s: %v", gvk.Kind, err)
			}
			for i := range l.Items {
				policies, found, _ := unstructured.NestedSlice(l.Items[i].Object, "spec", "managementPolicies")
				if !meta.IsPaused(&l.Items[i]) && (!found || len(policies) > 0) {
					out = append(out, &l.Items[i])
				}
			}
		}
	}
	return out
}

// waitForPolls waits until the provider has polled an object n times, without writing to it. It
// counts the object's reconciles in the provider's log.
func waitForPolls(t *testing.T, n int, objects ...client.Object) {
	t.Helper()
	log := filepath.Join(p.Logs, product.Provider+".log")
	for _, o := range objects {
		request := fmt.Appendf(nil, `"request": {"name":%q,"namespace":%q}`, o.GetName(), o.GetNamespace())
		count := func() int {
			b, err := os.ReadFile(log)
			if err != nil {
				t.Fatalf("cannot read the provider's log: %v", err)
			}
			reconciles := 0
			for line := range bytes.Lines(b) {
				if bytes.Contains(line, []byte("\tReconciling\t")) && bytes.Contains(line, request) {
					reconciles++
				}
			}
			return reconciles
		}
		until := count() + n
		eventually(t, fmt.Sprintf("%d polls of %s", n, o.GetName()), func(context.Context) error {
			if now := count(); now < until {
				return fmt.Errorf("%d are missing", until-now)
			}
			return nil
		})
	}
}

// A serverLog is the log of the PostgreSQL server from a position.
type serverLog int64

// serverLogFrom returns the log from now on.
func serverLogFrom(t *testing.T) serverLog {
	t.Helper()
	fi, err := os.Stat(p.Postgres.LogFile)
	if err != nil {
		t.Fatalf("cannot read the server log: %v", err)
	}
	return serverLog(fi.Size())
}

func (l serverLog) text(t *testing.T) string {
	t.Helper()
	b, err := os.ReadFile(p.Postgres.LogFile)
	if err != nil {
		t.Fatalf("cannot read the server's log: %v", err)
	}
	return string(b[min(int(l), len(b)):])
}

var write = regexp.MustCompile(`LOG:  (?:statement|execute [^:]*): *(?i:(CREATE|ALTER|DROP|GRANT|REVOKE|INSERT|UPDATE|DELETE|COMMENT)\b.*)`)

// writes are the statements since then that change something, except the heartbeats of the cluster.
func (l serverLog) writes(t *testing.T) []string {
	t.Helper()
	return slices.DeleteFunc(write.FindAllString(l.text(t), -1), func(s string) bool { return strings.Contains(s, "terdut_registry.heartbeat") })
}
