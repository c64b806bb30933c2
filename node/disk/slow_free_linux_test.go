package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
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

// running returns a Freer that runs until the end of the test, and the switch that makes it hurry.
func running(t *testing.T) (*Freer, *atomic.Bool) {
	t.Helper()
	f, urgent := new(Freer), new(atomic.Bool)
	go f.Run(t.Context(), urgent.Load)
	t.Cleanup(f.FreeAll)
	time.Sleep(freeEvery / 2) // so that the test never looks at the moment of a tick
	return f, urgent
}

func removeFolder(t *testing.T, f *Freer, folder string, limit int) {
	t.Helper()
	if err := f.Remove([]string{folder + "-missing", folder}, limit, func() error { return os.RemoveAll(folder) }); err != nil {
		t.Fatal(err)
	}
}

func TestRemovedFilesAreFreedOneByOne(t *testing.T) {
	const second = freedPerSecond
	for name, tc := range map[string]struct {
		sizes []int64
		limit int
		open  []int // at first, and after each second
	}{
		"at the usual rate":        {[]int64{second, 2 * second, second}, 9, []int{3, 2, 1, 1}},
		"faster if there is a lot": {[]int64{50 * second, 50 * second}, 9, append([]int{2}, slices.Repeat([]int{1}, 10)...)},
		"several in one step":      {slices.Repeat([]int64{second / 16}, 20), 20, []int{20, 4}},
		"small files at once":      {[]int64{leastKept - 1, leastKept, 0}, 9, []int{1}},
		"no more than allowed":     {[]int64{second, second, second}, 2, []int{2, 1}},
		"none if none is allowed":  {[]int64{second}, 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			folder := folderWith(t, tc.sizes...)
			synctest.Test(t, func(t *testing.T) {
				f, _ := running(t)
				removeFolder(t, f, folder, tc.limit)
				var open []int
				for ; openIn(t, folder) > 0 && len(open) < 99; time.Sleep(time.Second) {
					open = append(open, openIn(t, folder))
				}
				if !slices.Equal(open, tc.open) {
					t.Errorf("%v files were open, want %v", open, tc.open)
				}
			})
		})
	}
}

func TestFilesThatKeepANameAreNotKeptOpen(t *testing.T) {
	folder := folderWith(t, freedPerSecond, freedPerSecond)
	if err := os.Link(filepath.Join(folder, "0"), filepath.Join(t.TempDir(), "link")); err != nil {
		t.Fatal(err)
	}
	failure := errors.New("stopped halfway")
	err := new(Freer).Remove([]string{folder}, 9, func() error {
		if open := openIn(t, folder); open != 1 {
			t.Errorf("%d files are open, want only the one with a single name", open)
		}
		return errors.Join(os.Remove(filepath.Join(folder, "0")), failure)
	})
	if !errors.Is(err, failure) || openIn(t, folder) != 0 {
		t.Errorf("%v, with %d files open", err, openIn(t, folder))
	}
}

func TestTheLimitIncludesEarlierRemovalsAndAllIsFreedWhenUrgent(t *testing.T) {
	first, second := folderWith(t, freedPerSecond, freedPerSecond), folderWith(t, freedPerSecond, freedPerSecond)
	synctest.Test(t, func(t *testing.T) {
		f, urgent := running(t)
		removeFolder(t, f, first, 3)
		removeFolder(t, f, second, 3)
		if a, b := openIn(t, first), openIn(t, second); a != 2 || b != 1 {
			t.Errorf("%d and %d files are open, want 2 and 1", a, b)
		}
		urgent.Store(true)
		time.Sleep(freeEvery)
		if open := openIn(t, first) + openIn(t, second); open != 0 {
			t.Errorf("%d files are still open", open)
		}
	})
}

func TestFreeAllReachesARemovalThatIsUnderWay(t *testing.T) {
	folder, f := folderWith(t, freedPerSecond), new(Freer)
	err := f.Remove([]string{folder}, 9, func() error {
		defer f.FreeAll()
		return os.RemoveAll(folder)
	})
	if err != nil || openIn(t, folder) != 0 {
		t.Errorf("%v, with %d files open", err, openIn(t, folder))
	}
}
