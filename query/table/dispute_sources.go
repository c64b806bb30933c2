package table

import (
	"strings"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

const (
	shortSourceLen = 8
	// maxSourceSets bounds the sets that are remembered for sharing.
	maxSourceSets = 4096
)

// sourceSet has the sources of some claims. It is safe for concurrent use.
type sourceSet struct {
	// claims are their positions. Only these are saved, because the hash of a source may be that of a name.
	claims []assertion.Position
	// hashes has the first bytes of each source's hash. In a set that was loaded, it is nil until it is needed.
	hashes atomic.Pointer[string]
}

func shortSources(claims []*assertion.Assertion) string {
	short := make([]string, 0, len(claims))
	for _, c := range claims {
		short = append(short, string(c.SourceHash[:shortSourceLen]))
		if named := c.NamedSource(); named != c.SourceHash {
			short = append(short, string(named[:shortSourceLen]))
		}
	}
	return strings.Join(query.SortedSet(short), "")
}

// sourceSets finds sets by their hashes. The questions of a table mostly rest on the same sources, so
// they share one set.
type sourceSets map[string]*sourceSet

func (sets sourceSets) of(claims []*assertion.Claim) *sourceSet {
	stated := make([]*assertion.Assertion, len(claims))
	for i, c := range claims {
		stated[i] = &c.Assertion
	}
	hashes := shortSources(stated)
	if known := sets[hashes]; known != nil {
		return known
	}
	set := &sourceSet{claims: make([]assertion.Position, len(claims))}
	for i, c := range claims {
		set.claims[i] = c.Commit.Position
	}
	set.hashes.Store(new(hashes))
	if len(sets) >= maxSourceSets {
		clear(sets)
	}
	sets[hashes] = set
	return set
}

// has reports whether the set has a source, if it can tell. It cannot if it is nil, or if it was loaded
// and one of its claims has been erased.
func (s *sourceSet) has(view query.View, source assertion.Hash) (found, known bool, _ error) {
	if s == nil {
		return false, false, nil
	}
	if s.hashes.Load() == nil {
		if err := s.read(view); err != nil {
			return false, false, err
		}
	}
	hashes := *s.hashes.Load()
	for rest := hashes; rest != "" && !found; rest = rest[shortSourceLen:] {
		found = rest[:shortSourceLen] == string(source[:shortSourceLen])
	}
	return found, hashes != "", nil
}

// read fills in the hashes. It leaves them empty if a claim is missing.
func (s *sourceSet) read(view query.View) error {
	var claims []*assertion.Assertion
	for _, at := range s.claims {
		record, err := view.EntryAt(at)
		if err != nil {
			return err
		}
		claim, ok := record.(*assertion.Assertion)
		if !ok {
			claims = nil
			break
		}
		claims = append(claims, claim)
	}
	s.hashes.Store(new(shortSources(claims)))
	return nil
}
