//go:build thirdparty

package child_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// TestWithAlertmanager verifies that Alertmanager, with the configuration of the examples, sends
// alerts and the watchdog to the team of the webhook Secret, and to no other team.
func TestWithAlertmanager(t *testing.T) {
	w := newWorld(t)
	w.team("other")
	ours, theirs := webhook("shop"), webhook("theirs", func(o *v1alpha1.Integration) { o.Spec.ForProvider.TeamRef.Name = "other" })
	ourSwitch, theirSwitch := watchdog("ours"), watchdog("other", func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.TeamRef.Name = "other" })
	w.Create(ours, theirs, ourSwitch, theirSwitch)
	w.reconcileAll(ours, theirs, ourSwitch, theirSwitch)
	heartbeats := func(o *v1alpha1.DeadmanSwitch) int {
		for _, s := range w.State().Switches {
			if s.ID == o.Status.AtProvider.SwitchID {
				return s.Heartbeats
			}
		}
		return -1
	}

	alertmanager, address := startAlertmanager(t, w.secret(ours).Data["url"])
	fire := func(labels string, arrived func() bool) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), process.StartTimeout)
		defer cancel()
		// Alertmanager does not wait for group_wait if an alert is older than that.
		body := fmt.Sprintf(`[{"labels": %s, "startsAt": "2020-01-01T00:00:00Z"}]`, labels)
		if err := alertmanager.Wait(ctx, func(context.Context) error {
			if arrived() {
				return nil
			}
			rsp, err := http.Post("http://"+address+"/api/v2/alerts", "application/json", strings.NewReader(body))
			if err != nil {
				return err
			}
			return errors.Join(fmt.Errorf("the alert %s has not arrived", labels), rsp.Body.Close())
		}); err != nil {
			t.Fatal(err)
		}
	}
	fire(`{"alertname": "CheckoutDown", "namespace": "shop", "cluster": "prod"}`, func() bool { return w.alerts(ours) > 0 })
	if heartbeats(ourSwitch) != 0 {
		t.Error("another alert counts as the watchdog")
	}
	fire(`{"alertname": "Watchdog", "cluster": "prod"}`, func() bool { return heartbeats(ourSwitch) > 0 })
	if w.alerts(theirs) != 0 || heartbeats(theirSwitch) != 0 {
		t.Error("another team has received an alert")
	}
}

// startAlertmanager starts Alertmanager with the URL in a file, as in a mounted Secret.
func startAlertmanager(t *testing.T, url []byte) (p *process.Process, address string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	program := installAlertmanager(t, dir)
	version, err := exec.CommandContext(t.Context(), program, "--version").CombinedOutput()
	must(err)
	source := "url_file: " + filepath.Join(dir, "url")
	if strings.Contains(string(version), "version 0.25.") {
		t.Log("Alertmanager 0.25 has no url_file: the URL is in the configuration, as with the Prometheus Operator.")
		source = "url: " + string(url)
	}
	config, err := os.ReadFile("../../../../examples/alertmanager/alertmanager.yml")
	must(err)
	config = regexp.MustCompile(`url_file: \S+/shop-webhook/url`).ReplaceAllLiteral(config, []byte(source))
	must(os.WriteFile(filepath.Join(dir, "alertmanager.yml"), config, 0o600))
	must(os.WriteFile(filepath.Join(dir, "url"), url, 0o600))
	address = process.FreeAddress()
	p, err = process.Start(process.Spec{
		Name: "alertmanager", Path: program, Dir: dir, LogFile: filepath.Join(dir, "log"),
		Args: []string{"--config.file=alertmanager.yml", "--storage.path=data", "--cluster.listen-address=", "--web.listen-address=" + address},
	})
	must(err)
	t.Cleanup(p.Stop)
	return p, address
}

// installAlertmanager returns the program in PATH, or else unpacks the package of Debian or Ubuntu.
func installAlertmanager(t *testing.T, dir string) string {
	t.Helper()
	if path, err := exec.LookPath("alertmanager"); err == nil {
		return path
	}
	// The program has the absolute path of its templates. A relative one of the same length lets it
	// run without an installation.
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", `
		apt-get download prometheus-alertmanager || { apt-get update && apt-get download prometheus-alertmanager; }
		dpkg-deb -x *.deb .
		LC_ALL=C sed -i 's,/usr/share/prometheus/,usr//share/prometheus/,g' usr/bin/prometheus-alertmanager`)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("cannot download Alertmanager; put alertmanager into PATH: %v\n%s", err, out)
	}
	return filepath.Join(dir, "usr", "bin", "prometheus-alertmanager")
}
