package raftlog

import (
	"math"
	"sort"
	"sync"

	"github.com/hashicorp/raft"
)

// Within says how to keep the log's files within about so many bytes, given the last entry
// of the newest snapshot: whether the entries after it fill half of them, so that another
// snapshot is due, and how many entries may stay after a snapshot. That is at least one,
// and math.MaxUint64 while the files are small.
func (s *Store) Within(bytes, snapshot uint64) (due bool, entries uint64, err error) {
	used, err := s.used()
	if err != nil {
		return false, 0, err
	}
	half, bounded := s.sizes.half(bytes, used)
	if !bounded {
		return false, math.MaxUint64, nil
	}
	return s.sizes.after(snapshot) >= half, max(s.sizes.fitting(half), 1), nil
}

// Exceeds reports whether the entries after an index take more than so many bytes of the log's files.
func (s *Store) Exceeds(bytes, index uint64) (bool, error) {
	exceeds, _, err := s.Within(2*min(bytes, math.MaxUint64/2), index)
	return exceeds, err
}

// BytesAfter is the size of the entries after an index.
func (s *Store) BytesAfter(index uint64) uint64 { return s.sizes.after(index) }

// sizes knows the size of each entry in bytes: exactly if it was appended since the log
// was opened, else as the mean of the entries that were there.
type sizes struct {
	mu     sync.Mutex
	first  uint64   // index of the first entry
	before uint64   // offset at which the first entry begins
	ends   []uint64 // offset at which each entry ends
}

// seed sets the entries that a log has when it is opened, count entries with so many bytes
// in total. Call it first.
func (s *sizes) seed(first, count, bytes uint64) {
	s.first, s.before, s.ends = first, 0, make([]uint64, count)
	for i := range s.ends {
		s.ends[i] = bytes * uint64(i+1) / count
	}
}

// appended adds consecutive entries. They replace those from the same index on, and those
// before a gap.
func (s *sizes) appended(logs []*raft.Log) {
	if len(logs) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := logs[0].Index; at < s.first || at > s.first+uint64(len(s.ends)) {
		s.first, s.before, s.ends = at, 0, nil
	} else {
		s.ends = s.ends[:at-s.first]
	}
	end := s.end()
	for _, l := range logs {
		end += uint64(len(l.Data) + len(l.Extensions))
		s.ends = append(s.ends, end)
	}
}

// removed removes the entries from minimum to maximum, which are the first or the last
// ones.
func (s *sizes) removed(minimum, maximum uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.first + uint64(len(s.ends))
	switch {
	case len(s.ends) == 0 || maximum < s.first || minimum >= next:
	case minimum > s.first && maximum >= next-1: // the last ones
		s.ends = s.ends[:minimum-s.first]
	default:
		n := min(maximum+1, next) - s.first
		s.first, s.before, s.ends = s.first+n, s.ends[n-1], s.ends[n:]
	}
}

// has reports whether an entry is in the log.
func (s *sizes) has(index uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return index >= s.first && index < s.first+uint64(len(s.ends))
}

// bounds returns the first and the last entry, zeros if there is none.
func (s *sizes) bounds() (first, last uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.ends) == 0 {
		return 0, 0
	}
	return s.first, s.first + uint64(len(s.ends)) - 1
}

// after is the size of all entries after index.
func (s *sizes) after(index uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case index < s.first:
		return s.end() - s.before
	case index >= s.first+uint64(len(s.ends)):
		return 0
	}
	return s.end() - s.ends[index-s.first]
}

// fitting is the number of last entries that fit into so many bytes.
func (s *sizes) fitting(bytes uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	end := s.end()
	if end-s.before <= bytes {
		return uint64(len(s.ends))
	}
	// The entries after the first one that ends within so many bytes of the end.
	return uint64(len(s.ends) - 1 - sort.Search(len(s.ends), func(i int) bool { return end-s.ends[i] <= bytes }))
}

// half is how many bytes of entries fill half of the bytes that a log may have, given the
// size of its files now: a store can add as much again to an entry. There is no bound
// while the files are smaller than half: the first segment of a WAL log is large whatever
// it holds, so bytes should be several times its size.
func (s *sizes) half(bytes, used uint64) (half uint64, bounded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	half = bytes / 2
	if used <= half {
		return 0, false
	}
	if held := s.end() - s.before; held < used {
		half = uint64(float64(half) * float64(held) / float64(used))
	}
	return max(half, 1), true
}

// end is the offset at which the last entry ends. The lock must be held.
func (s *sizes) end() uint64 {
	if len(s.ends) == 0 {
		return s.before
	}
	return s.ends[len(s.ends)-1]
}
