package rows

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/internal/claims/recordname"
)

// The codes of a job also hold between editions. A record that has the code of an earlier one is that thing, whatever
// its id and its name are. A record is recoded if both its code and its name have changed. It may be another thing,
// however similar it looks, so it leaves its row and a person is asked.

// coded is a record with only what a comparison of codes needs. thing is the same for all records of one thing.
func (m *Matching) coded(s *source, t texts, thing string) match.Record {
	return match.Record{Codes: m.codes(s, t), Equal: m.mustEqual(s, t), Was: thing}
}

// followCodes returns, for the current records that have the code of an earlier one, the name of that one.
func (m *Matching) followCodes(earlier map[string]texts, records []*record, thingOf func(*record) string) map[*record]string {
	if len(m.code) == 0 || len(earlier) == 0 {
		return nil
	}

	var before, after []match.Record
	// A record from before the job changed its prefix belongs to none of the sources.
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(earlier)), func(name string) bool { return m.sourceOf(name) == nil })
	for _, name := range names {
		before = append(before, m.coded(m.sourceOf(name), earlier[name], cmp.Or(m.layout.keys[name], name)))
	}
	for _, r := range records {
		after = append(after, m.coded(r.source, r.texts, thingOf(r)))
	}

	found := map[*record]string{}
	for i, at := range match.FollowCodes(before, after) {
		if at >= 0 {
			found[records[i]] = names[at]
		}
	}
	return found
}

// earlierRow tells the things of one source apart before its records are matched.
func (m *Matching) earlierRow(r *record) string { return cmp.Or(m.layout.keys[r.name], r.id) }

// keepingCodes returns the records of a source that still have the code which their row had.
func (m *Matching) keepingCodes(earlier map[string]texts, records []*record) map[*record]bool {
	keeping := map[*record]bool{}
	for r, name := range m.followCodes(earlier, records, m.earlierRow) {
		keeping[r] = m.layout.keys[name] == m.layout.keys[r.name]
	}
	return keeping
}

// isRecoded reports whether both a code and a name differ between two editions of a record.
func (m *Matching) isRecoded(r *record, before texts) bool {
	if _, different := match.CompareCodes(m.coded(r.source, before, ""), m.coded(r.source, r.texts, "")); !different {
		return false
	}

	was, is := m.equated(before, m.by), m.equated(r.texts, m.by)
	for i, predicate := range m.by {
		if !slices.Contains(m.code, predicate) && match.Renamed(was[i], is[i]) {
			return true
		}
	}
	return false
}

// addSuccessorsByCode pairs the freed ids that are left with the new or replaced records that have their codes.
func (m *Matching) addSuccessorsByCode(ctx context.Context, s *source, records []*record, successors map[*record]predecessor) error {
	if len(m.code) == 0 {
		return nil
	}
	earlier, err := m.earlierValues(ctx, s, records)
	if err != nil {
		return err
	}

	found := m.followCodes(earlier, records, m.earlierRow)
	for _, r := range records {
		name := found[r]
		_, vanished := s.vanished[name]
		isFree := (vanished || m.layout.changed[name] == replaced) && s.successors[name] == "" && m.layout.keys[name] != ""
		_, hasPredecessor := successors[r]
		backInRow := m.hasReturned(r) && m.layout.keys[r.name] == m.layout.keys[name]
		if isFree && !hasPredecessor && (m.isNewThing(r) || backInRow) {
			successors[r] = predecessor{name, m.layout.keys[name], s.stored.notes[name]}
			s.successors[name] = r.name
		}
	}
	return nil
}

// isNewThing reports whether the name of a record gives it no right to a key.
func (m *Matching) isNewThing(r *record) bool {
	return m.layout.keys[r.name] == "" || m.layout.changed[r.name] == replaced
}

// partRecoded returns the pairs that keep recoded records from joining their earlier rows again by mere likeness.
// A record may stay if the row has its new code, or if a person has joined it with another since.
func (m *Matching) partRecoded(records []*record, members []member) (apart []match.Pair) {
	if !slices.ContainsFunc(records, func(r *record) bool { return r.recodedFrom != "" }) {
		return nil
	}

	stayers := map[string][]int{}
	for i, r := range records {
		if !m.isNewThing(r) {
			key := m.layout.keys[r.name]
			stayers[key] = append(stayers[key], i)
		}
	}
	joined := map[[2]string]bool{}
	for _, a := range m.answers.givenOn(members) {
		joined[[2]string{a.A, a.B}] = a.Same
	}

	for i, r := range records {
		row := stayers[m.layout.keys[r.recodedFrom]]
		holdsRecord := func(at int) bool {
			other := records[at]
			shared, _ := match.CompareCodes(m.coded(r.source, r.texts, ""), m.coded(other.source, other.texts, ""))
			return shared || joined[[2]string{min(r.name, other.name), max(r.name, other.name)}]
		}
		if slices.ContainsFunc(row, holdsRecord) {
			continue
		}
		for _, at := range row {
			apart = append(apart, match.Pair{i, at})
		}
	}
	return apart
}

// askAboutRecoded proposes the recoded records of a source without ids, which have got new names, for their earlier rows.
func (k *keyDoubts) askAboutRecoded(records []*record, parts map[string][]part) {
	for _, r := range records {
		if r.recodedFrom == "" {
			continue
		}
		if rest := parts[k.layout.keys[r.recodedFrom]]; len(rest) > 0 {
			k.ask(rest[0].members[0].name, r.name, r.resemblance, reasonRecoded)
		} else {
			k.ask(r.recodedFrom, r.name, r.resemblance, reasonRecoded)
		}
	}
}

// adoptByCodes gives a key that has no record left to the row in which its code has turned up. That covers the
// codes that move to another source, or come back after some editions.
func (k *keyDoubts) adoptByCodes(ctx context.Context, records []*record, parts map[string][]part) error {
	if len(k.code) == 0 || !slices.ContainsFunc(records, k.isNewThing) {
		return nil
	}
	last, err := k.readAbandoned(ctx, parts)
	if err != nil {
		return err
	}

	rowOf := map[string]int{}
	for i, row := range k.rows {
		for _, m := range row {
			rowOf[m.name] = i
		}
	}
	found := k.followCodes(last, records, func(r *record) string { return k.rows[rowOf[r.name]][0].name })

	for _, r := range records {
		former := found[r]
		key := k.layout.keys[former]
		if former == "" || len(parts[key]) > 0 || !k.isNewThing(r) {
			continue
		}
		calledDifferent := func(m member) bool {
			a := k.answers[assertion.PairSubject(min(former, m.name), max(former, m.name))]
			return a.A != "" && !a.Same
		}
		if slices.ContainsFunc(k.rows[rowOf[r.name]], calledDifferent) {
			continue
		}

		k.layout.adopting[r.name] = append(k.layout.adopting[r.name], key)
		parts[key] = []part{{row: rowOf[r.name], members: []member{r.member}}}
	}
	return nil
}

// readAbandoned returns the last codes of the former records whose keys no current record has or takes on.
func (k *keyDoubts) readAbandoned(ctx context.Context, parts map[string][]part) (map[string]texts, error) {
	adopted := map[string]bool{}
	for _, keys := range k.layout.adopting {
		for _, key := range keys {
			adopted[key] = true
		}
	}

	abandoned := map[*source][]string{}
	for name, key := range k.layout.keys {
		s := k.sourceOf(name)
		isFormer := s != nil && strings.HasPrefix(name, s.base) && k.records[name] == nil && !recordname.IsEarlier(name)
		if isFormer && len(parts[key]) == 0 && !adopted[key] {
			abandoned[s] = append(abandoned[s], name)
		}
	}

	all := map[string]texts{}
	for s, names := range abandoned {
		last, err := k.readLastOfMany(ctx, s, names, slices.Concat(k.code, k.equal))
		if err != nil {
			return nil, err
		}
		maps.Copy(all, last)
	}
	return all, nil
}
