package local

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// run starts a tool of package toolchain, and records its process so that Stop ends it. The name
// identifies the process and its log file.
func (p *Plane) run(name, tool string, env []string, args ...string) (*process.Process, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return nil, fmt.Errorf("cannot start %s: the control plane was stopped", name)
	}
	// The environment is fixed: proxies or kubeconfigs of the user must not change the control plane.
	proc, err := process.Start(process.Spec{
		Name: name, Path: p.bin[tool], Args: args, Env: append([]string{"HOME=" + p.Dir, "PATH=/usr/bin:/bin"}, env...),
		Dir: p.Dir, LogFile: filepath.Join(p.Logs, name+".log"),
	})
	if err != nil {
		return nil, err
	}
	p.processes[name] = proc
	return proc, nil
}

// serve starts a tool under its own name, and waits until its health URL answers.
func (p *Plane) serve(ctx context.Context, name, health string, env []string, args ...string) error {
	proc, err := p.run(name, name, env, args...)
	if err != nil {
		return err
	}
	check := func(ctx context.Context) error { return process.Probe(ctx, health) }
	if err := proc.Wait(ctx, process.Report(check, func(error) { p.report("still waiting for %s", name) })); err != nil {
		return err
	}
	p.ready(name)
	return nil
}

// wait polls a check until it succeeds, and reports what it waits for.
func (p *Plane) wait(ctx context.Context, what string, check func(context.Context) error) error {
	return process.Poll(ctx, process.Report(check, func(err error) { p.report("still waiting for %s: %v", what, err) }))
}

// Restart kills a process of the control plane, for example toolchain.Crossplane, and starts it again.
// It does not wait until it is ready.
func (p *Plane) Restart(name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	proc, ok := p.processes[name]
	if !ok || p.stopped {
		return fmt.Errorf("%s is not running", name)
	}
	proc, err := proc.Restart()
	if err != nil {
		return err
	}
	p.processes[name] = proc
	return nil
}

// ready reports that a component is ready.
func (p *Plane) ready(component string) { p.report("%s is ready", component) }

// report writes a line about the progress of the start.
func (p *Plane) report(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = fmt.Fprintf(p.options.Progress, "%5.1fs  %s\n", time.Since(p.started).Seconds(), fmt.Sprintf(format, args...))
}
