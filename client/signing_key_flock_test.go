//go:build linux || darwin

package client

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"testing"
)

func TestWithoutHardLinksOneOfSeveralKeysGetsTheName(t *testing.T) {
	for _, refusal := range []error{syscall.EPERM, syscall.ENOTSUP, syscall.ENOSYS, syscall.EIO} {
		path := filepath.Join(t.TempDir(), "ada.pem")
		results := make([]error, 32)
		var writers sync.WaitGroup
		for i := range results {
			draft := path + strconv.Itoa(i)
			if err := os.WriteFile(draft, []byte{byte(i)}, 0o600); err != nil {
				t.Fatal(err)
			}
			writers.Go(func() { results[i] = publishKey(draft, path, func(_, _ string) error { return refusal }) })
		}
		writers.Wait()
		kept, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for i, err := range results {
			if won := i == int(kept[0]); won && err != nil || !won && !errors.Is(err, fs.ErrExist) {
				t.Errorf("the file has key %d, and the writer of key %d got %v", kept[0], i, err)
			}
		}
	}
}
