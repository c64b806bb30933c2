package strays

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Files are the paths of stray files. Each holds its own path.
type Files []string

// Plant leaves strays in every folder of a tree, and beside everything in it.
func Plant(t testing.TB, dir string) (files Files) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		parent, name := filepath.Split(path)
		if entry.IsDir() {
			files = append(files, filepath.Join(path, ".DS_Store"), filepath.Join(path, "Thumbs.db"), filepath.Join(path, "upload.tmp"))
			if path != dir {
				files = append(files, filepath.Join(path+" 2", "LOCK"))
			}
			return nil
		}
		ending := filepath.Ext(name)
		files = append(files, filepath.Join(parent, "._"+name), strings.TrimSuffix(path, ending)+" (1)"+ending, path+" (conflicted copy)", path+".bak")
		return nil
	})
	for i := 0; i < len(files) && err == nil; i++ {
		if err = os.MkdirAll(filepath.Dir(files[i]), 0o700); err == nil {
			err = os.WriteFile(files[i], []byte(files[i]), 0o600)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// MustRemain fails the test for each file that was removed, moved or changed.
func (files Files) MustRemain(t testing.TB) {
	t.Helper()
	for _, path := range files {
		if content, err := os.ReadFile(path); err != nil || string(content) != path {
			t.Errorf("the foreign file %s was touched: %v", path, err)
		}
	}
}

// Remove checks the files, and then removes them.
func (files Files) Remove(t testing.TB) {
	t.Helper()
	files.MustRemain(t)
	for _, path := range files {
		_ = os.Remove(path) // one that is missing was just reported
	}
}
