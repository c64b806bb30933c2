package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// The reads in this file find some claims of a source without going through all of them.

// StepsSince visits the steps on a source after a log index, newest first, until visit returns false.
func (v *View) StepsSince(source assertion.Hash, since uint64, visit func(*assertion.ImportStep) (bool, error)) error {
	return walkBackwards(v, lookup(aboutImportsOf, source[:]), nil, func(step recordedStep) (bool, error) {
		if step.Commit.Index <= since {
			return false, nil
		}
		return visit(step.Entry)
	})
}

// EachDescription visits the descriptions of predicates that are in force.
func (v *View) EachDescription(visit func(*assertion.Schema)) error {
	prefix := lookup(aboutPredicate)
	if v.certainlyLacks(prefix) {
		return nil
	}
	return v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		name := string(bytes.TrimSuffix(k[len(prefix):len(k)-seqLen], zero))
		p, err := v.Predicate(name)
		if p != nil && p.Entry.Name == name {
			visit(p.Entry)
		}
		return true, err
	})
}

// WalkStored visits the claims that were stored on a source after one log index and up to another, in
// whatever state they are. If there are more than most, it visits none and reports false. visit may be nil.
func (v *View) WalkStored(source assertion.Hash, after, until uint64, most int, visit func(*assertion.Claim)) (all bool, err error) {
	var found []seq
	err = v.storedAfter(source, after, func(s seq) bool {
		if s.position().Index <= until {
			found = append(found, s)
		}
		return len(found) <= most
	})
	if err != nil || len(found) > most {
		return false, err
	}
	return true, v.visitStored(found, visit)
}

// storedAfter visits the claims that were stored on a source after a log index, until visit returns false.
// Those with one timestamp come newest first, so it reads only one key for each timestamp of the others.
func (v *View) storedAfter(source assertion.Hash, after uint64, visit func(seq) bool) error {
	return v.db.walkGroups(v.snapshot, key(spaceSource, source[:]), seqLen, func(k, _ []byte) (bool, error) {
		s := orderKey(k[len(k)-orderLen:]).seq()
		if s.position().Index <= after {
			return true, nil
		}
		if !visit(s) {
			return false, errStop
		}
		return false, nil
	})
}

// WalkUnder is like WalkStored for the claims of a source under one name of a predicate.
func (v *View) WalkUnder(source assertion.Hash, predicate string, most int, visit func(*assertion.Claim)) (all bool, err error) {
	found, err := v.inBoth(key(spaceSource, source[:]), namePrefix(spacePredicate, predicate), most+1)
	if err != nil || len(found) > most {
		return false, err
	}
	return true, v.visitStored(found, visit)
}

func (v *View) visitStored(claims []seq, visit func(*assertion.Claim)) error {
	for i := 0; visit != nil && i < len(claims); i++ {
		stored, err := v.stored(claims[i])
		if err != nil {
			return err
		}
		visit(&stored.claim)
	}
	return nil
}

// inBoth returns up to limit claims that are listed below two prefixes. The lists have the same order,
// so each leaps to where the other one is.
func (v *View) inBoth(one, other []byte, limit int) (found []seq, err error) {
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: one, UpperBound: upperBound(one)})
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(it.Close())) }()
	partner, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: other, UpperBound: upperBound(other)})
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(partner.Close())) }()
	for ok := it.First(); ok && len(found) < limit && partner.SeekGE(slices.Concat(other, it.Key()[len(one):])); {
		next, err := orderAtEnd(partner.Key())
		if err != nil {
			return nil, v.db.checkCorruption(err)
		}
		if bytes.HasSuffix(it.Key(), next[:]) {
			found, ok = append(found, next.seq()), it.Next()
		} else {
			ok = it.SeekGE(slices.Concat(one, next[:]))
		}
	}
	return found, nil
}
