package disputes

import (
	"sync/atomic"

	"github.com/stemedb/stemedb/internal/continuity"
	"github.com/stemedb/stemedb/internal/files/cachefile"
	"github.com/stemedb/stemedb/query"
)

// listFile is the file from which the list continues after a restart, and knows how far that is behind the list.
type listFile struct {
	// disk is nil unless UseCache was called.
	disk *cachefile.File
	// opened says that the file was read, and loaded is its list until that is adopted or discarded.
	opened bool
	loaded *savedList
	// seen marks the state that the list was last used with.
	seen continuity.Mark
	// resolvedTo is the last progress up to which no stale question is left.
	resolvedTo listProgress
	// unsaved counts the questions that have changed since the last save, and size all of them. They may
	// be read without the lock.
	unsaved, size atomic.Uint64
}

func (f *listFile) use(disk *cachefile.File)       { f.disk = disk }
func (f *listFile) inUse() bool                    { return f.disk != nil }
func (f *listFile) restoring() bool                { return f.loaded != nil && f.loaded.accepted }
func (f *listFile) noteState(seen continuity.Mark) { f.seen = seen }
func (f *listFile) noteResolved(to listProgress)   { f.resolvedTo = to }
func (f *listFile) dropLoaded()                    { f.loaded = nil }

func (f *listFile) noteUnsaved(questions uint64, ledger *verdictLedger) {
	f.unsaved.Add(questions)
	f.size.Store(uint64(ledger.entries.Len()))
}

// noteAdopted notes that the loaded list is now the one in use, so that nothing is unsaved.
func (f *listFile) noteAdopted() {
	f.seen = f.loaded.seen
	f.unsaved.Store(0)
	f.size.Store(uint64(f.loaded.ledger.entries.Len()))
	f.loaded = nil
}

// save writes a copy of the list, which has so many of the unsaved changes. It needs no lock.
func (f *listFile) save(frozen *savedList, changed uint64) error {
	if err := f.disk.Save(frozen.encode); err != nil {
		return err
	}
	f.unsaved.Add(-changed)
	return nil
}

// check reads the file on its first call. Once the node's state has reached the saved list, it accepts or discards that.
func (f *listFile) check(r query.Reader) (justAccepted bool, err error) {
	if f.inUse() && !f.opened {
		f.opened = true
		f.load(r)
	}
	l := f.loaded
	if l == nil || l.accepted || l.seen.AheadOf(r.View) {
		return false, nil
	}
	l.accepted, err = l.seen.ContinuedBy(r.View)
	if err == nil && !l.accepted {
		f.discard(r, "it was made from other data than the node has")
	}
	return l.accepted, err
}

func (f *listFile) load(r query.Reader) {
	l := new(savedList)
	found, err := f.disk.Load(l.decode)
	if err != nil {
		f.discard(r, err.Error())
	} else if found {
		f.loaded = l
	}
}

func (f *listFile) discard(r query.Reader, reason string) {
	f.loaded = nil
	r.Engine.Logger.Info("the saved list of conflicts cannot be used, so it is built again", "file", f.disk.Path, "reason", reason)
}

// markOf describes a state that questions are about to be read from, if the list is to be saved.
func (f *listFile) markOf(r query.Reader) (continuity.Mark, error) {
	if !f.inUse() || f.seen.Seen == r.View.Applied() {
		return f.seen, nil
	}
	var mark continuity.Mark
	mark.Note(r.View)
	err := mark.NoteLeaf(r.View)
	return mark, err
}
