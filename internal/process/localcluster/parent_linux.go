package localcluster

import "syscall"

// DieWithParent makes the kernel end a child when this process is gone, however
// it went. The child gets a group of its own, so that Ctrl-C reaches it through
// this process only.
func DieWithParent() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}
