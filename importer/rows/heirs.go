package rows

import (
	"cmp"
	"slices"
)

// part is those records of a row that had the same key before.
type part struct {
	// row is the position of the row, and members has the oldest record first.
	row     int
	members []member
	// change is that of the record which has changed least.
	change change
}

// byClaimToKey puts the part first that keeps the key. That is the one that has changed least. Of parts that
// have changed alike it is the larger one, and otherwise the one with the oldest record.
func byClaimToKey(a, b part) int {
	if a.change == b.change && a.change != unchanged && len(a.members) != len(b.members) {
		return cmp.Compare(len(b.members), len(a.members))
	}
	return cmp.Or(cmp.Compare(a.change, b.change), byAge(a.members[0], b.members[0]))
}

// parts says for each key where its records are now, with the best claim to the key first.
func (l *layout) parts(rows [][]member) map[string][]part {
	all := map[string][]part{}
	for i, row := range rows {
		for _, m := range row {
			key := l.keys[m.name]
			if key == "" {
				continue
			}
			if parts := all[key]; len(parts) == 0 || parts[len(parts)-1].row != i {
				all[key] = append(parts, part{row: i, change: replaced})
			}
			last := &all[key][len(all[key])-1]
			last.members, last.change = append(last.members, m), min(last.change, l.changed[m.name])
		}
	}
	for _, parts := range all {
		slices.SortFunc(parts, byClaimToKey)
	}
	return all
}

// inheritances returns the keys that each record brings into its row.
func (l *layout) inheritances(partsOfKeys map[string][]part) map[string][]string {
	keys := map[string][]string{}
	for key, parts := range partsOfKeys {
		at := slices.IndexFunc(parts, func(p part) bool {
			return !slices.ContainsFunc(p.members, func(m member) bool { return l.leaving[m.name] })
		})
		if at >= 0 {
			keys[parts[at].members[0].name] = []string{key}
		}
	}
	for record, adopted := range l.adopting {
		keys[record] = append(keys[record], adopted...)
	}
	return keys
}

// heedAnswersOnFormerRecords notes what follows from answers on a current and a former record. If they are the
// same, the current one takes on the key that the former has left behind. If they are different but share a key,
// the current one leaves it. An answer has had its effect once the record has got another alias after it.
func (l *layout) heedAnswersOnFormerRecords(members []member, all answers) {
	current, occupied := map[string]bool{}, map[string]bool{}
	for _, m := range members {
		current[m.name], occupied[l.keys[m.name]] = true, true
	}
	since := map[string]uint64{}
	for _, a := range l.aliases {
		since[a.Name] = max(since[a.Name], a.LogIndex)
	}
	for _, a := range all.givenOn(members) {
		record, former := a.A, a.B
		if !current[record] {
			record, former = former, record
		}
		key := l.keys[former]
		switch {
		case !current[record] || current[former] || key == "" || a.logIndex < max(since[record], since[former]):
		case a.Same && !occupied[key]:
			l.adopting[record], occupied[key] = append(l.adopting[record], key), true
		case !a.Same && key == l.keys[record] && l.record(former).Source == l.record(record).Source:
			l.leaving[record] = true
		}
	}
}
