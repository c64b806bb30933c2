// Package remnants searches files for a word as an examiner of the disk would: in their raw
// bytes, and in the decompressed keys and values of Pebble's tables, deleted ones included. The
// segments of the search index are not compressed.
package remnants

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// Find returns the files below dir that hold a word in any case, relative to dir. Nothing may
// write there meanwhile: a file that cannot be decoded fails the test.
func Find(t testing.TB, dir, word string) (files []string) {
	t.Helper()
	needle := []byte(strings.ToLower(word))
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		found := false
		err = decode(filepath.Join(dir, name), func(text []byte) {
			found = found || bytes.Contains(bytes.ToLower(text), needle)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if found {
			files = append(files, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func decode(path string, see func([]byte)) error {
	content, err := os.ReadFile(path)
	if err != nil || len(content) == 0 {
		return err
	}
	see(bytes.TrimRight(content, "\x00")) // logs are preallocated
	switch filepath.Ext(path) {
	case ".sst":
		return decodeTable(content, see)
	case ".blob":
		return errors.New("blob files are compressed, and this package cannot read them")
	}
	return nil
}

func decodeTable(content []byte, see func([]byte)) error {
	options := new(pebble.Options)
	options.EnsureDefaults()
	table, err := sstable.NewMemReader(content, options.MakeReaderOptions())
	if err != nil {
		return err
	}
	defer table.Close()
	it, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	defer it.Close()
	for kv := it.First(); kv != nil; kv = it.Next() {
		value, _, err := kv.Value(nil)
		if err != nil {
			return err
		}
		see(kv.K.UserKey)
		see(value)
	}
	return it.Error()
}
