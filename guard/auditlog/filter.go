package auditlog

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Filter selects reads. The zero value selects all, and a gap passes every filter.
type Filter struct {
	// Readers are the ids of API keys and persons.
	Readers []string `json:"readers,omitempty"`
	// Subjects are the names of a subject, or a prefix that ends in *.
	Subjects []string `json:"subjects,omitempty"`
	// Claims are those on the Subjects. MoreClaims says that they are not all.
	Claims     []assertion.Hash `json:"claims,omitempty"`
	MoreClaims bool             `json:"more_claims,omitempty"`
	// BroaderAliases are the names of the subjects that the Subjects are below, with all their aliases.
	BroaderAliases []string `json:"broader_aliases,omitempty"`
	// Outsiders are the API keys whose prefix has always kept them from the Subjects.
	Outsiders []string `json:"outsiders,omitempty"`
}

// Reach is what its route declares about a read. The zero value may cover any subject.
type Reach struct {
	// Subjects are the names, and the prefixes that end in *, to which the request has limited the read.
	Subjects []string
	// CitesAll says that the record cites a claim for each value that the response showed, as far as it has room.
	CitesAll bool
}

type matcher struct {
	Filter
	reachOf func(*v1.AuditRecord) Reach
	claims  map[assertion.Hash]bool
	broader map[string]bool
}

func newMatcher(f Filter, reachOf func(*v1.AuditRecord) Reach) matcher {
	m := matcher{f, reachOf, map[assertion.Hash]bool{}, map[string]bool{}}
	for _, claim := range f.Claims {
		m.claims[claim] = true
	}
	for _, name := range slices.Concat(Broader(f.Subjects), f.BroaderAliases) { // a node of 0.10 sends no aliases
		m.broader[name] = true
	}
	return m
}

// mark reports whether a read passes, and notes in it if it only may have covered the subject.
func (m matcher) mark(read *v1.AuditRecord) bool {
	if read.Gap != nil {
		return true
	}
	if len(m.Readers) > 0 && !slices.ContainsFunc(m.Readers, func(id string) bool { return strings.EqualFold(id, read.KeyID) }) {
		return false
	}
	if len(m.Subjects) == 0 {
		return true
	}

	reach := m.reachOf(read)
	cites := slices.ContainsFunc(read.Claims, func(claim assertion.Hash) bool { return m.claims[claim] })
	if cites || m.anySubject(reach.Subjects, Covers) {
		read.MayCover = read.ConsoleScan
		return true
	}

	read.MayCover = m.mayCover(read, reach)
	return read.MayCover
}

// mayCover reports whether a read may have shown the subject, although it neither names nor cites it.
func (m matcher) mayCover(read *v1.AuditRecord, reach Reach) bool {
	if slices.Contains(m.Outsiders, read.KeyID) {
		return false
	}
	if read.FollowedReferences {
		return true
	}

	recordIsFull := len(read.Claims) >= v1.MaxAuditedClaims
	mayCiteUnknown := m.MoreClaims && len(read.Claims) > 0
	if reach.CitesAll && !recordIsFull && !mayCiteUnknown {
		return false
	}

	namesBroader := slices.ContainsFunc(reach.Subjects, func(name string) bool { return m.broader[name] })
	return len(reach.Subjects) == 0 || m.anySubject(reach.Subjects, Overlap) || namesBroader
}

func (m matcher) anySubject(asked []string, related func(subject, asked string) bool) bool {
	return slices.ContainsFunc(m.Subjects, func(subject string) bool {
		return slices.ContainsFunc(asked, func(name string) bool { return related(subject, name) })
	})
}

// Broader returns the subjects that some subjects or prefixes are below, as a:b/c is below a and a:b.
func Broader(subjects []string) (broader []string) {
	for _, subject := range subjects {
		for i, c := range subject {
			if i > 0 && (c == ':' || c == '/') {
				broader = append(broader, subject[:i])
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(broader)))
}

// Covers reports whether a pattern is a name, or ends in * and has a prefix of it.
func Covers(pattern, name string) bool {
	prefix, isPrefix := strings.CutSuffix(pattern, "*")
	return name == pattern || isPrefix && strings.HasPrefix(name, prefix)
}

// Overlap reports whether some name fits two patterns.
func Overlap(a, b string) bool { return Covers(a, b) || Covers(b, a) }
