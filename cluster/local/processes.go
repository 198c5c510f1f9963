package local

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// spec describes a process of a tool of package toolchain. The name identifies the process and its
// log file.
func (p *Plane) spec(name, tool string, env []string, args ...string) process.Spec {
	// The environment is fixed: proxies or kubeconfigs of the user must not change the control plane.
	return process.Spec{
		Name: name, Path: p.bin[tool], Args: args, Env: append([]string{"HOME=" + p.Dir, "PATH=/usr/bin:/bin"}, env...),
		Dir: p.Dir, LogFile: filepath.Join(p.Logs, name+".log"),
	}
}

// startProcess starts a process, and records it so that Stop ends it.
func (p *Plane) startProcess(s process.Spec) (*process.Process, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return nil, fmt.Errorf("cannot start %s: the control plane was stopped", s.Name)
	}
	proc, err := process.Start(s)
	if err == nil {
		p.processes[s.Name] = proc
	}
	return proc, err
}

// serve starts a tool under its own name, and waits until its health URL answers.
func (p *Plane) serve(ctx context.Context, name, health string, env []string, args ...string) error {
	proc, err := p.startProcess(p.spec(name, name, env, args...))
	if err != nil {
		return err
	}
	check := func(ctx context.Context) error { return process.Probe(ctx, health) }
	if err := proc.Wait(ctx, p.withProgress(name, check)); err != nil {
		return err
	}
	p.Report("%s is ready", name)
	return nil
}

// Restart kills a process of the control plane, for example toolchain.Crossplane, and starts it again.
// It does not wait until it is ready.
func (p *Plane) Restart(name string) error {
	proc, err := p.kill(name)
	if err != nil {
		return err
	}
	_, err = p.startProcess(proc.Spec)
	return err
}

// kill kills a process of the control plane, and returns it.
func (p *Plane) kill(name string) (*process.Process, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	proc, ok := p.processes[name]
	if !ok || p.stopped {
		return nil, fmt.Errorf("%s is not running", name)
	}
	proc.Kill()
	return proc, nil
}

// WaitFor polls a check until it succeeds, and reports what it waits for. When the context ends, it
// returns the last error of the check.
func (p *Plane) WaitFor(ctx context.Context, what string, check func(context.Context) error) error {
	if err := process.Poll(ctx, p.withProgress(what, check)); err != nil {
		return fmt.Errorf("stopped waiting for %s: %w", what, err)
	}
	return nil
}

// withProgress wraps a check so that it reports its error every 30 seconds.
func (p *Plane) withProgress(what string, check func(context.Context) error) func(context.Context) error {
	last := time.Now()
	return func(ctx context.Context) error {
		err := check(ctx)
		if err != nil && time.Since(last) >= 30*time.Second {
			last = time.Now()
			p.Report("still waiting for %s: %v", what, err)
		}
		return err
	}
}

// Report writes a line to Options.Progress, with the time since the start.
func (p *Plane) Report(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = fmt.Fprintf(p.options.Progress, "%5.1fs  %s\n", time.Since(p.started).Seconds(), fmt.Sprintf(format, args...))
}
