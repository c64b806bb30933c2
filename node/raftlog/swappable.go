package raftlog

import (
	"sync"

	"github.com/hashicorp/raft"
)

// swappable is an engine that Purge can replace while raft uses it.
type swappable struct {
	writes   sync.Mutex // held by every write, and while a copy is completed
	removals uint64     // calls of DeleteRange; guarded by writes

	mu    sync.RWMutex // with writes, guards inner; reads do not wait for writes
	inner engine
}

func (s *swappable) current() engine {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner
}

// FirstIndex implements raft.LogStore.
func (s *swappable) FirstIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.FirstIndex()
}

// LastIndex implements raft.LogStore.
func (s *swappable) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.LastIndex()
}

// GetLog implements raft.LogStore.
func (s *swappable) GetLog(index uint64, entry *raft.Log) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.GetLog(index, entry)
}

// Get implements raft.StableStore.
func (s *swappable) Get(key []byte) ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.Get(key)
}

// GetUint64 implements raft.StableStore.
func (s *swappable) GetUint64(key []byte) (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.GetUint64(key)
}

// StoreLogs implements raft.LogStore.
func (s *swappable) StoreLogs(logs []*raft.Log) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.inner.StoreLogs(logs)
}

// DeleteRange implements raft.LogStore.
func (s *swappable) DeleteRange(minimum, maximum uint64) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	s.removals++
	return s.inner.DeleteRange(minimum, maximum)
}

// Set implements raft.StableStore.
func (s *swappable) Set(key, value []byte) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.inner.Set(key, value)
}

// SetUint64 implements raft.StableStore.
func (s *swappable) SetUint64(key []byte, value uint64) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.inner.SetUint64(key, value)
}

// Close implements io.Closer.
func (s *swappable) Close() error { return s.current().Close() }
