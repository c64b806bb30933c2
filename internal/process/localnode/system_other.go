//go:build !unix

package localnode

import (
	"errors"
	"os"
	"syscall"
)

const (
	shared = iota
	exclusive
	unlocked
)

// Supported says what to do instead on a system that has no server.
func Supported() error {
	return errors.New("there is no StemeDB server for Windows: run this in WSL, or start a node in WSL or Docker and give its --url")
}

func tryLock(*os.File, int) (bool, error) { return false, Supported() }

func ownSession() *syscall.SysProcAttr { return nil }
