package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

const (
	// sampledClaims is the size of a sample. Up to sampledLeaves records are looked at for it.
	sampledClaims = 1000
	sampledLeaves = 10_000
	// sampleMargin is how many further claims of a question may be read, since other sources have some in between.
	sampleMargin = 64
)

// SampleExpiry tells how many of the last claims that have passed the horizon are held, and why. Its work does not grow
// with the number of old claims. It ends if check fails, which it calls now and then.
func (v *View) SampleExpiry(check func() error) (passed uint64, held expiry.Counts, _ error) {
	state := v.Expiry()
	horizon, err := v.HorizonOf(state.Horizon)
	if err != nil {
		return 0, held, err
	}
	passed, left, err := v.lastPassed(&state)
	if err != nil {
		return 0, held, err
	}

	for q, claims := range left {
		if err := check(); err != nil {
			return 0, held, err
		}

		reason, count, err := v.sampleQuestion(q, horizon, claims)
		if err != nil {
			return 0, held, err
		}
		held[reason] += min(count, claims)
	}
	return passed, held, nil
}

// lastPassed counts the last claims that expiry has looked at, and those of them that each question still has.
// It goes by the leaves of the tree, which is all that is left of the others.
func (v *View) lastPassed(state *expiry.State) (passed uint64, left map[assertion.Question]uint64, _ error) {
	end, err := v.db.leavesThrough(v.snapshot, state.Cursor.Index, v.head.leaves)
	if err != nil {
		return 0, nil, err
	}

	var positions []seq
	err = v.db.withRuns(v.snapshot, func(it leafRunIterator) error {
		return it.each(end-min(end, sampledLeaves), end, func(at seq, _ assertion.Hash) error {
			positions = append(positions, at)
			return nil
		})
	})
	if err != nil {
		return 0, nil, err
	}

	left = map[assertion.Question]uint64{}
	for _, at := range slices.Backward(positions) {
		if passed == sampledClaims {
			break
		}

		raw, err := v.db.get(v.snapshot, claimKey(at))
		if errors.Is(err, pebble.ErrNotFound) {
			isEntry, err := v.db.hasPrefix(v.snapshot, key(spaceEntry, at[:]))
			if err != nil {
				return 0, nil, err
			}
			if !isEntry {
				passed++
			}
			continue
		}
		if err != nil {
			return 0, nil, err
		}

		s, err := decodeStored(at, raw)
		if err != nil {
			return 0, nil, v.db.checkCorruption(err)
		}
		if c := &s.claim; state.Covers(c.Subject) {
			passed++
			left[assertion.Question{Subject: c.Subject, Predicate: c.Predicate}]++
		}
	}
	return passed, left, nil
}

// sampleQuestion applies the rule to the newest old claims of a question, until some of them have a later one of their
// source. It returns how many are held beyond those that any working expiry keeps, and the main reason.
func (v *View) sampleQuestion(q assertion.Question, horizon assertion.Horizon, followed uint64) (_ expiry.Reason, held uint64, _ error) {
	holds, err := v.expiryHolds(q)
	if err != nil {
		return 0, 0, err
	}

	planner := expiry.NewPlanner(holds)
	var read, latest uint64
	dates := map[assertion.Hash]uint64{}
	err = v.walkForExpiry(q, horizon, newOrder(horizon.Time, pastEveryClaim()), func(c expiry.Claim) error {
		if read == followed+min(latest, sampleMargin) {
			return errStop
		}
		planner.Add(c)

		read++
		dates[c.SourceHash] = max(dates[c.SourceHash], c.Timestamp)
		if c.Timestamp == dates[c.SourceHash] {
			latest++
		}
		return nil
	})
	if err != nil {
		return 0, 0, err
	}

	counts, err := v.heldInSample(q, planner)
	if err != nil {
		return 0, 0, err
	}
	counts[expiry.Recent] = 0
	counts[expiry.Current] -= min(counts[expiry.Current], latest)
	return expiry.Reason(slices.Index(counts[:], slices.Max(counts[:]))), counts.Total(), nil
}

// heldInSample ends the plan for a part of a question. A denial or a copy outside that part holds its claims too.
func (v *View) heldInSample(q assertion.Question, planner *expiry.Planner) (expiry.Counts, error) {
	read := 0
	_, err := v.WalkQualified(q, func(c *assertion.Claim) bool {
		planner.NoteOnSource(c)
		read++
		return read < sampleMargin
	})
	if err != nil {
		return expiry.Counts{}, err
	}

	t, err := v.storedState(question(q.Subject, q.Predicate))
	if err != nil {
		return expiry.Counts{}, err
	}

	plan := planner.Plan()
	if t.composition.copies > 0 { // nothing leads to them, but the leader has seen these claims and left them
		plan.Held[expiry.Copied] += plan.Expiring
	}
	return plan.Held, nil
}
