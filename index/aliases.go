package index

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// CommonName is where the aliases of a name lead, the same for all names that they join; "" if there
// are none. Of several ends it is the first, and in a circle it is where the newest alias leads.
func (v *View) CommonName(name string) string {
	names, joins, err := v.Aliases(name)
	if err != nil || len(joins) == 0 { // a value that cannot be placed stays a value of its own
		return ""
	}
	for _, a := range joins {
		names = slices.DeleteFunc(names, func(name string) bool { return name == a.Entry.Name })
	}
	if len(names) > 0 {
		return slices.Min(names)
	}
	return slices.MaxFunc(joins, func(a, b assertion.Recorded[*assertion.Alias]) int { return a.Commit.Compare(b.Commit.Position) }).Entry.Canonical
}

// Aliases returns every name of the entity that a name belongs to, itself
// first, and the aliases that join them; at most 64 names.
func (v *View) Aliases(name string) (names []string, joins []assertion.Recorded[*assertion.Alias], err error) {
	return v.AliasesWithin(name, "")
}

// AliasesWithin is Aliases for a reader who follows only the aliases whose two names have a prefix.
func (v *View) AliasesWithin(name, prefix string) (names []string, joins []assertion.Recorded[*assertion.Alias], err error) {
	names = []string{name}
	if v.db.used.lacks(aboutAlias) {
		return names, nil, nil
	}
	seen := map[string]bool{name: true}
	joined := map[assertion.Alias]bool{}
	for i := 0; i < len(names); i++ {
		for _, about := range []byte{aboutAlias, aboutCanonical} {
			near, err := v.joined(lookup(about, []byte(names[i]), zero))
			if err != nil {
				return nil, nil, err
			}
			for _, a := range near {
				if !strings.HasPrefix(a.Entry.Name, prefix) || !strings.HasPrefix(a.Entry.Canonical, prefix) {
					continue
				}
				if !joined[*a.Entry] {
					joined[*a.Entry] = true
					joins = append(joins, a)
				}
				for _, other := range []string{a.Entry.Name, a.Entry.Canonical} {
					if !seen[other] && len(names) < assertion.MaxEntityNames {
						seen[other] = true
						names = append(names, other)
					}
				}
			}
		}
	}
	return names, joins, nil
}

// AliasPage returns up to limit aliases that hold, by name and canonical name,
// beginning after one.
func (v *View) AliasPage(after *assertion.Alias, limit int) (out []assertion.Recorded[*assertion.Alias], err error) {
	prefix := lookup(aboutAlias)
	if v.unused(prefix) {
		return nil, nil
	}
	start := prefix
	if after != nil {
		start = lookup(aboutAlias, []byte(after.Name), zero, []byte(after.Canonical), []byte{1})
	}
	err = v.db.groupsFrom(v.snapshot, prefix, start, seqLen, func(k, _ []byte) (bool, error) {
		a, known, err := entryOf[*assertion.Alias](v, seq(k[len(k)-seqLen:]))
		if !known {
			return false, err
		}
		if n := len(out); n > 0 && out[n-1].Entry.Name == a.Entry.Name && out[n-1].Entry.Canonical == a.Entry.Canonical {
			out = out[:n-1] // a pair's records follow each other in log order
		} else if n >= limit {
			return false, errStop
		}
		if !a.Entry.Removed {
			out = append(out, a)
		}
		return false, nil
	})
	return out, err
}

// AliasesBefore returns the aliases of a canonical name that held before a position.
func (v *View) AliasesBefore(canonical string, before assertion.Position) ([]assertion.Recorded[*assertion.Alias], error) {
	records, err := all[*assertion.Alias](v, lookup(aboutCanonical, []byte(canonical), zero))
	return holding(slices.DeleteFunc(records, func(a assertion.Recorded[*assertion.Alias]) bool { return a.Commit.Compare(before) >= 0 })), err
}

// AliasHistory returns every record that has set or removed an alias, oldest first.
func (v *View) AliasHistory(a *assertion.Alias) ([]assertion.Recorded[*assertion.Alias], error) {
	return all[*assertion.Alias](v, lookup(aboutAlias, []byte(a.Name), zero, []byte(a.Canonical), zero))
}

// joined returns the aliases below a prefix that hold. The caller must not change them.
func (v *View) joined(prefix []byte) ([]assertion.Recorded[*assertion.Alias], error) {
	read := func() ([]assertion.Recorded[*assertion.Alias], error) {
		records, err := all[*assertion.Alias](v, prefix)
		return holding(records), err
	}
	if p := v.pass; p != nil && p.known == v.known {
		return p.aliases.get(string(prefix), read)
	}
	return read()
}

// holding keeps the newest record of each pair of names, unless that removes it.
func holding(records []assertion.Recorded[*assertion.Alias]) (out []assertion.Recorded[*assertion.Alias]) {
	for i, a := range records { // a pair's records follow each other in log order
		last := i+1 == len(records) || records[i+1].Entry.Name != a.Entry.Name || records[i+1].Entry.Canonical != a.Entry.Canonical
		if last && !a.Entry.Removed {
			out = append(out, a)
		}
	}
	return out
}
