package index

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// recordSourcesRule has an item for each source of each job that matches: the job's prefix, 0, and the source.
func recordSourcesRule() summaryRule {
	return summaryRule{name: "sources of records", prefixes: [][]byte{lookup(aboutAlias)}, item: func(k []byte) string {
		name, canonical := namesInKey(k)
		if !bytes.Contains(canonical, []byte(assertion.RowKeysOf(""))) {
			return ""
		}
		alias := assertion.Alias{Name: string(name), Canonical: string(canonical)}
		source, _, isRecord := alias.Record()
		if !isRecord {
			return ""
		}
		jobPrefix, _, _ := assertion.ParseRowKey(alias.Canonical)
		return jobPrefix + "\x00" + source
	}}
}

// RecordSources returns, sorted, the sources that have a record in a row by an alias that passes a test. It
// looks at the aliases that hold and have a name with a prefix, and for each source only until one passes.
func (v *View) RecordSources(prefix string, test func(*assertion.Alias) (bool, error)) ([]string, error) {
	items, err := v.summarize(recordSourcesRule())
	if err != nil {
		return nil, err
	}
	unknown, err := v.firstUnknownEntry()
	if err != nil {
		return nil, err
	}
	found := map[string]bool{}
	for _, item := range slices.Sorted(maps.Keys(items)) {
		jobPrefix, source, _ := strings.Cut(item, "\x00")
		first := items[item]
		if bytes.Compare(first[:], unknown[:]) >= 0 {
			continue
		}
		for _, keys := range recordLookups(jobPrefix, source, prefix) {
			if found[source] {
				break
			}
			err := v.walkAliases(keys, keys, func(a assertion.Recorded[*assertion.Alias]) (more bool, err error) {
				own, _, isRecord := a.Entry.Record()
				if !isRecord || own != source || !strings.HasPrefix(a.Entry.Name, prefix) && !strings.HasPrefix(a.Entry.Canonical, prefix) {
					return true, nil
				}
				passes, err := test(a.Entry)
				if passes {
					found[source] = true
				}
				return !passes, err
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return slices.Sorted(maps.Keys(found)), nil
}

// recordLookups returns how the lookups begin that have the records of a job's source, as far as their names
// or the keys of their rows have a prefix.
func recordLookups(jobPrefix, source, prefix string) (keys [][]byte) {
	records, rows := jobPrefix+source+":", assertion.RowKeysOf(jobPrefix)
	if strings.HasPrefix(records, prefix) || strings.HasPrefix(rows, prefix) {
		return [][]byte{lookup(aboutAlias, []byte(records))}
	}
	if strings.HasPrefix(prefix, records) {
		keys = append(keys, lookup(aboutAlias, []byte(prefix)))
	}
	if strings.HasPrefix(prefix, rows) {
		keys = append(keys, lookup(aboutCanonical, []byte(prefix)))
	}
	return keys
}

// NewestRowAlias returns an alias that holds and has the key with the highest round among the rows of a job,
// retired keys included. It looks only at aliases whose two names begin with within, and returns nil if there is none.
func (v *View) NewestRowAlias(jobPrefix, within string) (newest *assertion.Recorded[*assertion.Alias], _ error) {
	if keys := assertion.RowKeysOf(jobPrefix); !strings.HasPrefix(keys, within) && !strings.HasPrefix(within, keys) {
		return nil, nil
	}
	rounds, err := v.rowRounds(jobPrefix)
	for i := 0; i < len(rounds) && newest == nil && err == nil; i++ {
		keys := rounds[i].keys
		err = v.walkAliases(keys, keys, func(a assertion.Recorded[*assertion.Alias]) (bool, error) {
			name := a.Entry.Name
			if keys[1] == aboutCanonical {
				name = a.Entry.Canonical
			}
			own, _, isKey := assertion.ParseRowKey(name)
			if isKey && own == jobPrefix && strings.HasPrefix(a.Entry.Name, within) && strings.HasPrefix(a.Entry.Canonical, within) {
				newest = &a
			}
			return newest == nil, nil
		})
	}
	return newest, err
}

// rowRound is a round of the keys of rows, with the beginning of its lookups of one kind.
type rowRound struct {
	number int
	keys   []byte
}

// rowRounds returns the rounds in which a job has ever had a row, the highest first. It reads one key for each.
func (v *View) rowRounds(jobPrefix string) (rounds []rowRound, _ error) {
	for _, about := range []byte{aboutAlias, aboutCanonical} {
		prefix, c := lookup(about, []byte(assertion.RowKeysOf(jobPrefix))), new(cursor)
		for next := prefix; c.seek(v, next, 2, 0) && bytes.HasPrefix(c.Key(), prefix); {
			name, _ := namesInKey(c.Key())
			own, number, isKey := assertion.ParseRowKey(string(name))
			if !isKey || own != jobPrefix {
				next = lookup(about, name, []byte{1})
				continue
			}
			round := rowRound{number, lookup(about, name[:bytes.LastIndexByte(name, '-')+1])}
			rounds, next = append(rounds, round), upperBound(round.keys)
		}
		if err := cmp.Or(c.err, c.close()); err != nil {
			return nil, v.db.checkCorruption(err)
		}
	}
	slices.SortStableFunc(rounds, func(a, b rowRound) int { return cmp.Compare(b.number, a.number) })
	return rounds, nil
}
