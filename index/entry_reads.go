package index

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// KnownAt makes the view show what was committed at or before a time, unix
// seconds: claims, signatures, stages, supersessions, retractions, votes and
// everything else. Count, Digest and Applied stay those of the newest state.
// What it shows never changes later if Applied().CommittedAt is above the time.
func (v *View) KnownAt(at uint64) {
	hiddenFrom, err := v.hiddenFromAt(at)
	v.known, v.hiddenFrom = &at, hiddenFrom
	if err != nil {
		v.knownAtErr = new(err)
	}
	v.sourceMemos = sourceMemos{}
	if v.keys != nil && !v.keys.fixed {
		v.keys = nil
	}
}

// knew reports whether a commit had been made.
func (v *View) knew(c assertion.Commit) bool {
	return v.known == nil || c.At <= *v.known && !v.isPastEnd(c.Position) && !v.hiddenUntilPublished(c.Position)
}

// latest returns the newest entry below a prefix of keys that end in a
// sequence, as was known.
func (v *View) latest(prefix []byte) (e assertion.Recorded[assertion.Entry], found bool, err error) {
	if v.certainlyLacks(prefix) {
		return e, false, nil
	}
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return e, false, v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	for ok := it.Last(); ok; ok = it.Prev() {
		s, err := seqAtEnd(it.Key())
		if err != nil {
			return e, false, err
		}
		if e, err = v.db.entryAt(v.snapshot, s); err != nil {
			return e, false, err
		}
		if v.inEffect(e) {
			return e, true, nil
		}
	}
	return e, false, nil
}

// skipsBeforeSearch is how many unknown entries walkBackwards reads before it searches for the newest known one.
const skipsBeforeSearch = 4

// walkBackwards visits the known entries below a prefix of keys that end in a sequence, newest first and
// from before a position if one is given, until visit returns false.
func walkBackwards[E assertion.Entry](v *View, prefix []byte, before *assertion.Position, visit func(assertion.Recorded[E]) (bool, error)) error {
	return walkBackwardsExcept(v, prefix, before, nil, visit)
}

// walkBackwardsExcept does not read the entries of a set, to which visit may add.
func walkBackwardsExcept[E assertion.Entry](v *View, prefix []byte, before *assertion.Position, except map[seq]bool,
	visit func(assertion.Recorded[E]) (bool, error)) (err error) {
	end := upperBound(prefix)
	if before != nil {
		s := newSeq(*before)
		end = slices.Concat(prefix, s[:])
	}
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: end})
	if err != nil {
		return v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	for ok, skipped := it.Last(), 0; ok; {
		s, err := seqAtEnd(it.Key())
		if err != nil {
			return err
		}

		if except[s] {
			ok = it.Prev()
			continue
		}

		e, known, err := entryOf[E](v, s)
		more := !known
		if known {
			more, err = visit(e)
		} else {
			skipped++
		}
		if err != nil || !more {
			return err
		}
		if known || skipped != skipsBeforeSearch {
			ok = it.Prev()
			continue
		}
		unknown, err := v.firstUnknownEntry()
		if err != nil {
			return err
		}
		if bytes.Compare(unknown[:], s[:]) < 0 {
			s = unknown
		}
		ok = it.SeekLT(slices.Concat(it.Key()[:len(it.Key())-seqLen], s[:]))
	}
	return nil
}

// allEntries returns every entry below a prefix of keys that end in a sequence, as was
// known, in log order within each group of keys.
func allEntries[E assertion.Entry](v *View, prefix []byte) (out []assertion.Recorded[E], err error) {
	if v.certainlyLacks(prefix) {
		return nil, nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		s, err := seqAtEnd(k)
		if err != nil {
			return false, err
		}
		e, ok, err := entryOf[E](v, s)
		if ok {
			out = append(out, e)
		}
		return false, err
	})
	return out, err
}

// entryOf returns the entry of a sequence; false if it was not known, or is void.
func entryOf[E assertion.Entry](v *View, s seq) (r assertion.Recorded[E], ok bool, err error) {
	e, err := v.db.entryAt(v.snapshot, s)
	if err != nil || !v.inEffect(e) {
		return r, false, err
	}
	entry, is := e.Entry.(E)
	if !is {
		return r, false, v.db.checkCorruption(fmt.Errorf("%w: entry %x is a %s", ErrCorrupt, s, e.Entry.Kind()))
	}
	return assertion.Recorded[E]{Entry: entry, Commit: e.Commit, Authority: e.Authority}, true, nil
}

// newestOfEach returns the newest entry, by timestamp and not later than until,
// of each group of keys that end in an order, as was known.
func newestOfEach[E assertion.Entry](v *View, prefix []byte, until uint64) (out []assertion.Recorded[E], err error) {
	if v.certainlyLacks(prefix) {
		return nil, nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, orderLen, func(k, _ []byte) (bool, error) {
		o, err := orderAtEnd(k)
		if err != nil || o.timestamp() > until {
			return false, err
		}
		e, ok, err := entryOf[E](v, o.seq())
		if ok {
			out = append(out, e)
		}
		return ok, err
	})
	return out, err
}

// Votes returns the newest vote of each agent on a claim that is not later than until, in unix seconds, sorted by
// agent. It leaves out the votes of signing keys that nobody owns.
func (v *View) Votes(claim assertion.Hash, until uint64) ([]assertion.Recorded[*assertion.Vote], error) {
	votes, err := newestOfEach[*assertion.Vote](v, lookup(aboutVote, claim[:]), until)
	votes = newestOfVoices(v, votes, func(e *assertion.Vote) (by, on assertion.AgentID, at uint64) { return e.AgentID, on, e.Timestamp })
	return slices.DeleteFunc(votes, func(r assertion.Recorded[*assertion.Vote]) bool { return r.Entry.AgentID.Ownerless() }), err
}

// newestOfVoices keeps only the newest of the entries that the keys of one line have made on the
// keys of another.
func newestOfVoices[E assertion.Entry](v *View, entries []assertion.Recorded[E], of func(E) (by, on assertion.AgentID, at uint64)) []assertion.Recorded[E] {
	keys := v.Keys()
	if keys == nil {
		return entries
	}
	kept, indexes := entries[:0], map[[2]assertion.AgentID]int{}
	for _, e := range entries {
		by, on, at := of(e.Entry)
		pair := [2]assertion.AgentID{keys.Voice(by), keys.Voice(on)}
		if i, seen := indexes[pair]; !seen {
			indexes[pair], kept = len(kept), append(kept, e)
		} else if _, _, other := of(kept[i].Entry); at > other || at == other && e.Commit.Compare(kept[i].Commit.Position) > 0 {
			kept[i] = e
		}
	}
	return kept
}

// Endorsements returns the newest endorsement of each pair of agents, by
// endorsing and then by endorsed agent; of one agent if it is not nil.
func (v *View) Endorsements(by *assertion.AgentID) ([]assertion.Recorded[*assertion.Endorsement], error) {
	prefixes := [][]byte{lookup(aboutEndorsement)}
	if by != nil {
		prefixes = nil
		for _, key := range v.Keys().Line(*by) {
			prefixes = append(prefixes, lookup(aboutEndorsement, key[:]))
		}
	}
	var found []assertion.Recorded[*assertion.Endorsement]
	for _, prefix := range prefixes {
		more, err := newestOfEach[*assertion.Endorsement](v, prefix, math.MaxUint64)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
	return newestOfVoices(v, found, func(e *assertion.Endorsement) (by, on assertion.AgentID, at uint64) {
		return e.AgentID, e.Endorsed, e.Timestamp
	}), nil
}

// Transitions returns the claims that name a claim as their parent, in log
// order. Void ones are among them, since they repeat what their parent says.
func (v *View) Transitions(claim assertion.Hash) ([]*assertion.Claim, error) {
	return v.claimsBelow(key(spaceChild, claim[:]), math.MaxInt, true)
}

// Derived returns up to limit claims that name a claim in derived_from, in log
// order.
func (v *View) Derived(claim assertion.Hash, limit int) ([]*assertion.Claim, error) {
	return v.claimsBelow(key(spaceDerived, claim[:]), limit, false)
}

// claimsBelow returns up to limit claims that keys ending in a sequence point
// to.
func (v *View) claimsBelow(prefix []byte, limit int, voidToo bool) (out []*assertion.Claim, err error) {
	if v.certainlyLacks(prefix) {
		return nil, nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		if len(out) == limit {
			return false, errStop
		}
		s, err := seqAtEnd(k)
		if err != nil {
			return false, err
		}
		c, err := v.load(s)
		if c != nil && (voidToo || !c.Void) {
			out = append(out, c)
		}
		return false, err
	})
	return out, err
}

// Labels returns the newest gold label of each question, by question, without
// those that were taken back.
func (v *View) Labels() (out []assertion.Recorded[*assertion.Label], err error) {
	records, err := allEntries[*assertion.Label](v, lookup(aboutLabel))
	if err != nil {
		return nil, err
	}
	for i, l := range records {
		last := i+1 == len(records) || records[i+1].Entry.Subject != l.Entry.Subject || records[i+1].Entry.Predicate != l.Entry.Predicate
		if last && !l.Entry.Removed {
			out = append(out, l)
		}
	}
	return out, nil
}

// Seeds returns the newest set of seeds; false if none was set.
func (v *View) Seeds() (*assertion.Seeds, bool, error) {
	e, found, err := v.latest(lookup(aboutSeeds))
	seeds, ok := e.Entry.(*assertion.Seeds)
	return seeds, found && ok, err
}

// Computed returns the newest result of a background computation; false if
// there is none.
func (v *View) Computed(k assertion.Kind) (r assertion.Recorded[*assertion.Computed], found bool, err error) {
	e, found, err := v.latest(lookup(aboutComputed, []byte{byte(k)}))
	computed, ok := e.Entry.(*assertion.Computed)
	return assertion.Recorded[*assertion.Computed]{Entry: computed, Commit: e.Commit}, found && ok, err
}

// ComputedAt is the position in the log of the newest result of a kind, whatever
// time the view is of; false if there is none. It does not read the result.
func (v *View) ComputedAt(k assertion.Kind) (p assertion.Position, found bool, err error) {
	prefix := lookup(aboutComputed, []byte{byte(k)})
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return p, false, v.db.checkCorruption(err)
	}
	found = it.Last()
	if found {
		var s seq
		s, err = seqAtEnd(it.Key())
		p = s.position()
	}
	return p, found, v.db.checkCorruption(errors.Join(err, it.Error(), it.Close()))
}

// NewestTrustChange is the position in the log of the last gold label, endorsement
// or choice of seeds; zero if there was none.
func (v *View) NewestTrustChange() (p assertion.Position, err error) {
	raw, err := v.db.get(v.snapshot, keyTrust)
	if errors.Is(err, pebble.ErrNotFound) {
		return p, nil
	}
	if err == nil && len(raw) != seqLen {
		err = v.db.checkCorruption(fmt.Errorf("%w: the last change of trust has %d bytes", ErrCorrupt, len(raw)))
	}
	if err != nil {
		return p, err
	}
	return seq(raw).position(), nil
}

// NodeKeys returns every key that a node ever signed receipts with, by node and
// then in log order.
func (v *View) NodeKeys() ([]assertion.Recorded[*assertion.NodeKey], error) {
	return allEntries[*assertion.NodeKey](v, lookup(aboutNode))
}

// Subjects returns up to limit subjects that begin with a prefix, in their
// order, and the cursor of the next page, "" at the end.
func (v *View) Subjects(begin, cursor string, limit int) (subjects []string, next string, err error) {
	after, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || !bytes.HasPrefix(after, []byte(begin)) && len(after) > 0 {
		return nil, "", cluster.ErrBadCursor
	}
	prefix := key(spaceSubject, []byte(begin))
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, "", v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	ok := it.First()
	if len(after) > 0 {
		ok = it.SeekGE(key(spaceSubject, after, []byte{1}))
	}
	for ok {
		end := bytes.IndexByte(it.Key(), 0)
		if end < 0 {
			return nil, "", v.db.checkCorruption(fmt.Errorf("%w: key %x", ErrCorrupt, it.Key()))
		}
		subject := bytes.Clone(it.Key()[1:end])
		known, err := v.knewSubject(it, subject)
		if err != nil {
			return nil, "", err
		}
		if known {
			if len(subjects) == limit {
				return subjects, v.SubjectCursor(subjects[limit-1]), nil
			}
			subjects = append(subjects, string(subject))
		}
		ok = it.SeekGE(key(spaceSubject, subject, []byte{1}))
	}
	return subjects, "", nil
}

// SubjectsAfter is Subjects for a caller that goes on after a name, which is "" or has the prefix.
func (v *View) SubjectsAfter(begin, after string, limit int) ([]string, error) {
	subjects, _, err := v.Subjects(begin, v.SubjectCursor(after), limit)
	return subjects, err
}

// knewSubject reports whether a claim on the subject that the iterator stands
// at was known, and not hidden by the content defence.
func (v *View) knewSubject(it *pebble.Iterator, subject []byte) (bool, error) {
	prefix := key(spaceSubject, subject, zero)
	for ok := true; ok && bytes.HasPrefix(it.Key(), prefix); ok = it.Next() {
		if v.known == nil && !v.recounting() {
			if len(it.Value()) == 0 {
				return true, nil
			}
			continue
		}
		o, err := orderAtEnd(it.Key())
		if err != nil {
			return false, err
		}
		c, err := v.peek(o.seq())
		if err != nil {
			return false, err
		}
		if c != nil && !c.Review.Hides() && !c.Void {
			return true, nil
		}
	}
	return false, nil
}

// Predicates returns the predicates of a subject on which there are visible claims,
// in their order, at most limit.
func (v *View) Predicates(subject string, limit int) (predicates []string, err error) {
	if v.recounting() {
		return v.predicatesByReading(subject, limit)
	}
	prefix := questionStateKey(append([]byte(subject), 0))
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	for ok := it.First(); ok && len(predicates) < limit && err == nil; ok = it.Next() {
		var t questionState
		if t, err = decodeQuestionState(it.Value()); err == nil && t.visibleValues()+t.qualified > 0 {
			predicates = append(predicates, string(bytes.TrimSuffix(it.Key()[len(prefix):], zero)))
		}
	}
	return predicates, v.db.checkCorruption(errors.Join(err, it.Error(), it.Close()))
}
