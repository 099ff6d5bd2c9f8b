package lab

import (
	"os/exec"
	"syscall"
)

// bindToParent gives a command its own session, and has the kernel kill it when its parent thread ends.
func bindToParent(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	return nil
}
