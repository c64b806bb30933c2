package index

import (
	"bytes"
	"math"
	"slices"
)

// The state and the support of a question lead to its visible claims, however many hidden ones lie between them.
// This file finds them in that way, for a scan that has met hidden claims (scan_skip.go).

// candidate is a claim that may be visible.
type candidate struct {
	order orderKey
	// loaded is nil unless the claim had to be read to learn its order.
	loaded *storedClaim
}

// namedState is the state of a question with its names, as question makes them.
type namedState struct {
	names []byte
	questionState
}

// firstUnknownIndex returns a log index before which the view knows every record, so that the claims which it shows
// are visible now or have been hidden since. It reports false if that does not hold, because the stored states of
// claims follow from another history of keys, or because a batch has yet to write them.
//
// It also reports false for a view of a time. Answers from that say how many claims were read, and must never change.
func (v *View) firstUnknownIndex() (index uint64, ok bool) {
	if v.head.work.uncounted > 0 || v.keys != nil && v.keys.fixed || !v.committed() {
		return 0, false
	}
	if v.known == nil {
		return math.MaxUint64, true
	}
	if v.end == 0 && *v.known != math.MaxUint64 || uint64(len(v.Keys().Changes())) != v.head.keyChanges() {
		return 0, false
	}

	index = math.MaxUint64
	for _, bound := range [...]uint64{v.end, v.hiddenFrom} {
		if bound != 0 {
			index = min(index, bound)
		}
	}
	return index, true
}

// visibleClaims returns how many claims on a question are visible, or false if its state does not say.
func (t *questionState) visibleClaims() (count int, known bool) {
	if t.inline {
		return len(t.inlineList)/inlineEntryLen + int(t.qualified), true
	}
	return int(t.composition.claims) + int(t.qualified), t.composition.whole || t.id == seq{}
}

// candidates returns, newest first, claims among which are all visible ones on a question, or on all questions of a
// subject if the predicate is empty. It reports false if it cannot tell, or if more than most are visible.
func (v *View) candidates(subject, predicate string, most int) (found []candidate, ok bool, _ error) {
	unknown, ok := v.firstUnknownIndex()
	if !ok {
		return nil, false, nil
	}

	states, ok, err := v.statesUpTo(subject, predicate, most)
	if err != nil || !ok {
		return nil, false, err
	}

	for i := range states {
		found, ok, err = v.appendHiddenSince(found, &states[i], unknown, most)
		if err != nil || !ok {
			return nil, false, err
		}

		found, ok, err = v.appendVisible(found, &states[i].questionState)
		if err != nil || !ok {
			return nil, false, err
		}
	}

	slices.SortFunc(found, func(a, b candidate) int { return bytes.Compare(a.order[:], b.order[:]) })
	return slices.CompactFunc(found, func(a, b candidate) bool { return a.order == b.order }), true, nil
}

// statesUpTo reads the states for candidates. A question without visible claims counts as one claim, since it costs a key too.
func (v *View) statesUpTo(subject, predicate string, most int) (states []namedState, ok bool, _ error) {
	add := func(names []byte, t questionState) {
		count, known := t.visibleClaims()
		most -= max(count, 1)
		ok = known && most >= 0
		states = append(states, namedState{names, t})
	}

	if predicate != "" {
		names := question(subject, predicate)
		t, err := v.storedState(names)
		if err != nil {
			return nil, false, err
		}
		add(names, t)
		return states, ok, nil
	}

	ok = true
	err := v.db.walkGroups(v.snapshot, questionStateKey(append([]byte(subject), 0)), 0, func(k, value []byte) (bool, error) {
		t, err := v.decodedState(bytes.Clone(value), nil)
		if err != nil {
			return false, err
		}
		add(bytes.Clone(k[len(questionStateKey(nil)):]), t)
		if !ok {
			return false, errStop
		}
		return false, nil
	})
	return states, ok, err
}

// appendVisible appends the claims that a question counts.
func (v *View) appendVisible(found []candidate, t *questionState) (_ []candidate, ok bool, _ error) {
	for e := range t.inlineList.entries {
		s, err := v.stored(e.seq())
		if err != nil {
			return nil, false, err
		}
		found = append(found, candidate{order: s.order(), loaded: s})
	}

	found, ok, err := v.appendFromSupport(found, t.id, int(t.qualified), supportQualified)
	if err != nil || !ok || t.inline {
		return found, ok, err
	}
	return v.appendFromSupport(found, t.id, int(t.composition.claims), supportSource, supportCurrent, supportReplaced, supportEarlier)
}

// appendFromSupport appends the claims that some kinds of keys in the support of a question name. It stops when it has
// the expected number, so it seldom comes to the keys that editions have deleted. It reports false if some are
// missing, as those are that count for nobody.
func (v *View) appendFromSupport(found []candidate, question seq, expected int, kinds ...byte) (_ []candidate, ok bool, _ error) {
	if expected == 0 {
		return found, true, nil
	}

	seen := make(map[orderKey]bool, expected) // a claim is there once for each of its signers
	for i := 0; i < len(kinds) && len(seen) < expected; i++ {
		err := v.db.walkGroups(v.snapshot, supportKey(kinds[i], question[:]), 0, func(k, value []byte) (bool, error) {
			o, named, err := claimInSupport(k, value)
			if err != nil {
				return false, v.db.checkCorruption(err)
			}
			if named && !seen[o] {
				seen[o] = true
				found = append(found, candidate{order: o})
			}
			if len(seen) == expected {
				return false, errStop
			}
			return false, nil
		})
		if err != nil {
			return nil, false, err
		}
	}
	return found, len(seen) == expected, nil
}

// claimInSupport returns the claim that a key of the support names. The record of a source with several statements names none.
func claimInSupport(k, value []byte) (o orderKey, named bool, _ error) {
	switch k[1] {
	case supportSource:
		record, err := decodeSource(value)
		return record.only.order, record.kept == 0, err
	case supportCurrent, supportReplaced:
		st, err := decodeStatement(value)
		return st.order, true, err
	default:
		o, err := orderAtEnd(k)
		return o, true, err
	}
}
