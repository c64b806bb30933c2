package disk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// folderWith makes files of some sizes, which take no space.
func folderWith(t *testing.T, sizes ...int64) string {
	t.Helper()
	folder := filepath.Join(t.TempDir(), "old")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	for i, size := range sizes {
		path := filepath.Join(folder, fmt.Sprint(i))
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// openIn counts the files that this process has open in a folder, or that were there.
func openIn(t *testing.T, folder string) (count int) {
	t.Helper()
	handles, err := filepath.Glob("/proc/self/fd/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, handle := range handles {
		if path, _ := os.Readlink(handle); strings.Contains(path, folder) {
			count++
		}
	}
	return count
}

func TestRemovedFilesAreFreedOneByOne(t *testing.T) {
	const second = freedPerSecond
	for name, tc := range map[string]struct {
		sizes []int64
		most  int
		open  []int // in the middle of each second
	}{
		"at the usual rate":        {[]int64{second, 2 * second, second}, 9, []int{2, 1, 1, 0}},
		"faster if there is a lot": {[]int64{50 * second, 50 * second}, 9, slices.Concat(slices.Repeat([]int{1}, 10), make([]int, 10))},
		"small files at once":      {[]int64{leastKept - 1, second, second, 0}, 9, []int{1, 0}},
		"no more than allowed":     {[]int64{second, second, second}, 2, []int{1, 0}},
		"none if none is allowed":  {[]int64{second}, 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			folder := folderWith(t, tc.sizes...)
			synctest.Test(t, func(t *testing.T) {
				done := make(chan error, 1)
				go func() {
					done <- FreeSlowly(t.Context(), []string{folder + "-missing", filepath.Dir(folder)}, tc.most, func() error { return os.RemoveAll(folder) })
				}()
				var open []int
				for time.Sleep(time.Second / 2); len(done) == 0; time.Sleep(time.Second) {
					open = append(open, openIn(t, folder))
					if _, err := os.Stat(folder); !errors.Is(err, os.ErrNotExist) {
						t.Errorf("the folder is still there: %v", err)
					}
				}
				if err := <-done; err != nil || !slices.Equal(open, tc.open) || openIn(t, folder) != 0 {
					t.Errorf("%v; %v files were open, want %v, and %d still are", err, open, tc.open, openIn(t, folder))
				}
			})
		})
	}
}

func TestFilesThatKeepANameCostNoTime(t *testing.T) {
	folder := folderWith(t, freedPerSecond, freedPerSecond)
	if err := os.Link(filepath.Join(folder, "0"), filepath.Join(t.TempDir(), "link")); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		began, failure := time.Now(), errors.New("stopped halfway")
		err := FreeSlowly(t.Context(), []string{folder}, 9, func() error {
			if open := openIn(t, folder); open != 1 {
				t.Errorf("%d files are open, want only the one with a single name", open)
			}
			return errors.Join(os.Remove(filepath.Join(folder, "0")), failure)
		})
		if !errors.Is(err, failure) || time.Since(began) != 0 || openIn(t, folder) != 0 {
			t.Errorf("%v after %s, with %d files open", err, time.Since(began), openIn(t, folder))
		}
	})
}

func TestTheRestIsFreedWhenTheContextEnds(t *testing.T) {
	folder := folderWith(t, freedPerSecond, freedPerSecond, freedPerSecond)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second/2)
		defer cancel()
		began := time.Now()
		err := FreeSlowly(ctx, []string{folder}, 9, func() error { return os.RemoveAll(folder) })
		if err != nil || time.Since(began) != time.Second/2 || openIn(t, folder) != 0 {
			t.Errorf("%v after %s, with %d files open", err, time.Since(began), openIn(t, folder))
		}
	})
}
