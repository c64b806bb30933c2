package index

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// CommonName is where the aliases of a name lead, the same for all names that they join; "" if there
// are none. Of several ends it is the first, and in a circle it is where the newest alias leads.
func (v *View) CommonName(name string) string {
	names, joins, err := v.Aliases(name)
	if err != nil { // a name that cannot be placed stays a name of its own
		return ""
	}
	return endOfAliases(names, joins)
}

// endOfAliases is where some aliases lead, or "" if there are none. It prefers those for one predicate
// when it has to choose among several ends, or within a circle. It changes names.
func endOfAliases(names []string, joins []assertion.Recorded[*assertion.Alias]) string {
	if len(joins) == 0 {
		return ""
	}
	var preferred []assertion.Recorded[*assertion.Alias]
	for _, a := range joins {
		names = slices.DeleteFunc(names, func(name string) bool { return name == a.Entry.Name })
		if a.Entry.Predicate != "" {
			preferred = append(preferred, a)
		}
	}
	var preferredEnds []string
	for _, a := range preferred {
		if slices.Contains(names, a.Entry.Canonical) {
			preferredEnds = append(preferredEnds, a.Entry.Canonical)
		}
	}
	switch {
	case len(preferredEnds) > 0:
		return slices.Min(preferredEnds)
	case len(names) > 0:
		return slices.Min(names)
	case len(preferred) > 0:
		joins = preferred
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
			near, err := v.aliasesInForce(about, names[i])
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
		some, err := v.firstNames(about, begin, after, limit)
		if err != nil {
			return nil, err
		}
		names = append(names, some...)
	}
	slices.Sort(names)
	return paging.First(slices.Compact(names), limit), nil
}

// firstNames returns up to limit of the names that the lookups of a kind begin with, after one and with a prefix.
func (v *View) firstNames(about byte, begin, after string, limit int) (names []string, _ error) {
	if v.db.used.lacks(about) {
		return nil, nil
	}
	prefix, start := lookup(about, []byte(begin)), lookup(about, []byte(max(begin, after+"\x01")))
	c := new(cursor)
	for len(names) < limit && c.seek(v, start, 2, nearKeys) && bytes.HasPrefix(c.Key(), prefix) {
		name, _, _ := bytes.Cut(c.Key()[2:], zero)
		names, start = append(names, string(name)), append(append(start[:2], name...), 1)
	}
	return names, v.db.checkCorruption(cmp.Or(c.err, c.close()))
}

// AliasedOutside returns, sorted, the names with a prefix that an alias has ever joined to one without it.
// That may have been removed, or be later than the view's time.
func (v *View) AliasedOutside(prefix string) ([]string, error) {
	begin := []byte(prefix)
	items, err := v.summarize(summaryRule{
		name:     "aliases out of " + prefix,
		prefixes: [][]byte{lookup(aboutAlias, begin), lookup(aboutCanonical, begin)},
		item: func(k []byte) string {
			inside, other := namesInKey(k)
			if bytes.HasPrefix(other, begin) {
				return ""
			}
			return string(inside)
		},
	})
	return slices.Sorted(maps.Keys(items)), err
}

// AliasPage returns up to limit aliases that hold, by name and canonical name,
// beginning after one.
func (v *View) AliasPage(after *assertion.Alias, limit int) (out []assertion.Recorded[*assertion.Alias], err error) {
	prefix := lookup(aboutAlias)
	start := prefix
	if after != nil {
		start = lookup(aboutAlias, []byte(after.Name), zero, []byte(after.Canonical), []byte{1})
	}
	err = v.walkAliases(prefix, start, func(a assertion.Recorded[*assertion.Alias]) (bool, error) {
		out = append(out, a)
		return len(out) < limit, nil
	})
	return paging.First(out, limit), err
}

// walkAliases visits the aliases that hold, in the order of their lookups with a prefix and from a key on,
// until visit returns false.
func (v *View) walkAliases(prefix, start []byte, visit func(assertion.Recorded[*assertion.Alias]) (more bool, err error)) error {
	if v.certainlyLacks(prefix) {
		return nil
	}
	// The records of a pair of names follow each other in log order, and the last one that is known decides.
	var pair []byte
	var last assertion.Recorded[*assertion.Alias]
	endPair := func() (more bool, _ error) {
		a := last
		last.Entry = nil
		if a.Entry == nil || a.Entry.Removed {
			return true, nil
		}
		return visit(a)
	}
	err := v.db.walkGroupsFrom(v.snapshot, prefix, start, seqLen, func(k, _ []byte) (bool, error) {
		if !bytes.Equal(pair, k[:len(k)-seqLen]) {
			if more, err := endPair(); !more || err != nil {
				return false, cmp.Or(err, errStop)
			}
			pair = append(pair[:0], k[:len(k)-seqLen]...)
		}
		a, known, err := entryOf[*assertion.Alias](v, seq(k[len(k)-seqLen:]))
		if known {
			last = a
		}
		return false, err
	})
	if err == nil {
		_, err = endPair()
	}
	return err
}

// AliasesBefore returns the aliases of a canonical name that held before a position.
func (v *View) AliasesBefore(canonical string, before assertion.Position) ([]assertion.Recorded[*assertion.Alias], error) {
	records, err := allEntries[*assertion.Alias](v, lookup(aboutCanonical, []byte(canonical), zero))
	return newestInForce(slices.DeleteFunc(records, func(a assertion.Recorded[*assertion.Alias]) bool { return a.Commit.Compare(before) >= 0 })), err
}

// AliasHistory returns every record that has set or removed an alias, oldest first.
func (v *View) AliasHistory(a *assertion.Alias) ([]assertion.Recorded[*assertion.Alias], error) {
	return allEntries[*assertion.Alias](v, aliasHistoryPrefix(a))
}

// IsLoadedAlias reports whether the newest record of an alias is one that a load has published.
func (v *View) IsLoadedAlias(a *assertion.Alias) (bool, error) {
	newest, found, err := v.latest(aliasHistoryPrefix(a))
	return found && newest.Commit.Offset >= sliceOffset, err
}

// aliasHistoryPrefix begins the lookups of all records that set or remove an alias.
func aliasHistoryPrefix(a *assertion.Alias) []byte {
	if a.Predicate != "" {
		return lookup(aboutValueAlias, []byte(a.Predicate), zero, []byte(a.Name), zero, []byte(a.Canonical), zero)
	}
	return lookup(aboutAlias, []byte(a.Name), zero, []byte(a.Canonical), zero)
}

// aliasesInForce returns the aliases that hold, of those that a kind of lookup has for a name. The caller must not
// change them.
func (v *View) aliasesInForce(about byte, name string) ([]assertion.Recorded[*assertion.Alias], error) {
	if held := v.heldAliases(about); held != nil {
		return held.holding[name], nil
	}
	prefix := lookup(about, []byte(name), zero)
	read := func() ([]assertion.Recorded[*assertion.Alias], error) {
		records, err := allEntries[*assertion.Alias](v, prefix)
		return newestInForce(records), cmp.Or(err, v.noteAliasLookup())
	}
	if p := v.pass; p != nil && p.known == v.known {
		return p.aliases.get(string(prefix), read)
	}
	return read()
}

// newestInForce keeps the newest record of each pair of names, unless that removes it.
func newestInForce(records []assertion.Recorded[*assertion.Alias]) (out []assertion.Recorded[*assertion.Alias]) {
	for i, a := range records { // a pair's records follow each other in log order
		last := i+1 == len(records) || !sameAlias(records[i+1].Entry, a.Entry)
		if last && !a.Entry.Removed {
			out = append(out, a)
		}
	}
	return out
}

// sameAlias reports whether two records set or remove the same alias.
func sameAlias(a, b *assertion.Alias) bool {
	return a.Name == b.Name && a.Canonical == b.Canonical && a.Predicate == b.Predicate
}
