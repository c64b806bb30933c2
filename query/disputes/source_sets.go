package disputes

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

// hasSource reports whether the claims of a dispute have a source, unless they are too many to tell.
func (d *dispute) hasSource(r query.Reader, source assertion.Hash) (found, known bool, _ error) {
	if d.sources == nil {
		return false, false, nil
	}
	if d.sources.hashes.Load() == nil {
		hashes, err := d.readSources(r.Unscoped())
		if err != nil {
			return false, false, err
		}
		d.sources.hashes.Store(&hashes)
	}
	hashes := *d.sources.hashes.Load()
	for rest := hashes; rest != "" && !found; rest = rest[shortSourceLen:] {
		found = rest[:shortSourceLen] == string(source[:shortSourceLen])
	}
	return found, hashes != "", nil
}

// readSources returns the hashes of a set that was loaded. Its positions may be those of another
// dispute. If one of them has been erased, the dispute's own claims have the same sources.
func (d *dispute) readSources(r query.Reader) (string, error) {
	var claims []*assertion.Assertion
	for _, at := range d.sources.claims {
		record, err := r.View.EntryAt(at)
		if err != nil {
			return "", err
		}
		if claim, ok := record.(*assertion.Assertion); ok {
			claims = append(claims, claim)
		}
	}
	if len(claims) == len(d.sources.claims) {
		return shortSources(claims), nil
	}
	again := &dispute{Question: d.Question}
	if err := judgeDispute(r, again, sourceSets{}); err != nil || again.sources == nil {
		return "", err
	}
	return *again.sources.hashes.Load(), nil
}
