package rows

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/match"
)

// MaxRecords bounds the records of a row. Each may bring a second name along, which still fits into an entity.
const MaxRecords = 30

// Changes says how rows have changed.
type Changes struct {
	// Joined are the rows that have records of several rows, or new records beside others.
	Joined []Change `json:"joined"`
	// Parted are the records that have left a row, with the key that they have now.
	Parted []Change `json:"parted"`
	// Dropped are retired keys and former records that no longer lead to their row, because it has too many names.
	Dropped []string `json:"dropped,omitempty"`

	added, removed []assertion.Alias
}

// ChangesAliases reports whether any alias is to be stored or removed.
func (c *Changes) ChangesAliases() bool { return c != nil && len(c.added)+len(c.removed) > 0 }

// Change names some records, the key of their row, and the other keys that they had.
type Change struct {
	Key     string   `json:"key"`
	Records []string `json:"records"`
	From    []string `json:"from,omitempty"`
}

// store writes the aliases in such an order that the next reader can complete the work at any point.
func (c *Changes) store(ctx context.Context, node *client.Client) (err error) {
	var steps [2][]assertion.Alias
	for _, a := range c.added {
		if assertion.IsRowKey(a.Name) {
			steps[0] = append(steps[0], a)
		} else {
			steps[1] = append(steps[1], a)
		}
	}
	for _, aliases := range append(steps[:], c.removed) {
		if err == nil {
			err = importer.StoreAliases(ctx, node, aliases)
		}
	}
	return err
}

// Owns reports whether an alias is one that matching makes.
func Owns(a *assertion.Alias) bool { return leadsToRow(a) || isHandle(a) }

func leadsToRow(a *assertion.Alias) bool {
	_, _, isRecord := a.Record()
	return isRecord || assertion.IsRowKey(a.Name) && assertion.IsRowKey(a.Canonical)
}

// layout is the rows as some stored aliases describe them.
type layout struct {
	// aliases lead to rows, the newest first.
	aliases []v1.Alias
	// keys has the key of the row for each record and each retired key.
	keys map[string]string
	// handles has the record for each of the other names that records without ids have.
	handles map[string]string
	// changed has the records that differ from the last edition (ids.go).
	changed map[string]change
	// reused has the earlier keys of the ids that have changed rows because a record was followed (ids.go).
	reused map[string]string
	// leaving has the records that take no key along from their row, and adopting the keys that a record
	// takes on from former ones (heirs.go).
	leaving  map[string]bool
	adopting map[string][]string
}

// newLayout goes by a name's newest alias. It has several after an interruption, or when writers overlap.
func newLayout(stored []v1.Alias) *layout {
	l := &layout{keys: map[string]string{}, handles: map[string]string{},
		changed: map[string]change{}, reused: map[string]string{}, leaving: map[string]bool{}, adopting: map[string][]string{}}
	for _, a := range stored {
		if leadsToRow(&a.Alias) {
			l.aliases = append(l.aliases, a)
		} else if isHandle(&a.Alias) {
			l.handles[a.Name] = a.Canonical
		}
	}
	slices.SortFunc(l.aliases, func(a, b v1.Alias) int {
		return cmp.Or(cmp.Compare(b.LogIndex, a.LogIndex), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Canonical, b.Canonical))
	})
	end := func(name string) string {
		for l.keys[name] != "" {
			name = l.keys[name]
		}
		return name
	}
	for _, a := range l.aliases {
		if l.keys[a.Name] == "" && end(a.Canonical) != a.Name {
			l.keys[a.Name] = a.Canonical
		}
	}
	for name := range l.keys {
		l.keys[name] = end(name)
	}
	return l
}

// lastRound is the highest round of the keys with a prefix that some aliases have, retired ones included.
func lastRound(aliases []v1.Alias, prefix string) (last int) {
	for _, a := range aliases {
		for _, name := range []string{a.Name, a.Canonical} {
			if own, round, ok := assertion.ParseRowKey(name); ok && own == prefix {
				last = max(last, round)
			}
		}
	}
	return last
}

func roundOf(key string) int {
	_, round, _ := assertion.ParseRowKey(key)
	return round
}

// member is a current record.
type member struct {
	name string
	note
}

func byAge(a, b member) int {
	return cmp.Or(cmp.Compare(a.round, b.round), cmp.Compare(a.position, b.position), cmp.Compare(len(a.name), len(b.name)), cmp.Compare(a.name, b.name))
}

// group has the matcher put members into rows, by the answers and by the rows that the unchanged ones have.
// The input has a record for each member. Without any, nothing is compared and no member has changed.
func (l *layout) group(ctx context.Context, members []member, answers answers, in match.Input) (match.Result, error) {
	in.MaxGroup = MaxRecords
	if in.Records == nil {
		in.Duplicates = map[string]bool{"": true}
		for _, m := range members {
			in.Records = append(in.Records, match.Record{ID: m.name, Unchanged: true})
		}
	}
	indexes, kept := make(map[string]int, len(members)), map[string][]int{}
	for i, m := range members {
		indexes[m.name] = i
		if in.Records[i].Unchanged && l.keys[m.name] != "" {
			kept[l.keys[m.name]] = append(kept[l.keys[m.name]], i)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(kept)) {
		in.Groups = append(in.Groups, kept[key])
	}
	for _, a := range answers.givenOn(members) {
		first, hasFirst := indexes[a.A]
		second, hasSecond := indexes[a.B]
		if hasFirst && hasSecond && a.Same {
			in.Same = append(in.Same, match.Pair{first, second})
		} else if hasFirst && hasSecond {
			in.Different = append(in.Different, match.Pair{first, second})
		}
	}
	return match.Match(ctx, in)
}

// rowsOf returns all rows, also those of one record. Each begins with its oldest record.
func rowsOf(members []member, groups [][]int) (rows [][]member) {
	grouped := make([]bool, len(members))
	for _, group := range groups {
		row := make([]member, len(group))
		for i, at := range group {
			row[i], grouped[at] = members[at], true
		}
		slices.SortFunc(row, byAge)
		rows = append(rows, row)
	}
	for i := range members {
		if !grouped[i] {
			rows = append(rows, members[i:i+1])
		}
	}
	slices.SortFunc(rows, func(a, b []member) int { return byAge(a[0], b[0]) })
	return rows
}

// newKey is the key of a row that inherits none.
func newKey(prefix string, round int, row []member) string {
	text := fmt.Append(nil, round)
	for _, m := range row {
		text = fmt.Appendf(text, "\x00%s\x00%s", m.name, m.values)
	}
	return assertion.RowKey(prefix, round, blake3.Sum256(text))
}

// arrange gives rows their keys, and returns the layout that follows. A key stays with the part of its row that
// has the best claim (heirs.go). If several keys come together, the oldest stays and the others become its aliases.
// Names that are in none of the rows, such as records that are gone, follow their key.
func (l *layout) arrange(rows [][]member, fresh func(row []member) string) (*Changes, map[string]string) {
	parts := l.parts(rows)
	inheritances := l.inheritances(parts)
	c := &Changes{Joined: []Change{}, Parted: []Change{}}
	wanted, current, successors := map[string]string{}, map[string]bool{}, map[string]string{}
	for _, row := range rows {
		var inherited []string
		for _, m := range row {
			inherited = append(inherited, inheritances[m.name]...)
		}
		var key string
		if len(inherited) == 0 {
			key = fresh(row)
		} else {
			key = slices.MinFunc(inherited, func(a, b string) int { return roundOf(a) - roundOf(b) })
		}
		for _, old := range inherited {
			if old != key {
				successors[old], wanted[old] = key, key
			}
		}
		for _, m := range row {
			wanted[m.name], current[m.name] = key, true
		}
		c.describe(l, parts, row, key, inherited)
	}
	for name, key := range l.keys {
		if !current[name] {
			wanted[name] = cmp.Or(successors[key], key)
		}
	}
	c.Dropped = l.makeRoom(wanted, current)
	missing := maps.Clone(wanted)
	for _, a := range l.aliases {
		if wanted[a.Name] == a.Canonical {
			delete(missing, a.Name)
		} else {
			c.removed = append(c.removed, assertion.Alias{Name: a.Name, Canonical: a.Canonical, Removed: true})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		c.added = append(c.added, assertion.Alias{Name: name, Canonical: missing[name]})
	}
	return c, wanted
}

// describe adds what is new about a row.
func (c *Changes) describe(l *layout, parts map[string][]part, row []member, key string, inherited []string) {
	joined, parted := Change{Key: key}, Change{Key: key}
	mixed := len(inherited) > 1
	for i, m := range row {
		old := l.keys[m.name]
		joined.Records, mixed = append(joined.Records, m.name), mixed || i > 0 && (old == "" || old != l.keys[row[0].name])
		if old != "" && old != key && !slices.Contains(joined.From, old) {
			joined.From = append(joined.From, old)
		}
	}
	for _, m := range row {
		old := l.keys[m.name]
		onlyJoined := mixed && len(parts[old]) == 1 // it has left no other record behind
		if old != "" && !slices.Contains(inherited, old) && !onlyJoined {
			parted.Records = append(parted.Records, m.name)
			if !slices.Contains(parted.From, old) {
				parted.From = append(parted.From, old)
			}
		}
	}
	if mixed {
		c.Joined = append(c.Joined, joined)
	}
	if len(parted.Records) > 0 {
		c.Parted = append(c.Parted, parted)
	}
}

// makeRoom drops names from the rows that have more than a node reads: first records that are gone,
// then retired keys, and of each the oldest.
func (l *layout) makeRoom(wanted map[string]string, current map[string]bool) (dropped []string) {
	sizes, handles := map[string]int{}, map[string]int{}
	for _, record := range l.handles {
		handles[record]++
	}
	for name, key := range wanted {
		sizes[key] += 1 + handles[name]
	}
	var spare []string
	for name, key := range wanted {
		if sizes[key] >= assertion.MaxEntityNames && !current[name] {
			spare = append(spare, name)
		}
	}
	since := map[string]uint64{}
	for i := 0; len(spare) > 0 && i < len(l.aliases); i++ {
		since[l.aliases[i].Name] = l.aliases[i].LogIndex
	}
	slices.SortFunc(spare, func(a, b string) int { // a record has no round
		return cmp.Or(cmp.Compare(roundOf(a), roundOf(b)), cmp.Compare(since[a], since[b]), cmp.Compare(a, b))
	})
	for _, name := range spare {
		if key := wanted[name]; sizes[key] >= assertion.MaxEntityNames {
			sizes[key], dropped = sizes[key]-1-handles[name], append(dropped, name)
			delete(wanted, name)
		}
	}
	return dropped
}
