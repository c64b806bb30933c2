package raftlog

import (
	"sync"

	"github.com/hashicorp/raft"
)

// swappableEngine is an engine that Purge can replace while raft uses it.
type swappableEngine struct {
	writes   sync.Mutex // held by every write, and while a copy is completed
	removals uint64     // calls of DeleteRange; guarded by writes

	mu    sync.RWMutex // with writes, guards inner; reads do not wait for writes
	inner engine
}

func (s *swappableEngine) current() engine {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner
}

func (s *swappableEngine) removalsSoFar() uint64 {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.removals
}

// FirstIndex implements raft.LogStore.
func (s *swappableEngine) FirstIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.FirstIndex()
}

// LastIndex implements raft.LogStore.
func (s *swappableEngine) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.LastIndex()
}

// GetLog implements raft.LogStore.
func (s *swappableEngine) GetLog(index uint64, entry *raft.Log) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.GetLog(index, entry)
}

// Get implements raft.StableStore.
func (s *swappableEngine) Get(key []byte) ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.Get(key)
}

// GetUint64 implements raft.StableStore.
func (s *swappableEngine) GetUint64(key []byte) (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inner.GetUint64(key)
}

// StoreLogs implements raft.LogStore.
func (s *swappableEngine) StoreLogs(logs []*raft.Log) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.inner.StoreLogs(logs)
}

// DeleteRange implements raft.LogStore.
func (s *swappableEngine) DeleteRange(minimum, maximum uint64) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	s.removals++
	return s.inner.DeleteRange(minimum, maximum)
}

// Set implements raft.StableStore.
func (s *swappableEngine) Set(key, value []byte) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.inner.Set(key, value)
}

// SetUint64 implements raft.StableStore.
func (s *swappableEngine) SetUint64(key []byte, value uint64) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	return s.inner.SetUint64(key, value)
}

// Close implements io.Closer.
func (s *swappableEngine) Close() error { return s.current().Close() }
