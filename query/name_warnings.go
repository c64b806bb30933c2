package query

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// maxWarnedSpellings bounds the existing spellings that a warning lists.
const maxWarnedSpellings = 5

// recentNames remembers the hashes of names that this node has written, so that a write
// with familiar names reads nothing. A name that was pushed out is simply checked again.
// Each name has a set of slots, because two busy names that shared a single one would
// push each other out for ever.
type recentNames [1 << 11][8]atomic.Uint64

var RecentSeed = maphash.MakeSeed()

// add records a name for a key's scope, and reports whether it was absent.
func (n *recentNames) add(scope, field, name string) bool {
	hash := maphash.Comparable(RecentSeed, [...]string{scope, field, name})
	set := &n[hash%uint64(len(n))]
	for i := range set {
		if set[i].Load() == hash {
			return false
		}
	}
	for i := range set { // the oldest drops out at the end
		hash = set[i].Swap(hash)
	}
	return true
}

// NameWarnings returns the warnings for the claims that one request has created, each on
// the first claim with the name. Unless there is a near name, it reads only keys.
func (r Reader) NameWarnings(created ...*assertion.Assertion) (map[*assertion.Assertion][]v1.NameWarning, error) {
	var warnings map[*assertion.Assertion][]v1.NameWarning
	var written map[assertion.Hash]int
	for _, field := range []*NameField{&SubjectField, &PredicateField} {
		var names []string
		for _, claim := range created {
			if name := field.of(claim); !assertion.IsReserved(claim.Predicate) && r.Sees(claim.Subject) && r.Engine.written.add(r.Scope, field.Label, name) {
				names = append(names, name)
			}
		}
		if len(names) == 0 {
			continue
		}
		spellings, err := field.Spellings(r.View, SortedSet(slices.Clone(names))...)
		if err != nil {
			return nil, err
		}
		similar, alike := r.similarNames(field), map[string][]string(nil)
		for _, name := range names {
			others, err := similar(name)
			if err != nil {
				return nil, err
			}
			others = slices.DeleteFunc(others, func(other string) bool { return slices.Contains(spellings[name], other) })
			if len(others) > 0 {
				if alike == nil {
					alike = map[string][]string{}
				}
				alike[name] = others
			}
		}
		if len(spellings)+len(alike) > 0 && written == nil {
			warnings, written = map[*assertion.Assertion][]v1.NameWarning{}, map[assertion.Hash]int{}
			for i, claim := range created {
				written[claim.ContentHash()] = i
			}
		}
		for i, claim := range created {
			name := field.of(claim)
			for _, near := range [...]struct {
				names    map[string][]string
				relation string
			}{{spellings, "differs only in spelling from"}, {alike, "is similar to"}} {
				if near.names[name] == nil {
					continue
				}
				existing, err := r.earlierSpellings(field, name, near.names[name], func(h assertion.Hash) bool {
					at, inRequest := written[h]
					return !inRequest || at < i
				})
				if err != nil {
					return nil, err
				}
				delete(near.names, name)
				if len(existing) > 0 {
					warnings[claim] = append(warnings[claim], v1.NameWarning{Field: field.Label, Name: name, Existing: existing,
						Message: fmt.Sprintf("the new %s %q %s %s; their claims are not read together", field.Label, name, near.relation, QuoteAll(existing))})
				}
			}
		}
	}
	return warnings, nil
}

// earlierSpellings returns the spellings that have an earlier claim and are not joined to
// name. It returns none if name has an earlier claim itself.
func (r Reader) earlierSpellings(field *NameField, name string, spellings []string, earlier func(assertion.Hash) bool) ([]string, error) {
	inUse := func(name string) (found bool, err error) {
		if f, ok := field.Claims(r.Scope, name); ok {
			_, err = r.Walk(f, v1.MaxBatchClaims+1, func(claim *assertion.Claim) bool {
				found = earlier(claim.Hash)
				return !found
			})
		}
		return found, err
	}
	if used, err := inUse(name); used || err != nil {
		return nil, err
	}
	joined, err := field.Joined(r, name)
	if err != nil {
		return nil, err
	}
	apart := slices.DeleteFunc(spellings, func(other string) bool { return slices.Contains(joined, other) })
	return paging.Keep(apart, maxWarnedSpellings, inUse)
}

func QuoteAll(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = strconv.Quote(name)
	}
	return strings.Join(quoted, ", ")
}
