package search

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/blevesearch/bleve/v2/index/scorch"

	"github.com/stemedb/stemedb/internal/ownfiles"
)

// Scorch takes every file in its folder that ends in .zap for a segment of its own. It deletes those
// that it does not use, and cannot open an index beside one whose name is no number. It has no
// file system that could be replaced, so the two are dealt with here.

// spareForeignEvents names the callback that scorch calls before it deletes files.
const spareForeignEvents = "stemedb-spare-foreign"

func init() {
	scorch.RegistryEventCallbacks[spareForeignEvents] = func(e scorch.Event) bool {
		if e.Kind == scorch.EventKindPurgerCheck {
			for _, name := range foreignSegments(reflect.ValueOf(e.Scorch).Elem().FieldByName("path").String()) {
				spare(e.Scorch, name)
			}
		}
		return true
	}
}

// spare keeps scorch from deleting a file. Scorch does not export this.
//
//go:linkname spare github.com/blevesearch/bleve/v2/index/scorch.(*Scorch).markIneligibleForRemoval
func spare(s *scorch.Scorch, name string)

// foreignSegments are the names in a folder that scorch would mistake for its own.
func foreignSegments(dir string) []string {
	names, _ := ownfiles.Disk{}.List(dir) // scorch cannot read it either then
	return slices.DeleteFunc(names, func(name string) bool { return filepath.Ext(name) != ".zap" || ownfiles.Inner(name) })
}

// detour is a temporary folder through which scorch opens an index that has foreign segments beside
// it. The link at path leads to links to our files at first, and to the real folder afterwards.
type detour struct{ temporary, target string }

func newDetour(dir string) (d *detour, err error) {
	d = &detour{}
	if d.target, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	names, err := ownfiles.List(ownfiles.Disk{}, dir)
	if err != nil {
		return nil, err
	}
	if d.temporary, err = os.MkdirTemp("", "stemedb-search-"); err != nil {
		return nil, err
	}
	err = os.Symlink(d.temporary, d.path())
	for _, name := range slices.Compact(append(names, "root.bolt")) { // which scorch may have to make
		err = errors.Join(err, os.Symlink(filepath.Join(d.target, name), filepath.Join(d.temporary, name)))
	}
	if err != nil {
		return nil, errors.Join(err, d.remove())
	}
	return d, nil
}

func (d *detour) path() string { return filepath.Join(d.temporary, "index") }

// straighten makes the path lead to the real folder.
func (d *detour) straighten() error {
	if err := os.Symlink(d.target, d.path()+".new"); err != nil {
		return err
	}
	return os.Rename(d.path()+".new", d.path())
}

func (d *detour) remove() error {
	if d == nil {
		return nil
	}
	return os.RemoveAll(d.temporary)
}
