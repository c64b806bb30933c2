package job

import (
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
)

// fingerprint stands for a question or a value.
type fingerprint [16]byte

func fingerprintOf(b []byte) fingerprint {
	sum := blake3.Sum256(b)
	return fingerprint(sum[:])
}

// original is a claim that others may copy.
type original struct {
	value fingerprint
	hash  assertion.Hash
}

// lineage finds the claims that the claims of a copying source rest on.
type lineage struct {
	entities   importer.Entities
	predicates map[string]string // the main name for each other name
	originals  map[*Source]map[fingerprint][]original
}

func newLineage(joined importer.Entities, descriptions []*assertion.Predicate) *lineage {
	l := &lineage{joined, map[string]string{}, map[*Source]map[fingerprint][]original{}}
	for _, p := range descriptions {
		for _, alias := range p.Aliases {
			l.predicates[alias] = p.Name
		}
	}
	return l
}

func (l *lineage) question(claim *assertion.Assertion) fingerprint {
	predicate, renamed := l.predicates[claim.Predicate]
	if !renamed {
		predicate = claim.Predicate
	}
	return fingerprintOf([]byte(l.entities.Root(claim.Subject) + "\x00" + predicate))
}

// attach makes the claims of a source derive from those that it copies. If it is copied itself, it returns
// a function for importer.Snapshot.Stands. What that has heard before stays unless it is called.
func (l *lineage) attach(s *Source, how *importer.Snapshot) (stands func(mapping.Unsigned, func() assertion.Hash)) {
	for _, copied := range s.copies {
		how.Copies = append(how.Copies, &copied.compared)
	}
	if len(s.copies) > 0 {
		s.Plan.Amend, how.Joins = func(claim *assertion.Assertion) { l.derive(s, claim) }, l.joins()
	}
	if !s.copied {
		return nil
	}
	heard := map[fingerprint][]original{}
	return func(u mapping.Unsigned, hash func() assertion.Hash) {
		l.originals[s] = heard
		l.note(s, u.Claim, hash())
	}
}

// joins stands for the names that are joined, whichever is the root of each entity.
func (l *lineage) joins() fingerprint {
	members := map[string][]string{}
	for _, name := range slices.Collect(maps.Keys(l.entities)) {
		root := l.entities.Root(name)
		members[root] = append(members[root], name)
	}
	var entities []string
	for root, names := range members {
		entities = append(entities, fmt.Sprintf("%q", slices.Sorted(slices.Values(append(names, root)))))
	}
	slices.Sort(entities)
	return fingerprintOf(fmt.Appendf(nil, "%s %q", entities, l.predicates))
}

// note records the hash under which a claim of a copied source stands.
func (l *lineage) note(s *Source, claim *assertion.Assertion, hash assertion.Hash) {
	q := l.question(claim)
	l.originals[s][q] = append(l.originals[s][q], original{fingerprintOf(claim.Object.Canonical()), hash})
}

// derive names the claims on the same question of the sources that s copies. Of each source's,
// those with the very same value are enough, if there are any.
func (l *lineage) derive(s *Source, claim *assertion.Assertion) {
	q, value := l.question(claim), fingerprintOf(claim.Object.Canonical())
	claim.DerivedFrom = nil
	for _, copied := range s.copies {
		originals := l.originals[copied][q]
		exact := slices.ContainsFunc(originals, func(o original) bool { return o.value == value })
		for _, o := range originals {
			if (!exact || o.value == value) && len(claim.DerivedFrom) < assertion.MaxDerivedFrom && !slices.Contains(claim.DerivedFrom, o.hash) {
				claim.DerivedFrom = append(claim.DerivedFrom, o.hash)
			}
		}
	}
}
