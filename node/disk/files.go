package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/stemedb/stemedb/internal/cluster"
)

// ErrLost means that files which the node has open are no longer under their names. It comes
// together with cluster.ErrDisk.
var ErrLost = errors.New("the data directory was emptied, moved or replaced while the node ran")

// Files knows which files and folders of a data directory a node has open, and finds out when their
// names no longer lead to them. Writes to such a file still succeed, and no later start sees them.
// A nil *Files holds nothing and finds nothing.
type Files struct {
	// BeforeOperation, if a test has set it, is called before FS opens, links, renames or removes a file.
	BeforeOperation func()

	dir  string
	lost atomic.Pointer[error]

	mu sync.RWMutex // held for reading during a look, so that nothing is released meanwhile
	// all begins with the directory. newest leaves that out, and has only the last one of each
	// extension in a folder, such as the segment that a log appends to.
	all, newest []*openFile
}

// openFile is a file or folder. While it is open, no other can get its number.
type openFile struct {
	path string
	file *os.File
	info fs.FileInfo
}

// HoldDir returns the Files of a data directory, which holds the directory itself. Close it.
func HoldDir(dir string) (*Files, error) {
	f := &Files{dir: dir}
	return f, f.Hold(dir)
}

// Hold adds a file or folder, which must keep its name until it is released.
func (f *Files) Hold(path string) error {
	if f == nil {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.all = append(f.all, &openFile{filepath.Clean(path), file, info})
	f.findNewest()
	return nil
}

// Release ends the hold on a path, if there is one.
func (f *Files) Release(path string) {
	path = filepath.Clean(path)
	f.release(func(h *openFile) bool { return h.path == path })
}

// Close releases everything.
func (f *Files) Close() { f.release(func(*openFile) bool { return true }) }

func (f *Files) release(which func(*openFile) bool) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.all = slices.DeleteFunc(f.all, func(h *openFile) bool {
		if which(h) {
			_ = h.file.Close() // nothing was written through it
		}
		return which(h)
	})
	f.findNewest()
}

func (f *Files) findNewest() {
	f.newest = nil
	seen := map[[2]string]bool{}
	for i := len(f.all) - 1; i > 0; i-- {
		if kind := [2]string{filepath.Dir(f.all[i].path), filepath.Ext(f.all[i].path)}; !seen[kind] {
			seen[kind], f.newest = true, append(f.newest, f.all[i])
		}
	}
}

// Lost returns ErrLost if a look has found that, without looking itself. It never ends: whatever
// comes back under the old names may be a copy, and some writes have been refused by then.
func (f *Files) Lost() error {
	if f == nil || f.lost.Load() == nil {
		return nil
	}
	return *f.lost.Load()
}

// Check looks at the files that are being written, which takes a few system calls. It returns
// ErrLost, or the error of a disk that cannot tell. It may hang with the disk.
func (f *Files) Check() error { return f.look(false) }

// CheckAll is Check for everything that is held.
func (f *Files) CheckAll() error { return f.look(true) }

func (f *Files) look(everything bool) error {
	if err := f.Lost(); f == nil || err != nil {
		return err
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	list := f.newest
	if everything {
		list = f.all
	}
	for _, h := range list {
		switch named, err := os.Stat(h.path); {
		case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR):
			return f.lose(h.path, "is gone")
		case err != nil:
			return err
		case !os.SameFile(named, h.info):
			// Some file systems, such as FAT, give a file another number when it grows.
			if now, err := h.file.Stat(); err != nil {
				return err
			} else if !os.SameFile(named, now) {
				return f.lose(h.path, "is not the one that the node has opened")
			}
		}
	}
	return nil
}

// Overwritten makes the files lost because of what their owner has found in one, and returns ErrLost.
func (f *Files) Overwritten(path string) error {
	if f == nil {
		return fmt.Errorf("%w: %w", cluster.ErrDisk, ErrLost)
	}
	return f.lose(path, "was overwritten by an older copy")
}

func (f *Files) lose(path, how string) error {
	name, err := filepath.Rel(f.dir, path)
	if err != nil || name == "." {
		name = "the directory"
	}
	err = fmt.Errorf("%w: %w (%s %s): stop the node, put the right files in place, and start it again", cluster.ErrDisk, ErrLost, name, how)
	f.lost.CompareAndSwap(nil, &err)
	return f.Lost()
}
