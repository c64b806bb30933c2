package index

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// tableOfKeys returns a table with a filter and a deleted range. Small blocks give it an index of two levels.
func tableOfKeys(t *testing.T, keys, blockSize int) []byte {
	fs := vfs.NewMem()
	file, err := fs.Create("table", vfs.WriteCategoryUnspecified)
	succeed(t, err)
	w := sstable.NewWriter(objstorageprovider.NewFileWritable(file), sstable.WriterOptions{
		TableFormat: pebble.FormatValueSeparation.MaxTableFormat(), FilterPolicy: bloom.FilterPolicy(10), BlockSize: blockSize, IndexBlockSize: blockSize,
	})
	for i := range keys {
		succeed(t, w.Set(fmt.Appendf(nil, "key %08d", i), fmt.Appendf(nil, "the value of %d is %d", i, i*i)))
	}
	succeed(t, errors.Join(w.DeleteRange([]byte("a"), []byte("b")), w.Close()))
	file, err = fs.Open("table")
	succeed(t, err)
	content, err := io.ReadAll(file)
	succeed(t, errors.Join(err, file.Close()))
	return content
}

func withTable(t *testing.T, content []byte) vfs.FS {
	fs := vfs.NewMem()
	file, err := fs.Create("table", vfs.WriteCategoryUnspecified)
	succeed(t, err)
	_, err = file.Write(append([]byte(nil), content...))
	succeed(t, errors.Join(err, file.Close()))
	return fs
}

func TestEveryChangedByteOfATableIsFound(t *testing.T) {
	content := tableOfKeys(t, 40, 128)
	succeed(t, VerifyTable(withTable(t, content), "table"))
	for i := range content {
		content[i] ^= 1
		if err := VerifyTable(withTable(t, content), "table"); !errors.Is(err, ErrCorrupt) {
			t.Errorf("byte %d of %d was changed: %v", i, len(content), err)
		}
		content[i] ^= 1
		if err := VerifyTable(withTable(t, content[:i]), "table"); !errors.Is(err, ErrCorrupt) {
			t.Errorf("the table was cut after %d of %d bytes: %v", i, len(content), err)
		}
	}
}

func TestVerifyingATableLeavesLittleGarbage(t *testing.T) {
	content := tableOfKeys(t, 200_000, 4096)
	fs := withTable(t, content)
	least := uint64(len(content))
	for range 3 { // the count includes what other goroutines allocate
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		succeed(t, VerifyTable(fs, "table"))
		runtime.ReadMemStats(&after)
		least = min(least, after.TotalAlloc-before.TotalAlloc)
	}
	if least > uint64(len(content))/2 {
		t.Errorf("a table of %d bytes took at least %d bytes of memory", len(content), least)
	}
}
