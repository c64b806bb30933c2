package search

import (
	"fmt"
	"os"
)

// pin makes a folder if needed, and returns a path that leads to this very folder until the handle
// is closed. Scorch creates and deletes files by name in the background, and must not do so in
// another folder that has taken the name. Without /proc, the path is the folder's name.
func pin(dir string) (path string, handle *os.File, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", nil, err
	}
	if handle, err = os.Open(dir); err != nil {
		return "", nil, err
	}
	path = fmt.Sprintf("/proc/self/fd/%d", handle.Fd())
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		path = dir
	}
	return path, handle, nil
}
