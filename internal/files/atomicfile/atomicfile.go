// Package atomicfile writes files so that they appear complete or not at all.
//
// Write and WriteDocument replace whatever has the path. An output that a user names goes through WriteOutput, which
// follows symbolic links and writes into pipes and devices.
package atomicfile

import (
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
)

// WriteBytes is Write for content that is already in memory.
func WriteBytes(path string, content []byte) error {
	return Write(path, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// Write fills a temporary file that only its owner can read, and renames it to path once
// it is on disk. If fill fails, path stays as it was.
func Write(path string, fill func(io.Writer) error) error {
	file, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".partial-*")
	if err != nil {
		return err
	}
	return finish(file, path, fill)
}

// WriteDocument is Write for a file that holds no secret, such as a table. A new file gets the mode that the
// umask allows, and one that is replaced keeps its mode.
func WriteDocument(path string, fill func(io.Writer) error) error {
	before, err := os.Stat(path)
	replaces := err == nil && before.Mode().IsRegular()
	mode := os.FileMode(0o666)
	if replaces {
		mode = before.Mode().Perm()
	}
	file, err := os.OpenFile(path+".partial-"+strconv.FormatUint(uint64(rand.Uint32()), 10), os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	return finish(file, path, func(w io.Writer) error {
		if replaces { // the umask may have taken something away
			_ = file.Chmod(mode) // a file system without modes refuses that, and has none to keep
		}
		return fill(w)
	})
}

// WriteNew fills a file that must not exist yet, and that only its owner can read. If fill fails, it removes the file.
func WriteNew(path string, fill func(io.Writer) error) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return finish(file, path, fill)
}

// finish fills a temporary file and renames it to path, or removes it.
func finish(file *os.File, path string, fill func(io.Writer) error) error {
	err := fill(file)
	if err == nil {
		err = file.Sync()
	}
	err = errors.Join(err, file.Close())
	if err == nil && file.Name() != path {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}
