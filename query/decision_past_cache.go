package query

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// maxCachedSources bounds the sources and values in all cached states. Each takes about 150 bytes.
const maxCachedSources = 200_000

// earlierStateCache keeps the states that were found in the log for decisions on large questions. The log
// before a decision changes only by an erasure. No result depends on the cache.
type earlierStateCache struct {
	mu sync.Mutex
	// states has the one that was used last at its end.
	states []*cachedState
}

// earlierStateKey has what an earlier state depends on, apart from the aliases of values.
type earlierStateKey struct {
	cluster, scope string
	decision       assertion.Commit
	value          assertion.DecidedValue
	purged         uint64
	// names and description are in a form that can be compared.
	names, description string
	tolerance          lens.Tolerance
	hierarchy, aliased bool
}

type cachedState struct {
	key earlierStateKey
	// state is nil if the question was too large.
	state *earlierState
	// commonNames is as in a pastQuestion.
	commonNames map[string]string
}

func (p *pastReader) keyOf(v decidedValue, names []string) (earlierStateKey, error) {
	purged, err := p.r.View.PurgeIndex()
	if err != nil {
		return earlierStateKey{}, err
	}
	description, err := json.Marshal(p.now.Rules.Description)
	return earlierStateKey{
		cluster: p.r.View.ClusterID(), scope: p.r.Scope, decision: v.by.Commit, value: v.DecidedValue, purged: purged,
		names: fmt.Sprintf("%q", names), description: string(description),
		tolerance: p.now.ask.Grouping.Tolerance, hierarchy: p.now.ask.Grouping.Hierarchy, aliased: p.now.Rules.Alias != nil,
	}, err
}

// load returns a cached state if alias, which is that of lens.Rules, still gives its values the same names.
func (c *earlierStateCache) load(key earlierStateKey, alias func(string) string) (_ *earlierState, found bool) {
	cached := c.use(key)
	if cached == nil {
		return nil, false
	}
	for value, common := range cached.commonNames {
		if alias(value) != common {
			return nil, false
		}
	}
	return cached.state, true
}

// use returns the entry for a key, or nil. It forgets those from before an erasure.
func (c *earlierStateCache) use(key earlierStateKey) *cachedState {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.states = slices.DeleteFunc(c.states, func(s *cachedState) bool { return s.key.purged < key.purged })
	at := slices.IndexFunc(c.states, func(s *cachedState) bool { return s.key == key })
	if at < 0 {
		return nil
	}
	cached := c.states[at]
	c.states = append(slices.Delete(c.states, at, at+1), cached)
	return cached
}

func (c *earlierStateCache) store(key earlierStateKey, state *earlierState, commonNames map[string]string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.states = slices.DeleteFunc(c.states, func(s *cachedState) bool { return s.key == key })
	c.states = append(c.states, &cachedState{key, state, maps.Clone(commonNames)})
	size := 0
	for i, s := range slices.Backward(c.states) {
		size += s.size()
		if size > maxCachedSources {
			c.states = slices.Delete(c.states, 0, i+1)
			return
		}
	}
}

// size is at least SampledForSources, which also bounds the number of entries.
func (s *cachedState) size() int {
	size := len(s.commonNames)
	if s.state != nil {
		size += len(s.state.weights) + len(s.state.rivals)
	}
	return max(size, SampledForSources)
}
