//go:build unix

package localnode

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

const (
	shared    = syscall.LOCK_SH
	exclusive = syscall.LOCK_EX
	unlocked  = syscall.LOCK_UN
)

// Supported returns nil on systems that have the server.
func Supported() error { return nil }

// tryLock takes a lock until the file is closed, unless another open file has one that conflicts.
func tryLock(file *os.File, kind int) (bool, error) {
	err := syscall.Flock(int(file.Fd()), kind|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) || errors.Is(err, syscall.EINTR) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("lock %s: %w: use a folder on a local disk", file.Name(), err)
	}
	return true, nil
}

func ownSession() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
