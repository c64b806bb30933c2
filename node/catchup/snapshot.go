package catchup

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

var (
	// ErrNoRoom means that a node's disk is too full for the leader's snapshot.
	ErrNoRoom = errors.New("the node has no room for the leader's snapshot")
	// ErrAborted means that the leader has ended a transfer itself.
	ErrAborted = errors.New("the leader has ended the transfer")
)

// Room is how large a snapshot may be on a disk with so many free bytes. The node keeps its old
// state until the new one is whole, and min-free-disk must still be free then.
func Room(free, minFree uint64) uint64 { return max(free, minFree) - minFree }

// CheckRoom returns ErrNoRoom if a snapshot does not fit.
func CheckRoom(size, room uint64) error {
	if size <= room {
		return nil
	}
	return fmt.Errorf("%w: that needs %s free in addition to min-free-disk, and the node has %s; make space on its disk, and the transfer starts by itself",
		ErrNoRoom, mebibytes(size), mebibytes(room))
}

// Snapshot is the content of a snapshot on its way to a follower.
type Snapshot struct {
	content io.Reader
	size    uint64
	opened  time.Time
	sent    atomic.Uint64
	aborted atomic.Pointer[error]
}

// Read implements io.Reader. It fails with ErrAborted once the leader has ended the transfer.
func (s *Snapshot) Read(p []byte) (int, error) {
	if reason := s.aborted.Load(); reason != nil {
		return 0, *reason
	}
	n, err := s.content.Read(p)
	s.sent.Add(uint64(n))
	if closer, ok := s.content.(io.Closer); ok && errors.Is(err, io.EOF) {
		_ = closer.Close() // so that a purge need not wait until the follower has installed it
	}
	return n, err
}

func (s *Snapshot) abort(reason error) {
	reason = fmt.Errorf("%w: %w", ErrAborted, reason)
	s.aborted.CompareAndSwap(nil, &reason)
}

// BeginSnapshot keeps the log that follows a snapshot. The caller sends what the result reads, and
// then calls EndSnapshot. opened is when raft chose this snapshot.
func (f *Followers) BeginSnapshot(id raft.ServerID, request *raft.InstallSnapshotRequest, content io.Reader, opened time.Time) *Snapshot {
	f.mu.Lock()
	defer f.mu.Unlock()
	m := f.member(id)
	if m.snapshot != nil {
		m.snapshot.abort(errors.New("it sends a snapshot of a later term"))
	}
	m.snapshot = &Snapshot{content: content, size: uint64(request.Size), opened: opened}
	m.has, m.advancedAt = request.LastLogIndex, f.cfg.Now()
	m.behind, m.kept, m.failure = true, true, nil
	return m.snapshot
}

// EndSnapshot notes the outcome of a transfer. After a failure nothing is kept, because the next
// attempt takes the newest snapshot.
func (f *Followers) EndSnapshot(id raft.ServerID, snapshot *Snapshot, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m := f.member(id)
	if m.snapshot != snapshot {
		return
	}
	m.snapshot, m.advancedAt, m.failure = nil, f.cfg.Now(), err
	m.kept = m.kept && err == nil
}

// CannotBegin notes why a follower that needs a snapshot is not sent one.
func (f *Followers) CannotBegin(id raft.ServerID, reason error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m := f.member(id)
	m.behind, m.kept, m.failure, m.givenUp = true, false, reason, nil
}

// AbortSnapshots ends the transfers of snapshots that were opened before a time. If this node still leads, raft starts
// them again with the newest snapshot.
func (f *Followers) AbortSnapshots(before time.Time, reason error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, m := range f.members {
		if m.snapshot != nil && m.snapshot.opened.Before(before) {
			m.snapshot.abort(reason)
		}
	}
}
