package history

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
	"github.com/stemedb/stemedb/query"
)

// While all signers of all sources give one value, that is the answer, whatever their dates and confidences. So a caller
// that compares only values needs the claim with which each has begun to give it, and the last before one of them differs:
//
//	reading  1 2 3 4 5 6 7 8 9
//	value    a a a a a b b b b
//	needed   a . . . a b . . b
//
// The keys of the index tell the speaker, the value and the date of each claim, so the others are not read.

// readWithoutRepetitions reads those claims under some names, unless the question is short or needs all of them.
func (d *draft) readWithoutRepetitions(names assertion.Question, most int, styles map[style]*style) (read bool, _ error) {
	if !d.req.skipsRepetitions || len(d.claims) > 0 || query.Narrowed(d.req.Filter) || !needsOnlyClaims(d.req.Lens) {
		return false, nil
	}

	stored, entries, err := d.entriesUnder(names, most)
	if errors.Is(err, timeline.ErrNeedsAllClaims) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	needed := withoutRepetitions(entries, len(stored.Speakers))
	if 2*len(needed) > len(entries) { // a scan reads claims faster
		return false, nil
	}

	d.skipped = len(entries) - len(needed)
	for _, e := range needed {
		c, err := stored.Load(&e)
		if err != nil {
			return false, err
		}
		if err := d.addClaim(c, styles); err != nil {
			return false, err
		}
	}
	return true, d.r.Step()
}

// entriesUnder lists up to most claims under some names, or returns timeline.ErrNeedsAllClaims.
func (d *draft) entriesUnder(names assertion.Question, most int) (*timeline.History, []timeline.Entry, error) {
	stored, err := d.r.View.History(names.Subject, names.Predicate, nil, query.SampledForSources)
	if err != nil {
		return nil, nil, err
	}

	renewed, err := d.r.View.MayBeRenewed(names.Subject, names.Predicate)
	if err != nil {
		return nil, nil, err
	}
	d.mayGuess, err = d.r.View.MayHaveGuesses(names.Subject, names.Predicate)
	if err != nil {
		return nil, nil, err
	}

	isLong := fewClaims < stored.Claims && stored.Claims <= most
	if !isLong || renewed || stored.HasLists || stored.Values > 1 && d.keepsEarlierValues() {
		return nil, nil, timeline.ErrNeedsAllClaims
	}

	entries, err := stored.Entries()
	return stored, entries, err
}

// keepsEarlierValues reports whether a claim may fail to replace its signer's earlier value, as far as the schemas are known.
func (h *History) keepsEarlierValues() bool { return h.many || h.changes && h.mayGuess }

// withoutRepetitions returns the needed ones of some claims, which are in log order.
func withoutRepetitions(entries []timeline.Entry, speakers int) (needed []timeline.Entry) {
	// last has the newest claim of each speaker, and otherUntil the date of its newest one for another value.
	last, otherUntil := make([]*timeline.Entry, speakers), make([]uint64, speakers)
	// repeated says that this newest claim is a repetition, and that all have agreed ever since.
	repeated, agreed := make([]bool, speakers), false

	addRepeated := func() {
		for speaker, e := range last {
			if repeated[speaker] {
				needed, repeated[speaker] = append(needed, *e), false
			}
		}
	}

	for i := range entries {
		e := &entries[i]
		before := last[e.Speaker]
		if before != nil && e.Timestamp < before.Timestamp { // it does not replace that
			return entries
		}
		if agreed && before != nil && before.Value == e.Value {
			last[e.Speaker], repeated[e.Speaker] = e, true
			continue
		}

		addRepeated()
		needed, last[e.Speaker] = append(needed, *e), e
		if before != nil && before.Value != e.Value {
			otherUntil[e.Speaker] = before.Timestamp
		}

		agreed = !slices.ContainsFunc(last, func(other *timeline.Entry) bool { // two values of one second both count
			return other != nil && (other.Value != e.Value || other.Timestamp <= otherUntil[other.Speaker])
		})
	}

	addRepeated()
	return needed
}

// needsRepetitions reports whether the rest of the history has shown that the skipped claims may have mattered. They
// do if the claims that were read in their place have not always counted, or may have had rivals.
func (h *History) needsRepetitions() bool {
	if h.skipped == 0 {
		return false
	}

	first := h.claims[0]
	return h.keysChanged || h.readsMore || slices.ContainsFunc(h.claims, func(c *claim) bool {
		return !c.plain || c.names != first.names || c.value != first.value && h.keepsEarlierValues()
	})
}
