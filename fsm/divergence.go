package fsm

import (
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/index"
)

// Contradiction is the error of a log or a snapshot that has another entry than this
// node has applied. A committed entry never changes: one of the two histories is not the
// cluster's.
type Contradiction struct {
	// Index is the entry's log index, Own the term of the one that was applied, Other
	// the lowest term that it can have in the other history.
	Index, Own, Other uint64
}

func (c *Contradiction) Error() string {
	return fmt.Sprintf("this node has applied entry %d of term %d, and where the log or a snapshot comes from it is of term %d", c.Index, c.Own, c.Other)
}

// TermsAt are the lowest and the highest term that the applied entry at a log index can
// have; see index.View.TermsAt.
func (f *FSM) TermsAt(index uint64) (lowest, highest uint64, err error) {
	v, err := f.View()
	if err != nil {
		return 0, 0, err
	}
	lowest, highest, err = v.TermsAt(index)
	return lowest, highest, errors.Join(err, v.Close())
}

// checkSameEntry compares an entry from raft with the one that was applied at its index. If the two have the same
// term, all earlier entries are the same too.
func (f *FSM) checkSameEntry(log *raft.Log) error {
	lowest, highest, err := f.TermsAt(log.Index)
	if err == nil && (log.Term < lowest || log.Term > highest) {
		err = &Contradiction{Index: log.Index, Own: highest, Other: log.Term}
	}
	return err
}

// checkSameHistory refuses to replace the state by a snapshot of another history, because records that only this
// node has would be lost. The snapshot is removed, so that the next start does not install it, and the state
// machine fails with its data unchanged.
func (f *FSM) checkSameHistory(fresh *index.DB, source io.ReadCloser) error {
	applied, err := f.stored()
	if err != nil || applied.Index == 0 {
		return err
	}
	v, err := fresh.View()
	if err != nil {
		return err
	}
	lowest, highest, err := v.TermsAt(applied.Index)
	err = errors.Join(err, v.Close())
	if err != nil || lowest <= applied.Term && applied.Term <= highest {
		return err
	}
	err = &Contradiction{Index: applied.Index, Own: applied.Term, Other: lowest}
	if own := ownSnapshot(source); own != nil {
		if removed := f.options.FS.RemoveAll(own.dir); removed != nil {
			err = errors.Join(err, removed)
		}
	}
	if f.live.Load() != 0 { // not while opening
		f.fail(err)
	}
	return err
}

// ownSnapshot is the snapshot of the node's own store that raft reads from, nil if it is
// none.
func ownSnapshot(source io.ReadCloser) *snapshotReader {
	for {
		if own, ok := source.(*snapshotReader); ok {
			return own
		}
		wrapper, ok := source.(raft.ReadCloserWrapper)
		if !ok {
			return nil
		}
		source = wrapper.WrappedReadCloser()
	}
}
