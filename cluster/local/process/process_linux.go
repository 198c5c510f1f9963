package process

import "syscall"

// killWithParent makes the kernel kill the child when this process dies.
func killWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGKILL }
