//go:build !linux

package process

import "syscall"

// killWithParent does nothing, because macOS has no parent death signal. Only Stop ends a child.
func killWithParent(*syscall.SysProcAttr) {}
