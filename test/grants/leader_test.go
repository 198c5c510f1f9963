package grants

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// standby starts a second provider like the first one. It returns the process and the address of
// its metrics.
func standby(t *testing.T, pid int) (*process.Process, string) {
	t.Helper()
	words := func(file string) []string {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
		if err != nil {
			t.Fatalf("cannot read /proc, which only Linux has: %v", err)
		}
		return strings.Split(strings.TrimSuffix(string(b), "\x00"), "\x00")
	}
	env, at := append(words("environ"), "POD_NAME=standby"), map[string]string{}
	for _, name := range []string{"METRICS_ADDRESS", "HEALTH_ADDRESS"} {
		at[name] = process.FreeAddress()
		env = append(env, name+"="+at[name]) // The last one of duplicate entries counts.
	}
	cmd := words("cmdline")
	s, err := process.Start(process.Spec{
		Name: "second provider", Path: cmd[0], Args: cmd[1:], Env: env, Dir: p.Dir, LogFile: filepath.Join(p.Logs, "provider-standby.log"),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Kill)
	// A rolling update waits for this before it stops the leader.
	p.Eventually(t, "the standby to be ready", func(ctx context.Context) error {
		code, _, err := get(ctx, http.DefaultClient, "http://"+at["HEALTH_ADDRESS"]+"/readyz", "")
		if err == nil && code != http.StatusOK {
			return fmt.Errorf("status %d", code)
		}
		return err
	})
	return s, at["METRICS_ADDRESS"]
}

// TestLeader verifies that a second provider takes over if the leader hangs or is killed, and that
// metrics show the leader.
func TestLeader(t *testing.T) {
	ns := p.NewNamespace(t)
	reader, c := scraper(t, ns), trusting(t)
	of := fmt.Sprintf(`secret_contract_ready{contract="orders",namespace=%q}`, ns)
	// is waits until a provider is the leader or the standby. Only the leader exports metrics for
	// contracts.
	is := func(address, want string) {
		t.Helper()
		p.Eventually(t, "provider at "+address+" to be "+want, func(ctx context.Context) error {
			code, page, err := get(ctx, c, "https://"+address+"/metrics", reader)
			if err != nil {
				return err
			}
			got := fmt.Sprintf("status %d", code)
			const status = `leader_election_master_status{name="provider-terdut.terdut.ryuvia.com"} `
			switch exports := strings.Contains(page, of); {
			case code != http.StatusOK:
			case strings.Contains(page, status+"1") && exports:
				got = "leader"
			case strings.Contains(page, status+"0") && !exports:
				got = "standby"
			default:
				got = fmt.Sprintf("neither, with metrics for the contract: %t", exports)
			}
			if got != want {
				return fmt.Errorf("it is %s", got)
			}
			return nil
		})
	}

	s := secret(t, ns, map[string]string{"password": "x"})
	change := func(password, want string) {
		t.Helper()
		if password != "" {
			s.StringData = map[string]string{"password": password}
			if err := p.Client.Update(t.Context(), s); err != nil {
				t.Fatal(err)
			}
		}
		verdict(t, ns, want)
	}
	const short, long, tooShort, satisfied = "y", "long enough", "False TooShort", "True RulesSatisfied"
	uid := contract(t, ns, "requiredKeys: [{name: password, minLength: 3}]")
	grant(t, ns, "orders", uid, "required", "nonEmpty", "minLength")
	change("", tooShort)

	first := provider(t)
	second, address := standby(t, first.PID)
	is(first.MetricsAddress, "leader")
	is(address, "standby")

	// The leader hangs and cannot renew its lease.
	if err := syscall.Kill(first.PID, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	wake := func() { _ = syscall.Kill(first.PID, syscall.SIGCONT) }
	t.Cleanup(wake)
	change(long, satisfied)
	is(address, "leader")
	// It continues, notices that it is not the leader any more, and exits. The package runtime
	// restarts it.
	wake()
	p.Eventually(t, "the old leader to exit", func(context.Context) error {
		if now := provider(t); now.PID == first.PID {
			return fmt.Errorf("it is still running")
		}
		return nil
	})
	is(first.MetricsAddress, "standby")
	change(short, tooShort)

	// The leader is killed, and the Secret changes while there is no leader.
	second.Kill()
	change(long, satisfied)
	is(first.MetricsAddress, "leader")
	change(short, tooShort)
}
