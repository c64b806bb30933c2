package index

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

// Expiry is the state of expiry now, whatever time the view is of.
func (v *View) Expiry() expiry.State { return v.head.expiryState() }

// Thinned says from when on the past of a question is whole under one pair of its names. It is zero unless claims
// on it have expired. Whatever time the view is of, it tells of all expiry until now.
func (v *View) Thinned(subject, predicate string) (expiry.Past, error) {
	if v.db.used.lacks(aboutThinned) {
		return expiry.Past{}, nil
	}

	t, err := v.db.readThinning(v.snapshot, question(subject, predicate))
	return t.Past, err
}

// WalkThinned visits the questions that were last thinned after a log index, in the order of their names.
func (v *View) WalkThinned(since uint64, visit func(assertion.Thinned) error) error {
	prefix := lookup(aboutThinned)
	return v.db.walkGroups(v.snapshot, prefix, 0, func(k, _ []byte) (bool, error) {
		q, err := questionIn(k[len(prefix):])
		if err != nil {
			return false, v.db.checkCorruption(err)
		}

		t, err := v.db.readThinning(v.snapshot, k[len(prefix):])
		if err != nil || t.index <= since {
			return false, err
		}
		return false, visit(assertion.Thinned{Subject: q.Subject, Predicate: q.Predicate, AsOf: t.AsOf})
	})
}

// questionIn reads the names that begin a part of a key.
func questionIn(k []byte) (assertion.Question, error) {
	names := bytes.SplitN(k, zero, 3)
	if len(names) < 3 {
		return assertion.Question{}, fmt.Errorf("%w: key %x names no question", ErrCorrupt, k)
	}
	return assertion.Question{Subject: string(names[0]), Predicate: string(names[1])}, nil
}

// HorizonOf returns the horizon of expiry at a time, with the last log index that was committed by then.
func (v *View) HorizonOf(at uint64) (assertion.Horizon, error) {
	last, err := v.PositionBefore(at + 1)
	return assertion.Horizon{Index: last.Index, Time: at}, err
}

// WalkClaimsAfter visits the claims after a position as they are stored, in log order, until visit returns false.
func (v *View) WalkClaimsAfter(after assertion.Position, visit func(*assertion.Claim) (more bool, err error)) error {
	from := newSeq(after)
	return v.db.walkGroupsFrom(v.snapshot, []byte{spaceClaim}, key(spaceClaim, from[:], zero), seqLen, func(k, raw []byte) (bool, error) {
		s, err := decodeStored(seq(k[1:]), raw)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}

		more, err := visit(&s.claim)
		if err == nil && !more {
			return false, errStop
		}
		return false, err
	})
}

// ExpiryLag is by how many seconds expiry is overdue at a time. It is 0 if expiry is off.
func (v *View) ExpiryLag(now uint64) (lag uint64, err error) {
	state := v.Expiry()
	if state.Seconds == 0 {
		return 0, nil
	}

	err = v.WalkClaimsAfter(state.Cursor, func(c *assertion.Claim) (bool, error) {
		lag = state.Lag(now, c.Commit.At)
		return false, nil
	})
	return lag, err
}

// WalkQuestionsFrom visits the questions whose subjects have a prefix, in the order of their names, until visit returns
// false. It begins after a question, or at the first if that is the zero value.
func (v *View) WalkQuestionsFrom(prefix string, after assertion.Question, visit func(assertion.Question) (more bool, err error)) error {
	below := key(spaceQuestion, []byte(prefix))
	start := upperBound(key(spaceQuestion, question(after.Subject, after.Predicate)))
	if bytes.Compare(start, below) < 0 {
		start = below
	}
	if !bytes.HasPrefix(start, below) {
		return nil
	}

	return v.db.walkGroupsFrom(v.snapshot, below, start, orderLen, func(k, _ []byte) (bool, error) {
		q, err := questionIn(k[1:])
		if err != nil {
			return false, v.db.checkCorruption(err)
		}

		more, err := visit(q)
		if err == nil && !more {
			return false, errStop
		}
		return true, err
	})
}

// claimsPerCheck is after how many claims PlanExpiry asks whether it may go on.
const claimsPerCheck = 64

// PlanExpiry applies the rule of expiry to a question. It reads all of its claims that are dated up to the horizon,
// and ends if check fails, which it calls now and then.
func (v *View) PlanExpiry(q assertion.Question, horizon assertion.Horizon, decided expiry.Agreements, check func() error) (*expiry.Plan, error) {
	if err := check(); err != nil {
		return nil, err
	}

	holds, err := v.expiryHolds(q)
	if err != nil {
		return nil, err
	}

	newest, err := v.newestToPlan(q, horizon)
	if err != nil {
		return nil, err
	}

	planner, read := expiry.NewPlanner(holds), 0
	err = v.walkForExpiry(q, horizon, newest, func(c expiry.Claim) error {
		if c.Timestamp > horizon.Time {
			planner.AddNewer(c.Claim)
		} else {
			c.Agrees = decided.Of(c.Claim)
			planner.Add(c)
		}

		read++
		if read%claimsPerCheck == 0 {
			return check()
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return planner.Plan(), nil
}

// walkForExpiry visits all claims on a question from an order on, newest first, until visit returns errStop.
func (v *View) walkForExpiry(q assertion.Question, horizon assertion.Horizon, newest orderKey, visit func(expiry.Claim) error) error {
	claims, err := v.snapshot.NewIter(nil)
	if err != nil {
		return v.db.checkCorruption(err)
	}

	reader := expiryReader{view: v, question: q, horizon: horizon, claims: claims}
	prefix := key(spaceQuestion, question(q.Subject, q.Predicate))
	err = v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, newest[:]), orderLen, func(k, _ []byte) (bool, error) {
		c, err := reader.read(orderKey(k[len(k)-orderLen:]).seq())
		if err != nil {
			return false, err
		}
		return false, visit(c)
	})
	return errors.Join(err, v.db.checkCorruption(claims.Close()))
}

// newestToPlan returns the order from which on the rule reads a question. That is the horizon, unless a later claim
// may be a copy.
func (v *View) newestToPlan(q assertion.Question, horizon assertion.Horizon) (orderKey, error) {
	old := newOrder(horizon.Time, pastEveryClaim())
	if v.certainlyLacks([]byte{spaceDerived}) {
		return old, nil
	}

	t, err := v.storedState(question(q.Subject, q.Predicate))
	if err != nil || t.inline && t.qualified == 0 { // a copy ends an inline list
		return old, err
	}
	if t.qualified > 0 || !t.composition.whole || t.composition.copies > 0 {
		return orderKey{}, nil
	}
	return old, nil
}

// expiryReader reads the claims on one question for the rule. It passes by the cache of claims, from which old ones
// would only push out those that requests need.
type expiryReader struct {
	view     *View
	question assertion.Question
	horizon  assertion.Horizon
	claims   *pebble.Iterator

	// source is that of the last claim, and imported the log index up to which its imports hold its claims.
	source   *assertion.Hash
	imported uint64
}

func (r *expiryReader) read(at seq) (expiry.Claim, error) {
	v := r.view
	raw, err := v.db.seek(r.claims, claimKey(at))
	if errors.Is(err, pebble.ErrNotFound) {
		err = v.db.checkCorruption(fmt.Errorf("%w: claim %x is missing", ErrCorrupt, at))
	}
	if err != nil {
		return expiry.Claim{}, err
	}

	s, err := decodeStoredOn(r.question.Subject, r.question.Predicate, at, raw)
	if err != nil {
		return expiry.Claim{}, v.db.checkCorruption(err)
	}
	s.claim.JudgeBy(v.head.keys)

	if r.source == nil || *r.source != s.claim.SourceHash {
		r.source = &s.claim.SourceHash
		r.imported, err = v.importsHoldThrough(s.claim.SourceHash)
		if err != nil {
			return expiry.Claim{}, err
		}
	}

	index := at.position().Index
	c := expiry.Claim{Claim: &s.claim, Late: index > r.horizon.Index, Changed: s.hasChanged(), HeldByImport: index <= r.imported}
	c.Cited, err = v.isCited(s.claim.Hash)
	return c, err
}

// hasChanged reports whether a view of the past may show a claim otherwise than it is now, although it was committed.
func (s *storedClaim) hasChanged() bool {
	return s.stateChanged || s.seq.position().Offset >= sliceOffset
}

// isCited reports whether another record refers to a claim.
func (v *View) isCited(claim assertion.Hash) (bool, error) {
	for _, about := range [...]byte{aboutVote, aboutSupersession, aboutSuccessor, aboutVisibility} {
		if v.db.used.lacks(about) {
			continue
		}
		if found, err := v.has(lookup(about, claim[:])); found || err != nil {
			return found, err
		}
	}

	for _, space := range [...]byte{spaceChild, spaceDerived} {
		if found, err := v.has(key(space, claim[:])); found || err != nil {
			return found, err
		}
	}
	return false, nil
}
