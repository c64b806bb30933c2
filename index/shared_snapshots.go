package index

import (
	"errors"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// sharedSnapshot is the state after one commit. All reads of that state use the same Pebble snapshot.
type sharedSnapshot struct {
	snapshot *numberedSnapshot
	head     *head
	// users counts the reads, and one more while this is the newest snapshot. It never rises from 0.
	users atomic.Int64
}

// sharedSnapshots keeps readers away from Pebble's global mutex, which opening and closing a snapshot
// take, and which a write holds while it allocates a memtable. Only the writer opens and closes
// snapshots, and readers only count themselves in and out.
//
// A snapshot that has lost its last reader therefore stays open until the next commit, or until the
// index is closed. That holds no file, and at most the values that were overwritten since. Erased
// content does not stay with it, because a purge replaces the whole index (Rewrite).
type sharedSnapshots struct {
	newest atomic.Pointer[sharedSnapshot] // nil while the index is not open
	// older are the snapshots that were still in use at the last commit. They belong to the writer.
	older []*sharedSnapshot
	// unused holds an element if a snapshot has lost its last user since it was last emptied.
	unused chan struct{}
}

// acquire returns the newest snapshot, which must be released, or ErrClosed.
func (s *sharedSnapshots) acquire() (*sharedSnapshot, error) {
	for {
		newest := s.newest.Load()
		if newest == nil {
			return nil, ErrClosed
		}
		users := newest.users.Load()
		if users > 0 && newest.users.CompareAndSwap(users, users+1) {
			return newest, nil
		}
	}
}

// release ends a use of a snapshot. It never waits.
func (s *sharedSnapshots) release(shared *sharedSnapshot) {
	if shared.users.Add(-1) > 0 {
		return
	}
	select {
	case s.unused <- struct{}{}:
	default:
	}
}

// isNewest reports whether a head is that of the last commit.
func (s *sharedSnapshots) isNewest(h *head) bool {
	newest := s.newest.Load()
	return newest != nil && newest.head == h
}

// publish shows later reads the state after the commit with the given number. Only the writer may call it.
func (s *sharedSnapshots) publish(db *pebble.DB, h *head, commit uint64) error {
	next := &sharedSnapshot{snapshot: &numberedSnapshot{db.NewSnapshot(), commit}, head: h}
	next.users.Store(1)
	s.replaceNewest(next)
	return s.closeUnused()
}

// close refuses further reads, waits for those that are under way, and closes all snapshots.
func (s *sharedSnapshots) close() error {
	s.replaceNewest(nil)
	err := s.closeUnused()
	for len(s.older) > 0 {
		<-s.unused
		err = errors.Join(err, s.closeUnused())
	}
	return err
}

func (s *sharedSnapshots) replaceNewest(next *sharedSnapshot) {
	previous := s.newest.Swap(next)
	if previous != nil {
		s.older = append(s.older, previous)
		s.release(previous)
	}
}

func (s *sharedSnapshots) closeUnused() (err error) {
	used := s.older[:0]
	for _, shared := range s.older {
		if shared.users.Load() > 0 {
			used = append(used, shared)
		} else {
			err = errors.Join(err, shared.snapshot.Close())
		}
	}
	clear(s.older[len(used):])
	s.older = used
	return err
}
