package index

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

// What imports, aliases and decisions hold back from expiry. Every node checks that again when it applies a step, so
// a change needs a new cluster version, and must not release what an existing setting holds.

func (v *View) hasNarrowHolds() bool {
	state := v.Expiry()
	return state.IsNarrow(v.head.format)
}

// importsHoldThrough returns the log index up to which imports hold the claims of a source, or 0 if it has none. Any
// step counts, even one that is undone or void. No edition covers a claim that came after it, and no step lists one.
func (v *View) importsHoldThrough(source assertion.Hash) (index uint64, err error) {
	prefix := lookup(aboutImportsOf, source[:])
	if v.certainlyLacks(prefix) {
		return 0, nil
	}

	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return 0, v.db.checkCorruption(err)
	}
	defer func() { err = v.db.checkCorruption(errors.Join(err, it.Close())) }()

	if !it.Last() {
		return 0, nil
	}
	if !v.hasNarrowHolds() {
		return math.MaxUint64, nil
	}
	last, err := seqAtEnd(it.Key())
	return last.position().Index, err
}

// expiryHolds reads what holds the claims of a whole question.
func (v *View) expiryHolds(q assertion.Question) (expiry.Question, error) {
	wide, err := v.wideHolds(q)
	if err != nil || !wide.Aliased && wide.Renamed == 0 || !v.hasNarrowHolds() {
		return wide, err
	}

	ever, complete, err := v.namesEverJoined(q)
	if err != nil || !complete {
		return wide, err
	}
	return v.narrowHolds(q, ever)
}

// narrowHolds is expiryHolds for a question whose aliases hold it only if another of its names has claims. A decision
// holds it under any name. Former names count too, since a read of the past still joins them.
func (v *View) narrowHolds(q assertion.Question, ever joinedNames) (holds expiry.Question, _ error) {
	present, _, err := v.Aliases(q.Subject)
	if err != nil {
		return holds, err
	}
	described, err := v.Predicate(q.Predicate)
	if err != nil {
		return holds, err
	}

	shared := false
	for _, subject := range ever.subjects {
		for _, predicate := range ever.predicates {
			names := question(subject, predicate)
			decided, err := v.lastIndexBelow(lookup(aboutSettlement, names), lookup(aboutLabel, names))
			if err != nil {
				return holds, err
			}
			holds.Decided = max(holds.Decided, decided)

			if subject == q.Subject && predicate == q.Predicate {
				continue
			}
			used, err := v.db.hasPrefix(v.snapshot, key(spaceQuestion, names))
			if err != nil {
				return holds, err
			}
			joined := slices.Contains(present, subject) && (predicate == q.Predicate || described != nil && described.Entry.Has(predicate))
			shared, holds.Aliased = shared || used, holds.Aliased || used && joined
		}
	}

	if shared {
		holds.Renamed, err = v.lastIndexBelow(ever.records...)
	}
	return holds, err
}

// joinedNames are the names that aliases have ever joined with those of a question, directly or not.
type joinedNames struct {
	subjects, predicates []string
	// records has the prefixes of the lookups of all that has joined or parted them.
	records [][]byte
}

// namesEverJoined reports false if there are more names than a read follows.
func (v *View) namesEverJoined(q assertion.Question) (names joinedNames, complete bool, err error) {
	names.subjects, names.predicates = []string{q.Subject}, []string{q.Predicate}

	for i := 0; i < len(names.subjects); i++ {
		for _, about := range [...]byte{aboutAlias, aboutCanonical} {
			prefix := lookup(about, []byte(names.subjects[i]), zero)
			names.records = append(names.records, prefix)
			names.subjects, err = v.addNamesBelow(names.subjects, prefix, assertion.MaxEntityNames)
			if err != nil || len(names.subjects) > assertion.MaxEntityNames {
				return names, false, err
			}
		}
	}

	for i := 0; i < len(names.predicates); i++ {
		name := []byte(names.predicates[i])
		names.predicates, err = v.addNamesBelow(names.predicates, lookup(aboutOtherName, name, zero), maxPredicateNames)
		if err != nil {
			return names, false, err
		}

		descriptions := lookup(aboutPredicate, name, zero)
		err = walkBackwards(v, descriptions, nil, func(d recordedPredicate) (bool, error) {
			names.predicates = addMissing(names.predicates, d.Entry.Aliases...)
			return len(names.predicates) <= maxPredicateNames, nil
		})
		if err != nil || len(names.predicates) > maxPredicateNames {
			return names, false, err
		}
		if len(names.predicates) > 1 {
			names.records = append(names.records, descriptions)
		}
	}
	return names, true, nil
}

// addNamesBelow adds the names that follow a prefix in some lookups, until there are more than most.
func (v *View) addNamesBelow(names []string, prefix []byte, most int) ([]string, error) {
	if v.certainlyLacks(prefix) {
		return names, nil
	}

	err := v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		name, _, _ := bytes.Cut(k[len(prefix):], zero)
		names = addMissing(names, string(name))
		if len(names) > most {
			return false, errStop
		}
		return true, nil
	})
	return names, err
}

func addMissing(names []string, more ...string) []string {
	for _, name := range more {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// wideHolds is expiryHolds for a question that any alias of its names holds.
func (v *View) wideHolds(q assertion.Question) (holds expiry.Question, err error) {
	holds.Aliased, err = v.hasOtherNames(q)
	if err != nil || holds.Aliased {
		return holds, err
	}

	renamings, err := v.descriptionsWithAliases(q.Predicate)
	if err != nil {
		return holds, err
	}
	subject := []byte(q.Subject)
	holds.Renamed, err = v.lastIndexBelow(append(renamings, lookup(aboutAlias, subject, zero), lookup(aboutCanonical, subject, zero))...)
	if err != nil {
		return holds, err
	}

	names := question(q.Subject, q.Predicate)
	holds.Decided, err = v.lastIndexBelow(lookup(aboutSettlement, names), lookup(aboutLabel, names))
	return holds, err
}

func (v *View) hasOtherNames(q assertion.Question) (bool, error) {
	for _, about := range [...]byte{aboutAlias, aboutCanonical} {
		aliases, err := v.aliasesInForce(about, q.Subject)
		if len(aliases) > 0 || err != nil {
			return true, err
		}
	}

	described, err := v.Predicate(q.Predicate)
	return described != nil && len(described.Entry.Aliases) > 0, err
}

// descriptionsWithAliases returns the prefixes that find the descriptions of each predicate that has ever joined a
// name with another.
func (v *View) descriptionsWithAliases(predicate string) (prefixes [][]byte, _ error) {
	if v.db.used.lacks(aboutOtherName) {
		return nil, nil
	}

	listing := lookup(aboutOtherName, []byte(predicate), zero)
	err := v.db.walkGroups(v.snapshot, listing, seqLen, func(k, _ []byte) (bool, error) {
		prefixes = append(prefixes, lookup(aboutPredicate, k[len(listing):len(k)-seqLen]))
		return true, nil
	})
	if err != nil {
		return nil, err
	}

	own := lookup(aboutPredicate, []byte(predicate), zero)
	err = walkBackwards(v, own, nil, func(d recordedPredicate) (bool, error) {
		if len(d.Entry.Aliases) > 0 {
			prefixes = append(prefixes, own)
		}
		return len(d.Entry.Aliases) == 0, nil
	})
	return prefixes, err
}

// lastIndexBelow returns the highest log index among the lookups below some prefixes, or 0.
func (v *View) lastIndexBelow(prefixes ...[]byte) (last uint64, _ error) {
	for _, prefix := range prefixes {
		if v.certainlyLacks(prefix) {
			continue
		}

		err := v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
			last = max(last, seq(k[len(k)-seqLen:]).position().Index)
			return false, nil
		})
		if err != nil {
			return 0, err
		}
	}
	return last, nil
}
