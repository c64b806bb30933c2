//go:build unix

package fetch

import (
	"os/exec"
	"syscall"
)

// isolate gives a command a session of its own. All of its processes can then be ended at once, and
// none can wait for a password on the terminal.
func isolate(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
