package index

import (
	"bytes"
	"errors"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// WrittenDescription returns the newest description that was written under a name, whatever overlaps with it.
// It is nil if there is none or it was removed.
func (v *View) WrittenDescription(name string) (*assertion.Recorded[*assertion.Schema], error) {
	e, found, err := v.latest(lookup(aboutPredicate, []byte(name), zero))
	if err != nil || !found {
		return nil, err
	}
	p, ok := e.Entry.(*assertion.Schema)
	if !ok || p.Removed {
		return nil, nil
	}
	return &assertion.Recorded[*assertion.Schema]{Entry: p.InForce(), Commit: e.Commit, Authority: e.Authority}, nil
}

// keepRules adds to a description the standing rules that it does not name. That is done when the
// entry is applied, so that no writer can erase a rule which it has not seen.
func (b *Batch) keepRules(e assertion.Entry, record []byte) (assertion.Entry, []byte, error) {
	p, ok := e.(*assertion.Schema)
	if !ok {
		return e, record, nil
	}
	newest, _, err := b.newest(lookup(aboutPredicate, []byte(p.Name), zero))
	before, _ := newest.Entry.(*assertion.Schema)
	if kept := p.Keeping(before); kept != p && err == nil {
		record, err = kept.MarshalBinary()
		return kept, record, err
	}
	return e, record, err
}

// LastDescribed returns the log index of the newest description that lists one of some names, or is written or removed
// under one. It is 0 if there is none.
func (v *View) LastDescribed(names []string) (index uint64, _ error) {
	for _, name := range names {
		own, found, err := v.latest(lookup(aboutPredicate, []byte(name), zero))
		if err != nil {
			return 0, err
		}
		if found {
			index = max(index, own.Commit.Index)
		}

		listing, err := v.DescriptionsListing(name)
		if err != nil {
			return 0, err
		}
		if len(listing) > 0 {
			index = max(index, listing[0].Commit.Index)
		}
	}
	return index, nil
}

// describedSince reports whether a name of a description was described at a log index or later.
func (b *Batch) describedSince(p *assertion.Schema, index uint64) (bool, error) {
	v := &View{db: b.db, snapshot: b.readable, head: b.head}
	last, err := v.LastDescribed(p.Names())
	return last >= index, err
}

// Settlement returns what was decided on a question, nil if it is open. The decision may have ended, which only
// a reader can tell, by the time of its answer.
func (v *View) Settlement(subject, predicate string) (*assertion.Recorded[*assertion.Settlement], error) {
	if v.db.used.lacks(aboutSettlement) {
		return nil, nil
	}
	e, found, err := v.latest(lookup(aboutSettlement, question(subject, predicate)))
	if err != nil || !found {
		return nil, err
	}
	s, ok := e.Entry.(*assertion.Settlement)
	if !ok || s.Value == nil {
		return nil, nil
	}
	return &assertion.Recorded[*assertion.Settlement]{Entry: s, Commit: e.Commit, Authority: e.Authority}, nil
}

// SettlementAt returns the decision that was in force at a time, nil if the question was open.
// A decision has no timestamp of its own, so it is in force from when it was committed.
func (v *View) SettlementAt(subject, predicate string, at uint64) (*assertion.Recorded[*assertion.Settlement], error) {
	if at >= v.head.applied.CommittedAt || v.known != nil && at >= *v.known {
		return v.Settlement(subject, predicate)
	}
	then := *v
	then.known = new(at)
	return then.Settlement(subject, predicate)
}

// HasSettlements reports whether a question of a subject was ever settled, whatever time the view is of.
func (v *View) HasSettlements(subject string) (bool, error) {
	return v.has(lookup(aboutSettlement, []byte(subject), zero))
}

// DecidedSubjects returns, sorted, up to limit subjects after one that have a prefix and have ever had a decision,
// whatever time the view is of.
func (v *View) DecidedSubjects(begin, after string, limit int) ([]string, error) {
	return v.firstNames(aboutSettlement, begin, after, limit)
}

// DecidedPredicates returns, sorted, the predicates that have ever had a decision, whatever time the view is of.
func (v *View) DecidedPredicates() ([]string, error) {
	items, err := v.summarize(summaryRule{name: "decided predicates", prefixes: [][]byte{lookup(aboutSettlement)}, item: func(k []byte) string {
		_, predicate := namesInKey(k)
		return string(predicate)
	}})
	return slices.Sorted(maps.Keys(items)), err
}

// Settlements returns up to limit questions that were settled at a time, in their order, after one. Their subjects
// begin with begin, which names a single subject if it ends in a zero byte.
func (v *View) Settlements(begin string, after assertion.Question, at uint64, limit int) (out []assertion.Recorded[*assertion.Settlement], err error) {
	prefix := lookup(aboutSettlement, []byte(begin))
	start := upperBound(lookup(aboutSettlement, question(after.Subject, after.Predicate)))
	if bytes.Compare(start, prefix) < 0 {
		start = prefix
	}
	if !bytes.HasPrefix(start, prefix) {
		return nil, nil
	}
	err = v.db.walkGroupsFrom(v.snapshot, prefix, start, seqLen, func(k, _ []byte) (bool, error) {
		subject, predicate := namesInKey(k)
		held, err := v.SettlementAt(string(subject), string(predicate), at)
		if held != nil {
			out = append(out, *held)
		}
		if err == nil && len(out) == limit {
			err = errStop
		}
		return true, err
	})
	return out, err
}

// PredicateNames returns up to limit names of predicates that claims or descriptions
// have, in their order, after one.
func (v *View) PredicateNames(after string, limit int) (names []string, err error) {
	spaces := [][]byte{{spacePredicate}, lookup(aboutPredicate)}
	for _, prefix := range spaces {
		found := 0
		at := key(prefix[0], prefix[1:], []byte(after), []byte{1}) // behind every key of the name
		if after == "" {
			at = prefix
		}
		it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: at, UpperBound: upperBound(prefix)})
		if err != nil {
			return nil, v.db.checkCorruption(err)
		}
		for ok := it.First(); ok && found < limit; {
			k := it.Key()
			s := seq(k[len(k)-seqLen:])
			if k[0] == spacePredicate {
				s = orderKey(k[len(k)-orderLen:]).seq()
			}
			if v.hiddenUntilPublished(s.position()) {
				ok = it.Next()
				continue
			}
			name, _, _ := bytes.Cut(k[len(prefix):], zero)
			names, found = append(names, string(name)), found+1
			ok = it.SeekGE(key(prefix[0], prefix[1:], name, []byte{1}))
		}
		if err := v.db.checkCorruption(errors.Join(it.Error(), it.Close())); err != nil {
			return nil, err
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	return names[:min(len(names), limit)], nil
}
