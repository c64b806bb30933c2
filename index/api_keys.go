package index

import (
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// judgeAPIKey lets a state follow only from the one with the revision before
// it, so that of two changes at once one is refused, and lets none follow from
// a revocation.
func (b *Batch) judgeAPIKey(k *assertion.APIKey, record []byte) (cluster.Outcome, error) {
	prefix := lookup(aboutAPIKey, []byte(k.ID), zero)
	newest, found, err := b.newest(prefix)
	if err != nil {
		return 0, err
	}
	if !found {
		if k.Revision != 1 {
			return cluster.Outdated, nil
		}
		return cluster.Created, nil
	}
	held, ok := newest.Entry.(*assertion.APIKey)
	if ok && !held.Revoked && k.Revision == held.Revision+1 {
		return cluster.Created, nil
	}
	outcome, err := b.existsIfNewest(prefix, k.Kind(), record)
	if outcome == cluster.Created {
		outcome = cluster.Outdated
	}
	return outcome, err
}

// APIKeys returns the newest state of every API key, by id. Keys are not a
// matter of what was known: it is the state of now. The caller must not change the keys.
func (v *View) APIKeys() (newest []*assertion.APIKey, err error) {
	states, err := v.APIKeyStates()
	for i, state := range states {
		if i+1 == len(states) || states[i+1].ID != state.ID {
			newest = append(newest, state)
		}
	}
	return newest, err
}

// apiKeyCache holds the decoded API keys from one change of them to the next.
type apiKeyCache struct {
	// since is the first log index whose state has these keys.
	since uint64

	mu     sync.Mutex
	filled bool
	states []*assertion.APIKey
}

// outdateAPIKeys empties the cache if the batch changes an API key. It must come before the commit, so that no view
// of the new state finds the old keys.
func (b *Batch) outdateAPIKeys() {
	if b.changesAPIKeys {
		b.db.apiKeys.Store(&apiKeyCache{since: max(b.head.applied.Index, b.db.writer.head.applied.Index+1)})
	}
}

// APIKeyStates returns every state that an API key has had, by id and then by revision. They are read once for
// each change of a key, and views get the same pointers until the next one. The caller must not change them.
func (v *View) APIKeyStates() ([]*assertion.APIKey, error) {
	cache := v.db.apiKeys.Load()
	if !v.committed() || v.head.applied.Index < cache.since {
		return v.apiKeyStates(lookup(aboutAPIKey))
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	if !cache.filled {
		states, err := v.apiKeyStates(lookup(aboutAPIKey))
		if err != nil {
			return nil, err
		}
		cache.states, cache.filled = states, true
	}
	return cache.states, nil
}

// APIKeyHistory is APIKeyStates with the place of each state in the log.
func (v *View) APIKeyHistory() ([]assertion.Recorded[*assertion.APIKey], error) {
	present := *v
	present.known = nil
	return allEntries[*assertion.APIKey](&present, lookup(aboutAPIKey))
}

// APIKey returns the newest state of one API key, or cluster.ErrNotFound.
func (v *View) APIKey(id string) (*assertion.APIKey, error) {
	states, err := v.apiKeyStates(lookup(aboutAPIKey, []byte(id), zero))
	if err != nil {
		return nil, err
	}
	if len(states) == 0 {
		return nil, cluster.ErrNotFound
	}
	return states[len(states)-1], nil
}

func (v *View) apiKeyStates(prefix []byte) ([]*assertion.APIKey, error) {
	present := *v
	present.known = nil
	recorded, err := allEntries[*assertion.APIKey](&present, prefix)
	states := make([]*assertion.APIKey, len(recorded))
	for i := range recorded {
		states[i] = recorded[i].Entry
	}
	return states, err
}
