package index

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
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
	for i := 0; i < len(names); i++ {
		for _, about := range []byte{aboutAlias, aboutCanonical} {
			near, err := v.joined(about, names[i])
			if err != nil {
				return nil, nil, err
			}
			for _, a := range near {
				if !strings.HasPrefix(a.Entry.Name, prefix) || !strings.HasPrefix(a.Entry.Canonical, prefix) {
					continue
				}
				other := a.Entry.Canonical
				if about == aboutCanonical {
					other = a.Entry.Name
				}
				at := slices.Index(names, other)
				if at < 0 || at > i || at == i && about == aboutAlias { // else it was met from its other end
					joins = append(joins, a)
				}
				if at < 0 && len(names) < assertion.MaxEntityNames {
					names = append(names, other)
				}
			}
		}
	}
	return names, joins, nil
}

// AliasNames returns, sorted, up to limit names after one that have a prefix and that an alias has ever
// joined. It may have been removed, or be later than the view's time.
func (v *View) AliasNames(begin, after string, limit int) (names []string, _ error) {
	for _, about := range []byte{aboutAlias, aboutCanonical} {
		if v.db.used.lacks(about) {
			continue
		}
		prefix, start, first := lookup(about, []byte(begin)), lookup(about, []byte(max(begin, after+"\x01"))), len(names)
		c := new(cursor)
		for len(names)-first < limit && c.seek(v, start, 2, nearKeys) && bytes.HasPrefix(c.Key(), prefix) {
			name, _, _ := bytes.Cut(c.Key()[2:], zero)
			names, start = append(names, string(name)), append(append(start[:2], name...), 1)
		}
		if err := cmp.Or(c.err, c.close()); err != nil {
			return nil, v.db.explain(err)
		}
	}
	slices.Sort(names)
	return paging.First(slices.Compact(names), limit), nil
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

// joined returns the aliases that hold, of those that a kind of lookup has for a name. The caller must not change them.
func (v *View) joined(about byte, name string) ([]assertion.Recorded[*assertion.Alias], error) {
	if held := v.heldAliases(about); held != nil {
		return held.holding[name], nil
	}
	prefix := lookup(about, []byte(name), zero)
	read := func() ([]assertion.Recorded[*assertion.Alias], error) {
		records, err := all[*assertion.Alias](v, prefix)
		return holding(records), cmp.Or(err, v.noteAliasLookup())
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
