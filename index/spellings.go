package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/internal/text/spelling"
)

// maxSpellings bounds the other spellings that are returned for one name.
const maxSpellings = 32

// SubjectSpellings maps each name to the other subjects and aliases with the same spelling.Loose
// key, if there are any. Their claims may be hidden, or later than the view's time.
func (v *View) SubjectSpellings(names ...string) (map[string][]string, error) {
	if v.certainlyLacks(lookup(aboutAlias)) {
		return v.spellings(names, []byte{spaceSubject})
	}
	return v.spellings(names, []byte{spaceSubject}, lookup(aboutAlias), lookup(aboutCanonical))
}

// AliasSpellings returns the other names with the same spelling.Loose key that an alias has ever joined,
// whether for all predicates or for one.
func (v *View) AliasSpellings(name string) ([]string, error) {
	if err := v.noteAliasLookup(); err != nil {
		return nil, err
	}
	spaces := [][]byte{lookup(aboutAlias), lookup(aboutCanonical)}
	if !v.db.used.lacks(aboutValueAlias) {
		spaces = append(spaces, lookup(aboutValue), lookup(aboutShownValue))
	}
	found, err := v.spellings([]string{name}, spaces...)
	return found[name], err
}

// PredicateSpellings is SubjectSpellings for predicates, including those that are only described.
func (v *View) PredicateSpellings(names ...string) (map[string][]string, error) {
	if v.certainlyLacks(lookup(aboutPredicate)) {
		return v.spellings(names, []byte{spacePredicate})
	}
	return v.spellings(names, []byte{spacePredicate}, lookup(aboutPredicate))
}

func (v *View) spellings(names []string, spaces ...[]byte) (found map[string][]string, _ error) {
	for _, space := range spaces {
		err := v.seekNames(space, func(seek spelling.Seek) {
			for _, name := range names {
				if others := spelling.Variants(name, maxSpellings, seek); others != nil {
					if found == nil {
						found = map[string][]string{}
					}
					others = append(others, found[name]...)
					slices.Sort(others)
					found[name] = slices.Compact(others)
				}
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// StatedPredicates returns up to limit predicates of a subject, sorted. Unlike Predicates,
// it includes those whose claims are all hidden now, which a past state may show.
func (v *View) StatedPredicates(subject string, limit int) (predicates []string, err error) {
	var c *cursor
	if v.pass != nil {
		if predicates, known := v.pass.ahead.predicatesOf(subject, limit); known {
			return predicates, nil
		}
		c = &v.pass.questions
	} else {
		c = new(cursor)
		defer func() { err = errors.Join(err, v.db.checkCorruption(c.close())) }()
	}
	prefix := namePrefix(spaceQuestion, subject)
	for target := prefix; len(predicates) < limit && c.seek(v, target, 1, nearKeys) && bytes.HasPrefix(c.Key(), prefix); {
		name, _, _ := bytes.Cut(c.Key()[len(prefix):], zero)
		predicates, target = append(predicates, string(name)), append(append(target[:len(prefix)], name...), 1)
	}
	return predicates, v.db.checkCorruption(c.err)
}

// seekNames lets use seek among the zero-terminated names that follow a key prefix.
func (v *View) seekNames(prefix []byte, use func(spelling.Seek)) error {
	if about := prefix[len(prefix)-1]; prefix[0] == spaceLookup && (about == aboutAlias || about == aboutCanonical) {
		if held := v.heldAliases(about); held != nil {
			use(held.seeker())
			return nil
		}
	}
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return v.db.checkCorruption(err)
	}
	target := append(make([]byte, 0, 64), prefix...)
	use(func(from []byte) []byte {
		target = append(target[:len(prefix)], from...)
		if it.Error() != nil || !it.SeekGE(target) { // another seek would clear the error
			return nil
		}
		name, _, _ := bytes.Cut(it.Key()[len(prefix):], zero)
		return name
	})
	return v.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}

// HasAliases reports whether any names were ever joined, if only as values of one predicate.
func (v *View) HasAliases() (bool, error) {
	if v.pass != nil && v.pass.aliased != nil {
		return *v.pass.aliased, nil
	}
	aliased, err := v.has(lookup(aboutAlias))
	if err == nil && !aliased && !v.db.used.lacks(aboutValueAlias) {
		aliased, err = v.has(lookup(aboutValueAlias))
	}
	if v.pass != nil && err == nil {
		v.pass.aliased = new(aliased)
	}
	return aliased, err
}

// has reports whether there is a key with a prefix.
func (v *View) has(prefix []byte) (bool, error) {
	if v.certainlyLacks(prefix) {
		return false, nil
	}
	return v.db.hasPrefix(v.snapshot, prefix)
}
