package job

import (
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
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
	// joinsDigest is zero until joins has worked it out.
	joinsDigest fingerprint
}

func newLineage(joined importer.Entities, descriptions []*assertion.Schema) *lineage {
	l := &lineage{entities: joined, predicates: map[string]string{}, originals: map[*Source]map[fingerprint][]original{}}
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

// listenTo returns the compare.Options.OnClaim for a source that others copy. Its first call replaces
// what an earlier comparison has told of that source.
func (l *lineage) listenTo(s *Source) func(*assertion.Assertion, assertion.Hash) {
	heard := map[fingerprint][]original{}
	return func(claim *assertion.Assertion, hash assertion.Hash) {
		l.originals[s] = heard
		q := l.question(claim)
		heard[q] = append(heard[q], original{fingerprintOf(claim.Object.Canonical()), hash})
	}
}

// joins returns a copy of digestOfJoins, which it works out only once.
func (l *lineage) joins() []byte {
	if l.joinsDigest == (fingerprint{}) {
		l.joinsDigest = l.digestOfJoins()
	}
	return slices.Clone(l.joinsDigest[:])
}

// digestOfJoins stands for the names that are joined, whichever is the root of each entity.
func (l *lineage) digestOfJoins() fingerprint {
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
