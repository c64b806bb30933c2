package index

import (
	"bytes"
	"maps"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// Some reads need a fact about all aliases or all decisions that no key leads to, such as which sources
// have matched records. A summary holds such a fact in memory. The first read makes it from the keys, and
// later reads add what has been stored since. It also covers entries that a view does not know or that no
// longer hold, so it only tells a reader where to look.

const (
	maxSummaries = 256
	// A summary is kept if it took at least leastSummarizedKeys to make, and has at most maxSummaryItems.
	leastSummarizedKeys = 32
	maxSummaryItems     = 1024
)

// summaryRule says how a summary follows from the lookups of aliases or decisions.
type summaryRule struct {
	name     string
	prefixes [][]byte
	// item returns what a key with one of the prefixes adds to the summary, or "".
	item func(key []byte) string
}

// summary does not change once other reads can see it.
type summary struct {
	// items has the sequence of the first entry for each item.
	items map[string]seq
	// made is the log index at which the keys were read, and through the one up to which it is complete.
	made, through uint64
	// keys is how many it would take to make it again.
	keys int
}

// summaries are those of an index, by the names of their rules.
type summaries struct {
	mu   sync.Mutex
	held map[string]*summary
}

func (all *summaries) get(name string) *summary {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.held[name]
}

func (all *summaries) put(name string, s *summary) {
	all.mu.Lock()
	defer all.mu.Unlock()
	old := all.held[name]
	if old != nil && old.through >= s.through {
		return
	}
	if s.keys < leastSummarizedKeys || len(s.items) > maxSummaryItems {
		delete(all.held, name)
		return
	}
	if all.held == nil || old == nil && len(all.held) == maxSummaries {
		all.held = map[string]*summary{}
	}
	all.held[name] = s
}

// summarize returns the items of a summary, which the caller must not change.
func (v *View) summarize(rule summaryRule) (_ map[string]seq, err error) {
	s, applied := v.db.summaries.get(rule.name), v.head.applied.Index
	switch {
	case s == nil:
	case applied < s.made: // an erasure in between may have removed keys that the view has
		s = nil
	case applied > s.through:
		s, err = v.extendSummary(rule, *s)
	}
	if s == nil && err == nil {
		s, err = v.makeSummary(rule)
	}
	if err != nil {
		return nil, err
	}
	v.db.summaries.put(rule.name, s)
	return s.items, nil
}

func (v *View) makeSummary(rule summaryRule) (*summary, error) {
	s := &summary{items: map[string]seq{}, made: v.head.applied.Index, through: v.head.applied.Index}
	for _, prefix := range rule.prefixes {
		if v.certainlyLacks(prefix) {
			continue
		}
		err := v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
			s.add(rule.item(k), seq(k[len(k)-seqLen:]))
			return false, nil
		})
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *summary) add(item string, at seq) {
	s.keys++
	first, known := s.items[item]
	if item != "" && (!known || bytes.Compare(at[:], first[:]) < 0) {
		s.items[item] = at
	}
}

// extendSummary adds the entries that the view has beyond a summary. It returns nil if one of them is an
// erasure, which may have removed items, or if making the summary again is cheaper.
func (v *View) extendSummary(rule summaryRule, s summary) (*summary, error) {
	start := newSeq(assertion.Position{Index: s.through + 1})
	s.items, s.through = maps.Clone(s.items), v.head.applied.Index
	left, outdated := s.keys, false
	err := v.db.walkGroupsFrom(v.snapshot, []byte{spaceEntry}, key(spaceEntry, start[:]), seqLen, func(k, value []byte) (bool, error) {
		kind, at := kindOf(value), seq(k[1:])
		left--
		if left < 0 || kind == assertion.KindErasure {
			outdated = true
			return false, errStop
		}
		if kind != assertion.KindAlias && kind != assertion.KindSettlement {
			return false, nil
		}
		e, err := decodeEntry(at, value)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
		for _, found := range lookups(e.Entry, at) {
			if slices.ContainsFunc(rule.prefixes, func(prefix []byte) bool { return bytes.HasPrefix(found, prefix) }) {
				s.add(rule.item(found), at)
			}
		}
		return false, nil
	})
	if outdated || err != nil {
		return nil, err
	}
	return &s, nil
}

// namesInKey returns the two names in the lookup of an alias or a decision.
func namesInKey(k []byte) (first, second []byte) {
	first, second, _ = bytes.Cut(k[2:len(k)-seqLen-len(zero)], zero)
	return first, second
}
