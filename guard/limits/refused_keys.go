package limits

import (
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// refusalMemory is how long a key still counts as being refused once the wait that it was given is over.
const refusalMemory = time.Minute

// refusedKeys remembers one refusal of each API key. What is left of a key's quota does not show that
// the key is refused for its rate, or for the quota of a signer.
type refusedKeys struct {
	mu   sync.Mutex
	byID map[string]keyRefusal
}

type keyRefusal struct {
	code     string
	revision uint64 // of the key
	until    time.Time
}

// refuseKey is refuse for a request that may have an API key. Of several refusals, it remembers the one that lasts longest.
func (l *Limits) refuseKey(key *assertion.APIKey, limit string, r Refusal) error {
	if key == nil || assertion.IsPerson(key.ID) {
		return l.refuse(limit, r)
	}
	latest := keyRefusal{code: r.Code, revision: key.Revision, until: l.node.Now().Add(r.Wait + refusalMemory)}

	l.refused.mu.Lock()
	defer l.refused.mu.Unlock()
	known := l.refused.byID[key.ID]
	if latest.revision > known.revision || latest.until.After(known.until) {
		l.refused.byID[key.ID] = latest
	}
	return l.refuse(limit, r)
}

// RefusedWith returns the error code with which a limit of this node is refusing an API key, or "".
// A change of the key, such as a higher quota, clears it.
func (l *Limits) RefusedWith(key *assertion.APIKey) string {
	l.refused.mu.Lock()
	defer l.refused.mu.Unlock()

	known := l.refused.byID[key.ID]
	if known.revision != key.Revision || l.node.Now().After(known.until) {
		return ""
	}
	return known.code
}
