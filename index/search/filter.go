package search

import (
	"math"
	"slices"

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
	// One visible claim has to meet all of these. Since and Until bound its commit, or with
	// Stated its timestamp, in unix seconds, inclusive.
	Source *assertion.Hash
	// Agents, unless nil, are those of which one has to have signed it. Each is the first key of its line.
	Agents       []assertion.AgentID
	Class        *assertion.SourceClass
	Since, Until *uint64
	Stated       bool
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
	claims := assertion.Filter{Source: f.Source, SourceClass: f.Class}
	if len(f.Agents) == 1 {
		claims.Agent = &f.Agents[0]
	}
	return claims
}

// Narrows reports whether the filter may leave anything out.
func (f *Filter) Narrows() bool {
	return f.narrowsClaims() || f.Subject != "" || f.SubjectPrefix || f.Predicate != "" || f.Disputed || f.Settled
}

func (f *Filter) narrowsClaims() bool {
	return f.Source != nil || f.Agents != nil || f.Class != nil || f.Since != nil || f.Until != nil
}

// selects reports whether a claim is visible and meets the conditions on claims.
func (f *Filter) selects(claim *assertion.Claim) bool {
	since, until := f.period()
	at := claim.Commit.At
	if f.Stated {
		at = claim.Timestamp
	}
	return f.ofClaims().Match(claim) && since <= at && at <= until && (f.Agents == nil || slices.ContainsFunc(f.Agents, claim.HasVoice))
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
	if f.Agents != nil {
		signed := roaring.New()
		for _, agent := range f.Agents {
			signed.Or(s.with(termAgent + string(agent[:])))
		}
		conditions = append(conditions, signed)
	}
	if f.Class != nil {
		conditions = append(conditions, s.with(termClass+f.Class.String()))
	}
	if f.Since != nil || f.Until != nil {
		since, until := f.period()
		term := termCommitted
		if f.Stated {
			term = termStated
		}
		conditions = append(conditions, s.between(term+sortableUint(since), term+sortableUint(until)))
	}
	if conditions == nil {
		return flags == nil
	}
	partial := s.with(flagPartial)
	docs.And(roaring.Or(roaring.FastAnd(conditions...), partial))
	return flags == nil && len(conditions) == 1 && !docs.Intersects(partial)
}
