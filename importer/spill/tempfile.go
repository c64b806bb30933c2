package spill

import (
	"errors"
	"fmt"
	"os"
)

// TempFile is a file that is gone once it is closed.
type TempFile struct {
	*os.File
	unlinked bool
}

// CreateTemp creates a file in dir, or in the system's temporary folder if dir is
// empty. Where the system allows it, the file is unlinked at once, so that even a
// killed process leaves nothing behind.
func CreateTemp(dir string) (*TempFile, error) {
	file, err := os.CreateTemp(dir, "stemedb-spill-*")
	if err != nil {
		return nil, fmt.Errorf("create a temporary file: %w", err)
	}
	return &TempFile{File: file, unlinked: os.Remove(file.Name()) == nil}, nil
}

// Close frees the file's space.
func (f *TempFile) Close() error {
	if f.unlinked {
		return f.File.Close()
	}
	return errors.Join(f.File.Close(), os.Remove(f.Name()))
}
