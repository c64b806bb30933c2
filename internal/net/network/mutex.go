package network

import "sync"

// Mutex is a lock that may be held while its holder waits for the network. A goroutine that waits for a
// sync.Mutex keeps a simulated clock from moving, so such a holder would never get its answer. The zero
// value is unlocked.
type Mutex struct {
	mu       sync.Mutex
	unlocked sync.Cond
	locked   bool
}

// Lock waits until it has the lock.
func (m *Mutex) Lock() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.unlocked.L == nil {
		m.unlocked.L = &m.mu
	}
	for m.locked {
		m.unlocked.Wait()
	}
	m.locked = true
}

// Unlock releases the lock.
func (m *Mutex) Unlock() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.locked = false
	m.unlocked.Signal()
}
