// Package process starts and stops the child processes of the local control plane.
//
// Every child writes to its own log file and leads its own process group. Linux kills it when
// the process that started it dies, so a crashed test leaves nothing running.
package process

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"time"
)

// StartTimeout limits the wait for a component to become ready. It is long, because a slow, busy
// machine needs minutes. A process that crashes is reported at once, see Wait.
const StartTimeout = 15 * time.Minute

// stopGrace is the time between SIGTERM and SIGKILL.
const stopGrace = 5 * time.Second

// A Spec describes a process.
type Spec struct {
	// Name of the process in messages, for example "etcd".
	Name string
	// Path of the executable.
	Path string
	Args []string
	// Env is the whole environment. The default is the environment of this process.
	Env []string
	Dir string
	// LogFile receives standard output and standard error. Its folder is created if necessary.
	LogFile string
	// Credential is the user that runs the process. The default is the current user.
	Credential *syscall.Credential
}

// A Process is a running child.
type Process struct {
	Spec Spec

	cmd  *exec.Cmd
	done chan struct{} // Closed after err is set.
	err  error
}

// Start starts a process.
func Start(s Spec) (*Process, error) {
	if err := os.MkdirAll(filepath.Dir(s.LogFile), 0o755); err != nil {
		return nil, fmt.Errorf("cannot create log folder of %s: %w", s.Name, err)
	}
	log, err := os.OpenFile(s.LogFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cannot open log of %s: %w", s.Name, err)
	}
	defer log.Close() // The child has its own descriptor.

	cmd := exec.Command(s.Path, s.Args...) //nolint:noctx // A child outlives the context of its start; Stop ends it.
	cmd.Env, cmd.Dir, cmd.Stdout, cmd.Stderr = s.Env, s.Dir, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Credential: s.Credential}
	killWithParent(cmd.SysProcAttr)

	p := &Process{Spec: s, cmd: cmd, done: make(chan struct{})}
	started := make(chan error)
	go func() {
		// Linux kills a child when the thread that forked it ends, see PR_SET_PDEATHSIG in prctl(2).
		// The lock keeps the Go runtime from ending this thread before the child.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer close(p.done)
		started <- cmd.Start()
		p.err = cmd.Wait() // It returns at once if the start failed.
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", s.Name, err)
	}
	return p, nil
}

// Run runs a process to its end, and returns an error unless it exits with status 0. It kills the
// process if the context ends first.
func Run(ctx context.Context, s Spec) error {
	p, err := Start(s)
	if err != nil {
		return err
	}
	select {
	case <-p.done:
	case <-ctx.Done():
		p.Kill()
	}
	if p.err != nil {
		return fmt.Errorf("%s failed, see %s: %w", s.Name, s.LogFile, errors.Join(p.err, ctx.Err()))
	}
	return nil
}

// Pid returns the process ID.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Done returns a channel that is closed when the process has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// Ended reports whether the process has ended.
func (p *Process) Ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// Stop sends SIGTERM and waits for the process to end. It kills the group after a grace period.
func (p *Process) Stop() { p.StopWith(syscall.SIGTERM, stopGrace) }

// StopWith is Stop with another signal and grace period.
func (p *Process) StopWith(signal syscall.Signal, grace time.Duration) {
	_ = p.cmd.Process.Signal(signal) // It fails if the process has ended.
	select {
	case <-p.done:
	case <-time.After(grace):
	}
	p.Kill()
}

// Kill kills the process and its group, and waits for the process to end.
func (p *Process) Kill() {
	_ = syscall.Kill(-p.Pid(), syscall.SIGKILL)
	<-p.done
}

// Wait polls a readiness check until it succeeds. It fails after StartTimeout, or when the process
// or the context ends first.
func (p *Process) Wait(ctx context.Context, check func(context.Context) error) error {
	ctx, stopPolling := context.WithTimeout(ctx, StartTimeout)
	defer stopPolling()
	err := Poll(ctx, func(ctx context.Context) error {
		err := check(ctx)
		if p.Ended() {
			stopPolling()
		}
		return err
	})
	if err == nil {
		return nil
	}
	if p.Ended() {
		return fmt.Errorf("%s ended before it was ready, see %s: %w", p.Spec.Name, p.Spec.LogFile, errors.Join(p.err, err))
	}
	return fmt.Errorf("%s is not ready, see %s: %w", p.Spec.Name, p.Spec.LogFile, err)
}

// WaitForPort waits until the process accepts TCP connections at an address.
func (p *Process) WaitForPort(ctx context.Context, address string) error {
	return p.Wait(ctx, func(ctx context.Context) error {
		c, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return c.Close()
	})
}

// usedPorts has the ports that FreePort has returned.
var usedPorts sync.Map

// FreePort returns a free TCP port of the loopback interface. It returns each port only once. Like
// httptest.NewServer, it panics if it cannot listen on that interface.
func FreePort() int {
	for {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			panic(fmt.Errorf("cannot find a free port: %w", err))
		}
		port := l.Addr().(*net.TCPAddr).Port
		_ = l.Close() // Nothing was written.
		if _, used := usedPorts.LoadOrStore(port, true); !used {
			return port
		}
	}
}

// FreeAddress returns an address of the loopback interface, host and port, with a free port.
func FreeAddress() string { return fmt.Sprintf("127.0.0.1:%d", FreePort()) }

// WriteFiles writes private files for a process, as a Secret volume would. It creates missing folders.
func WriteFiles(dir string, files map[string][]byte) error {
	for name, data := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o600)); err != nil {
			return err
		}
	}
	return nil
}
