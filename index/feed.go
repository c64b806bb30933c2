package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// Feed returns a page of up to limit events after a position, in log order, of some
// kinds if any are named, and whether more may follow. What was
// there before a position changes only by an erasure, so that a reader who continues from
// the last event's position, on whatever node, misses and repeats nothing. A
// claim that the content defence hides is no event; the review that shows it
// is one, and from then on it is also found at its own position. The exception is a publication that
// is under way: its records appear when it ends, at their positions (PublishedThrough, and package tail).
//
// A transition is an event even if it is hidden, because it has changed its parent. Whoever passes
// events on to a client must leave it out.
func (v *View) Feed(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error) {
	return v.events(after, limit, false, kinds)
}

// events are those of Feed, or with all also what that conceals.
func (v *View) events(after assertion.Position, limit int, all bool, kinds []assertion.Kind) (events []assertion.Event, more bool, err error) {
	more, err = v.walkFeed(after, limit, all, kinds, func(s seq, raw []byte) error {
		event, err := v.claimEvent(s, raw)
		events = append(events, event)
		return err
	}, func(e assertion.Event, _ int) { events = append(events, e) })
	if err != nil {
		return nil, false, err
	}
	return events, more, nil
}

// walkFeed visits a page of the feed: each claim in its stored form, and each entry with its stored size.
func (v *View) walkFeed(after assertion.Position, limit int, all bool, kinds []assertion.Kind,
	visitClaim func(seq, []byte) error, visitEntry func(assertion.Event, int)) (more bool, err error) {
	from := newSeq(after)
	wanted := func(k assertion.Kind) bool { return len(kinds) == 0 || slices.Contains(kinds, k) }
	first := from
	if !wanted(assertion.KindAssertion) {
		first = seq(bytes.Repeat([]byte{0xff}, seqLen)) // no claim is after it
	}
	claims, err := v.iteratorAfter(spaceClaim, first)
	if err != nil {
		return false, err
	}
	entries, err := v.iteratorAfter(spaceEntry, from)
	if err != nil {
		return false, errors.Join(err, claims.Close())
	}
	defer func() {
		err = errors.Join(err, v.db.checkCorruption(errors.Join(claims.Error(), entries.Error(), claims.Close(), entries.Close())))
	}()
	budget := paging.NewBudget(limit)
	for !budget.Full() && (claims.Valid() || entries.Valid()) {
		claim := claims.Valid() && (!entries.Valid() || bytes.Compare(claims.Key()[1:], entries.Key()[1:]) < 0)
		it := entries
		if claim {
			it = claims
		}
		if !claim && !wanted(kindOf(it.Value())) {
			it.Next()
			continue
		}
		s, err := seqAtEnd(append([]byte{0}, it.Key()...))
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
		if v.hiddenUntilPublished(s.position()) {
			next := newSeq(assertion.Position{Index: s.position().Index + 1})
			it.SeekGE(key(it.Key()[0], next[:]))
			continue
		}
		var shown bool
		if claim {
			shown, err = v.visitClaim(s, it.Value(), all, visitClaim)
		} else {
			shown, err = v.visitEntry(s, it.Value(), all, visitEntry)
		}
		if err != nil {
			return false, err
		}
		if shown {
			budget.Add(len(it.Value()))
		}
		it.Next()
	}
	return claims.Valid() || entries.Valid(), nil
}

// visitClaim passes on a stored claim, unless it is hidden, is no transition, and not all are wanted.
func (v *View) visitClaim(s seq, raw []byte, all bool, visit func(seq, []byte) error) (shown bool, err error) {
	if !all && hiddenByReview(raw) {
		stored, err := decodeStored(s, raw)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
		if !stored.claim.Transition() {
			return false, nil
		}
	}
	return true, visit(s, raw)
}

// visitEntry passes on a stored entry, unless it is concealed and not all are wanted.
func (v *View) visitEntry(s seq, raw []byte, all bool, visit func(assertion.Event, int)) (shown bool, err error) {
	e, err := decodeEntry(s, raw)
	if err != nil {
		return false, v.db.checkCorruption(err)
	}
	if !all {
		if hidden, err := v.concealed(e.Entry); hidden || err != nil {
			return false, err
		}
	}
	visit(assertion.Event{Commit: e.Commit, Kind: e.Entry.Kind(), Entry: e.Entry, Authority: e.Authority}, len(raw))
	return true, nil
}

// iteratorAfter opens an iterator of a log-ordered space at the first key behind a
// sequence.
func (v *View) iteratorAfter(space byte, s seq) (*pebble.Iterator, error) {
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: append(key(space, s[:]), 0), UpperBound: []byte{space + 1}})
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	it.First()
	return it, nil
}

// concealed reports whether the feed leaves an entry out. Readers of the feed need not know who else has an API
// key, or who has signed a claim that is hidden.
func (v *View) concealed(e assertion.Entry) (bool, error) {
	switch e := e.(type) {
	case *assertion.APIKey, *assertion.AuditEvent, *assertion.Horizon:
		return true, nil
	case *assertion.Cosignature:
		c, err := v.Get(e.Hash)
		if v.known != nil && errors.Is(err, cluster.ErrNotFound) { // both came after the time of this view
			return true, nil
		}
		return err == nil && c.Review.Hides(), err
	}
	return false, nil
}

// claimEvent takes a stored claim back to its first commit.
func (v *View) claimEvent(s seq, raw []byte) (assertion.Event, error) {
	stored, err := decodeStored(s, raw)
	if err != nil {
		return assertion.Event{}, v.db.checkCorruption(err)
	}
	c := &stored.claim
	n := 0
	for n < len(c.SignatureCommits) && c.SignatureCommits[n] == c.Commit {
		n++
	}
	c.Signatures, c.SignatureCommits = c.Signatures[:n], c.SignatureCommits[:n]
	c.Stage, c.Superseded = c.Lifecycle, false
	return assertion.Event{Commit: c.Commit, Kind: assertion.KindAssertion, Claim: c}, nil
}
