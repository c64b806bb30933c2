package scope

import (
	"hash/maphash"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// remembered bounds the entries of a Cache.
const remembered = 1 << 16

// Cache keeps what takes long to find out and stays true in later states. The zero value is empty,
// and it is safe for concurrent use.
type Cache struct {
	mu    sync.Mutex
	found map[memoKey]assertion.Hash
}

// memoKey is about a source, whose first claim is remembered, or about a step of an import and the
// hash of a prefix that has all its claims.
type memoKey struct {
	about  assertion.Hash
	prefix uint64
}

var prefixSeed = maphash.MakeSeed()

func (m *Cache) get(f memoKey) (assertion.Hash, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	h, ok := m.found[f]
	return h, ok
}

func (m *Cache) put(f memoKey, h assertion.Hash) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.found == nil || len(m.found) == remembered {
		m.found = map[memoKey]assertion.Hash{}
	}
	m.found[f] = h
}
