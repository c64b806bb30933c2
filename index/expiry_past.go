package index

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

// maxKeptExamined bounds the claims that are read to tell whether a view knows all that expiry has left of a question.
const maxKeptExamined = 10_000

// LacksPast reports whether expiry has removed claims that an answer needs, if it is read from this view under some
// pairs of names and counts the claims up to a date. If so, horizon says from when on the question can be asked.
// Every read of the past goes by this rule.
func (v *View) LacksPast(questions []assertion.Question, asOf uint64) (horizon expiry.Past, lacks bool, _ error) {
	if !v.mayLackPast(asOf) {
		return horizon, false, nil
	}

	for _, q := range questions {
		past, err := v.Thinned(q.Subject, q.Predicate)
		if err != nil {
			return horizon, false, err
		}

		if past.KnownAt > 0 && v.endsBefore(past.KnownAt) {
			var known bool
			past.KnownAt, known, err = v.knewKeptClaims(q, past)
			if err != nil {
				return horizon, false, err
			}
			lacks = lacks || !known
		}
		lacks = lacks || asOf < past.AsOf
		horizon = horizon.Join(past)
	}
	return horizon, lacks, nil
}

// mayLackPast is false for the present, and for any time since the newest horizon.
func (v *View) mayLackPast(asOf uint64) bool {
	state := v.head.expiry
	if state == nil {
		return false
	}
	return asOf < state.Imported || state.Expired > 0 && (asOf < state.Logged.Time || v.endsBefore(state.Logged.Time))
}

// endsBefore reports whether the view may not know all that was committed by a time.
func (v *View) endsBefore(at uint64) bool {
	return v.end != 0 || v.known != nil && *v.known < at
}

// knewKeptClaims reports whether the view knows every claim that is left of a question's thinned past, and returns
// when the last of them was committed. The answer then needs no other claim.
//
// That time is earlier than the stored bound if the last claim has itself expired or been erased. So the feed always
// has an event in the second from which on the question can be asked, and a client that compares the states at
// its events, as a webhook does, gets to see the answer.
func (v *View) knewKeptClaims(q assertion.Question, past expiry.Past) (last uint64, known bool, _ error) {
	prefix, newest := key(spaceQuestion, question(q.Subject, q.Predicate)), newOrder(past.AsOf, pastEveryClaim())
	examined := 0
	known = true
	err := v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, newest[:]), orderLen, func(k, _ []byte) (bool, error) {
		s, err := v.stored(orderKey(k[len(k)-orderLen:]).seq())
		if err != nil {
			return false, err
		}

		if c := &s.claim; c.Commit.At <= past.KnownAt && !c.Review.Hides() {
			last, known = max(last, c.Commit.At), known && v.knew(c.Commit)
		}
		examined++
		if examined == maxKeptExamined || !known && last == past.KnownAt {
			return false, errStop
		}
		return false, nil
	})

	if last == 0 || examined == maxKeptExamined {
		return past.KnownAt, known && *v.known >= past.KnownAt, err
	}
	return last, known, err
}

// WalkLackedPasts visits the pairs of names for which LacksPast holds and whose subjects have a prefix, in order,
// until visit returns false. It calls step before each thinned question that it looks at.
func (v *View) WalkLackedPasts(prefix string, asOf uint64, step func() error, visit func(assertion.Question) bool) error {
	if !v.mayLackPast(asOf) {
		return nil
	}

	names := len(lookup(aboutThinned))
	return v.db.walkGroups(v.snapshot, lookup(aboutThinned, []byte(prefix)), 0, func(k, _ []byte) (bool, error) {
		if err := step(); err != nil {
			return false, err
		}
		q, err := questionIn(k[names:])
		if err != nil {
			return false, v.db.checkCorruption(err)
		}

		_, lacks, err := v.LacksPast([]assertion.Question{q}, asOf)
		if lacks && !visit(q) {
			return false, errStop
		}
		return false, err
	})
}

// CountWithExpired is Count and the claims that have expired. Only an erasure lowers it, so its growth tells how
// many claims have arrived.
func (v *View) CountWithExpired() uint64 { return v.head.countWithExpired() }

func (h *head) countWithExpired() uint64 {
	if h.expiry == nil {
		return h.count
	}
	return h.count + h.expiry.Expired
}

// MayHaveExpired reports whether a claim that was committed at a position may be missing because of expiry.
func (v *View) MayHaveExpired(at assertion.Position) bool {
	state := v.head.expiry
	return state != nil && state.Expired > 0 && at.Compare(state.Last) <= 0
}
