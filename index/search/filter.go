package search

import (
	"math"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Filter narrows a search. A zero field keeps all questions.
type Filter struct {
	// Subject is any name of an entity, or a prefix if SubjectPrefix is set.
	Subject       string
	SubjectPrefix bool
	// Predicate is any name of a predicate.
	Predicate string
	// One visible claim has to meet all of these. Since and Until bound its commit, in unix
	// seconds, inclusive.
	Source *assertion.Hash
	// Agent is the first key of its line.
	Agent        *assertion.AgentID
	Class        *assertion.SourceClass
	Since, Until *uint64
	// Disputed and Settled, if either is set, drop the questions that certainly are neither.
	// The caller has to resolve the rest.
	Disputed, Settled bool
}

func (f *Filter) period() (since, until uint64) {
	until = math.MaxUint64
	if f.Since != nil {
		since = *f.Since
	}
	if f.Until != nil {
		until = *f.Until
	}
	return since, until
}

func (f *Filter) ofClaims() assertion.Filter {
	return assertion.Filter{Source: f.Source, Agent: f.Agent, SourceClass: f.Class}
}

func (f *Filter) narrowsClaims() bool {
	return f.Source != nil || f.Agent != nil || f.Class != nil || f.Since != nil || f.Until != nil
}

// selects reports whether a claim is visible and meets the conditions on claims.
func (f *Filter) selects(claim *assertion.Claim) bool {
	since, until := f.period()
	return f.ofClaims().Match(claim) && since <= claim.Commit.At && claim.Commit.At <= until
}

// narrowByNames removes the documents of other subjects and predicates.
func (f *Filter) narrowByNames(s *Snapshot, view View, docs *roaring.Bitmap) error {
	if f.SubjectPrefix {
		docs.And(s.below(f.Subject))
	} else if f.Subject != "" {
		names, _, err := view.Aliases(f.Subject)
		if err != nil {
			return err
		}
		docs.And(s.with(prefixed(termSubject, names)...))
	}
	if f.Predicate == "" {
		return nil
	}
	described, err := view.Predicate(f.Predicate)
	if err != nil {
		return err
	}
	terms := []string{termPredicate + f.Predicate}
	if described != nil {
		terms = append(terms, termDescribed+described.Entry.Name)
	}
	docs.And(s.with(terms...))
	return nil
}

// narrowByClaims removes the documents that cannot meet the other conditions, and reports
// whether all that are left do.
func (f *Filter) narrowByClaims(s *Snapshot, docs *roaring.Bitmap) (exact bool) {
	var flags []string
	if f.Disputed {
		flags = append(flags, flagDisputable)
	}
	if f.Settled {
		flags = append(flags, flagSettled)
	}
	if flags != nil { // the dispute or the decision may stand under another name
		docs.And(s.with(append(flags, flagJoined)...))
	}
	var conditions []*roaring.Bitmap
	if f.Source != nil {
		conditions = append(conditions, s.with(sourceTerm(*f.Source)))
	}
	if f.Agent != nil {
		conditions = append(conditions, s.with(termAgent+string(f.Agent[:])))
	}
	if f.Class != nil {
		conditions = append(conditions, s.with(termClass+f.Class.String()))
	}
	if f.Since != nil || f.Until != nil {
		since, until := f.period()
		conditions = append(conditions, s.between(termCommitted+sortableUint(since), termCommitted+sortableUint(until)))
	}
	if conditions == nil {
		return flags == nil
	}
	partial := s.with(flagPartial)
	docs.And(roaring.Or(roaring.FastAnd(conditions...), partial))
	return flags == nil && len(conditions) == 1 && !docs.Intersects(partial)
}
