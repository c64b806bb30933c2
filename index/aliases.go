package index

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// CommonName is one of the names that aliases join with a name, the same for all of them;
// "" if there is none.
func (v *View) CommonName(name string) string {
	names, joins, err := v.Aliases(name)
	if err != nil || len(joins) == 0 { // a value that cannot be placed stays a value of its own
		return ""
	}
	return slices.Min(names)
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
	aliases, err := v.joined(lookup(aboutAlias))
	if err != nil {
		return nil, err
	}
	for _, a := range aliases {
		if after != nil && (a.Entry.Name < after.Name || a.Entry.Name == after.Name && a.Entry.Canonical <= after.Canonical) {
			continue
		}
		if len(out) == limit {
			break
		}
		out = append(out, a)
	}
	return out, nil
}

// joined returns the aliases below a prefix that hold: the newest record of a
// pair of names does not remove it.
func (v *View) joined(prefix []byte) (out []assertion.Recorded[*assertion.Alias], err error) {
	records, err := all[*assertion.Alias](v, prefix)
	if err != nil {
		return nil, err
	}
	for i, a := range records { // a pair's records follow each other in log order
		last := i+1 == len(records) || records[i+1].Entry.Name != a.Entry.Name || records[i+1].Entry.Canonical != a.Entry.Canonical
		if last && !a.Entry.Removed {
			out = append(out, a)
		}
	}
	return out, nil
}
