//go:build !linux && !darwin

package client

import "errors"

func renameUnlessExists(_, _ string) error {
	return errors.New("keep keys on a disk that has hard links")
}
