package index

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// An alias with a predicate makes two values equal for that predicate only. It has lookups of its own,
// so nothing that reads the names of subjects ever finds it.

// maxValuesOfAllPredicates bounds the values that EqualValues returns if it follows every predicate's aliases.
const maxValuesOfAllPredicates = 64 * assertion.MaxEntityNames

func valueAliasLookups(a *assertion.Alias, s seq) [][]byte {
	name, canonical, predicate := []byte(a.Name), []byte(a.Canonical), []byte(a.Predicate)
	return [][]byte{
		append(aliasHistoryPrefix(a), s[:]...),
		lookup(aboutValue, name, zero, canonical, zero, predicate, zero, s[:]),
		lookup(aboutShownValue, canonical, zero, name, zero, predicate, zero, s[:]),
	}
}

// EqualValues is Aliases for a value of the predicate that has the given names. It follows the aliases for
// that predicate as well as those without one. If predicates is nil, it follows those of every predicate,
// which finds all values that a change of an alias may affect.
func (v *View) EqualValues(predicates []string, value string) (values []string, joins []assertion.Recorded[*assertion.Alias], err error) {
	if v.db.used.lacks(aboutValueAlias) {
		return v.Aliases(value)
	}
	return v.followAliases(predicates, value, true)
}

// followAliases is EqualValues, and follows the aliases without a predicate only if general is true.
func (v *View) followAliases(predicates []string, value string, general bool) (values []string, joins []assertion.Recorded[*assertion.Alias], err error) {
	limit := assertion.MaxEntityNames
	if predicates == nil {
		limit = maxValuesOfAllPredicates
	}
	values = []string{value}
	followed := map[assertion.Position]bool{}
	for i := 0; i < len(values); i++ {
		near, err := v.aliasesOfValue(values[i])
		if err != nil {
			return nil, nil, err
		}
		for _, a := range near {
			applies := predicates == nil || general && a.Entry.Predicate == "" || slices.Contains(predicates, a.Entry.Predicate)
			if !applies || followed[a.Commit.Position] {
				continue
			}
			followed[a.Commit.Position] = true
			joins = append(joins, a)
			for _, name := range []string{a.Entry.Name, a.Entry.Canonical} {
				if len(values) < limit && !slices.Contains(values, name) {
					values = append(values, name)
				}
			}
		}
	}
	return values, joins, nil
}

// aliasesOfValue returns the aliases that hold and have a name at either end, for any predicate or for all.
// Those that lead away from the name come first, so that a limit on the names does not cut off the canonical one.
func (v *View) aliasesOfValue(name string) ([]assertion.Recorded[*assertion.Alias], error) {
	var all []assertion.Recorded[*assertion.Alias]
	for _, end := range []struct{ forOne, forAll byte }{{aboutValue, aboutAlias}, {aboutShownValue, aboutCanonical}} {
		forOne, err := v.valueAliasesInForce(lookup(end.forOne, []byte(name), zero))
		if err != nil {
			return nil, err
		}
		forAll, err := v.aliasesInForce(end.forAll, name)
		if err != nil {
			return nil, err
		}
		all = append(append(all, forOne...), forAll...)
	}
	return all, nil
}

// AliasRecords returns every record that has set or removed an alias with a name at either end, for any predicate or for all.
func (v *View) AliasRecords(name string) (all []assertion.Recorded[*assertion.Alias], _ error) {
	for _, about := range []byte{aboutAlias, aboutCanonical, aboutValue, aboutShownValue} {
		if (about == aboutValue || about == aboutShownValue) && v.db.used.lacks(aboutValueAlias) {
			break
		}

		records, err := allEntries[*assertion.Alias](v, lookup(about, []byte(name), zero))
		if err != nil {
			return nil, err
		}
		all = append(all, records...)
	}
	return all, nil
}

func (v *View) valueAliasesInForce(prefix []byte) ([]assertion.Recorded[*assertion.Alias], error) {
	read := func() ([]assertion.Recorded[*assertion.Alias], error) {
		records, err := allEntries[*assertion.Alias](v, prefix)
		return newestInForce(records), err
	}
	if p := v.pass; p != nil && p.known == v.known {
		return p.aliases.get(string(prefix), read)
	}
	return read()
}

// CommonValue is CommonName for a value of the predicate that has the given names. If the aliases leave a
// choice, those for that predicate decide. Codes are joined only by those.
func (v *View) CommonValue(predicates []string, value string) string {
	values, joins, err := v.EqualValues(predicates, value)
	if err != nil { // a value that cannot be placed stays a value of its own
		return ""
	}
	isGeneral := func(a assertion.Recorded[*assertion.Alias]) bool { return a.Entry.Predicate == "" }
	if len(predicates) == 0 || !slices.ContainsFunc(joins, isGeneral) {
		return endOfAliases(values, joins)
	}
	described, err := v.Predicate(predicates[0])
	if described != nil && described.Entry.Type == assertion.TypeCode {
		values, joins, err = v.followAliases(predicates, value, false)
	}
	if err != nil {
		return ""
	}
	return endOfAliases(values, joins)
}

// ValueAliasPage returns up to limit aliases that hold for one predicate, or for any one if that is "".
// They are sorted by predicate, name and canonical name, and begin after the given one.
func (v *View) ValueAliasPage(predicate string, after *assertion.Alias, limit int) (out []assertion.Recorded[*assertion.Alias], err error) {
	prefix := lookup(aboutValueAlias)
	if predicate != "" {
		prefix = lookup(aboutValueAlias, []byte(predicate), zero)
	}
	start := prefix
	if after != nil && after.Predicate != "" && (predicate == "" || predicate == after.Predicate) {
		start = upperBound(aliasHistoryPrefix(after))
	}
	err = v.walkAliases(prefix, start, func(a assertion.Recorded[*assertion.Alias]) (bool, error) {
		out = append(out, a)
		return len(out) < limit, nil
	})
	return paging.First(out, limit), err
}
