package raftlog

import (
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Appends wait while a Bolt log removes entries, so old entries go in steps. One rule paces them: while appends go
// on, a removal takes small steps and pauses between them, but it frees removalLead times the bytes that are appended
// meanwhile. If it falls behind that, it leaves out the pauses and takes larger steps.
//
// For example, a step of 256 KiB takes 3 ms, and is followed by a pause of 27 ms. That frees 8 MiB a second, which is
// enough for appends of 2 MiB a second. If 200 KiB were appended in the pause, the next step would be 800 KiB, less
// what the removal is ahead. Appends reuse the freed pages, so the file does not grow during a removal.
//
// If nothing is appended, or the removal is urgent, it takes the largest steps without a pause.
const (
	removalLead = 4

	// A small step has at least these bytes and entries. Each step costs two syncs and rewrites a few of the entries
	// after it, so there must not be too many.
	smallStepBytes   = 256 << 10
	smallStepEntries = 16

	// No step goes on beyond these bytes or entries.
	largestStepBytes   = 4 << 20
	largestStepEntries = 1024

	// A pause is pauseFactor times as long as its step, up to longestPause.
	pauseFactor  = 9
	longestPause = 100 * time.Millisecond

	// appendsIdleAfter is how long after the last append a log counts as idle.
	appendsIdleAfter = time.Second

	// movedByRemoval is how many large entries a removal may move: the rest of its last page, and the next page.
	movedByRemoval = 4
)

// appendMeter measures the appends since a log was opened.
type appendMeter struct {
	mu    sync.Mutex
	bytes int64
	last  time.Time
}

func (m *appendMeter) add(logs []*raft.Log) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, entry := range logs {
		m.bytes += int64(len(entry.Data))
	}
	m.last = time.Now()
}

// read returns the bytes that were appended, and whether appends go on.
func (m *appendMeter) read() (bytes int64, active bool) {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.bytes, time.Since(m.last) < appendsIdleAfter
}

// DeleteRange removes the entries from minimum to maximum, which must be the first or the
// last ones. Old entries are removed in steps, oldest first, so a crash in between leaves
// no gap. That can take a minute while appends go on, unless Options.RemovalUrgent says otherwise.
func (s *Store) DeleteRange(minimum, maximum uint64) error {
	return s.remove(minimum, maximum, func() bool { return s.o.RemovalUrgent != nil && s.o.RemovalUrgent() })
}

// remove is DeleteRange. It asks urgent before each step.
func (s *Store) remove(minimum, maximum uint64, urgent func() bool) error {
	if s.bolt() == nil {
		defer pinSegments(s.dir)()
		return s.deleteRange(minimum, maximum)
	}

	last, err := s.LastIndex()
	if err != nil {
		return fmt.Errorf("remove entries from the raft log: %w", err)
	}
	if maximum >= last {
		return s.deleteRange(minimum, maximum)
	}
	return s.removeInSteps(minimum, maximum, urgent)
}

// removeInSteps removes old entries from a Bolt log, by the rule at the top of this file.
func (s *Store) removeInSteps(minimum, maximum uint64, urgent func() bool) error {
	before, _ := s.appends.read()
	var removed int64

	// behind is how many bytes the removal should have freed by now, and has not.
	behind := func() int64 {
		appended, active := s.appends.read()
		if !active || urgent() {
			return largestStepBytes
		}
		return removalLead*(appended-before) - removed
	}

	for minimum <= maximum {
		began := time.Now()
		end, size := s.readStep(minimum, maximum, max(behind(), smallStepBytes))
		if err := s.deleteRange(minimum, end); err != nil {
			return err
		}
		minimum = end + 1
		removed += size

		if minimum <= maximum && behind() <= 0 {
			time.Sleep(min(pauseFactor*time.Since(began), longestPause))
		}
	}
	return nil
}

// readStep returns the last entry and the size of a step that should remove about wanted bytes. It brings all that the
// step touches into the page cache while appends go on. On a cold file each entry costs a read from the disk, because
// bbolt turns read-ahead off. A damaged entry is left for the removal to find.
func (s *Store) readStep(first, maximum uint64, wanted int64) (end uint64, size int64) {
	var entry raft.Log // its buffer is reused
	read := func(index uint64) int64 {
		entry.Data = entry.Data[:0]
		_ = reading(func() error { return s.engine.GetLog(index, &entry) })
		return int64(len(entry.Data))
	}

	maximum = min(maximum, first+largestStepEntries-1)
	for end = first; ; end++ {
		size += read(end)

		enough := size >= wanted && end-first+1 >= smallStepEntries
		if enough || size >= largestStepBytes || end == maximum {
			break
		}
	}

	for at := end + 1; at <= end+movedByRemoval; at++ {
		read(at)
	}
	return end, size
}

// deleteRange removes entries in one write.
func (s *Store) deleteRange(minimum, maximum uint64) error {
	err := s.write("the removal of entries from the raft log", func() error { return s.engine.DeleteRange(minimum, maximum) })
	if err == nil && s.o.Kind == Bolt {
		err = s.checkRemoved(minimum, maximum)
	}
	if err == nil {
		s.sizes.removed(minimum, maximum)
	}
	return err
}
