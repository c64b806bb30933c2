package rows

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/stemedb/stemedb/importer/match"
)

// change says how far a record differs from the one that had its id before.
type change int

const (
	unchanged change = iota
	// edited records have other values, but still resemble what they were, or have the same code.
	edited
	// replaced records have little in common with what they were, or are recoded. The thing was renamed, or the id was reused.
	replaced
)

// predecessor is a record of the last edition whose id has vanished, or now names something else.
type predecessor struct {
	name, key string
	note
}

// followIDs finds out what has become of the ids of a source. It notes in the layout which records have changed,
// and gives a record that only has another id the place of its predecessor. round and position are those of a new record.
func (m *Matching) followIDs(ctx context.Context, s *source, records []*record, round, position int) error {
	s.vanished = maps.Clone(s.stored.notes)
	var differing []*record
	for _, r := range records {
		earlier, known := s.stored.notes[r.name]
		r.earlier = earlier
		delete(s.vanished, r.name)
		if known && earlier.values != r.values {
			differing = append(differing, r)
		}
	}
	if !s.hasIDs { // these were followed by their likeness
		for _, r := range differing {
			if r.hasRulesOf(r.earlier) {
				m.layout.changed[r.name] = edited
			}
		}
		return nil
	}
	if err := m.readChanges(ctx, s, records, differing); err != nil {
		return err
	}
	if err := m.readReturns(ctx, s, records); err != nil {
		return err
	}
	freed, err := m.freedIDs(ctx, s, records, differing)
	if err != nil {
		return err
	}
	successors := m.successors(s, records, freed)
	if err := m.addSuccessorsByCode(ctx, s, records, successors); err != nil {
		return err
	}
	for _, r := range differing {
		if s.successors[r.name] != "" { // what its id named lives on under another id, so this is a new record
			r.round, r.position, r.formerly, r.earlier = round, position, "", note{}
			r.recodedFrom = ""
			m.layout.reused[r.name] = m.layout.keys[r.name]
			delete(m.layout.keys, r.name)
			delete(m.layout.changed, r.name)
		}
	}
	for _, r := range records {
		if p, found := successors[r]; found {
			m.succeed(r, p)
		}
		m.letAnswersLapse(r)
	}
	return nil
}

// earlierValues returns the compared values that the last edition has for the records that have changed or vanished since.
// It reads them once.
func (m *Matching) earlierValues(ctx context.Context, s *source, records []*record) (_ map[string]texts, err error) {
	if s.earlier != nil {
		return s.earlier, nil
	}
	wanted := maps.Clone(s.stored.notes)
	for _, r := range records {
		if wanted[r.name].values == r.values {
			delete(wanted, r.name)
		}
	}
	s.earlier, err = m.readCompared(ctx, s, wanted)
	return s.earlier, err
}

// readChanges compares the records whose digests differ with what they were.
func (m *Matching) readChanges(ctx context.Context, s *source, records, differing []*record) error {
	if len(differing) == 0 {
		return nil
	}
	earlier, err := m.earlierValues(ctx, s, records)
	if err != nil {
		return err
	}
	m.compareWithEarlier(differing, earlier, records)
	// Similar records that have swapped or shifted their ids are replaced too.
	had, has := map[string]bool{}, map[string]bool{}
	for name, n := range s.stored.notes {
		had[n.values] = had[n.values] || earlier[name] != nil
	}
	for _, r := range records {
		has[r.values] = has[r.values] || r.earlier.values != r.values
	}
	for _, r := range differing {
		if had[r.values] && has[r.earlier.values] {
			m.layout.changed[r.name] = replaced
		}
	}
	return nil
}

// commonWordSample is how many other records are enough to show which words of a source are common.
const commonWordSample = 1000

// compareWithEarlier notes how far some of a source's records have changed from their earlier values.
func (m *Matching) compareWithEarlier(changed []*record, earlier map[string]texts, all []*record) {
	var before, after [][]string
	for _, r := range changed {
		before = append(before, m.equated(earlier[r.name], m.by))
		after = append(after, m.equated(r.texts, m.by))
	}
	for i := 0; i < len(all); i += len(all)/commonWordSample + 1 {
		after = append(after, m.equated(all[i].texts, m.by))
	}
	editions := match.CompareEditions(m.by, before, after)
	keepsCode := m.keepingCodes(earlier, all)
	for i, r := range changed {
		if !keepsCode[r] && m.isRecoded(r, earlier[r.name]) {
			r.recodedFrom = r.name
		}
		switch {
		case r.recodedFrom != "", !keepsCode[r] && !slices.Equal(before[i], after[i]) && editions.MayDiffer(i, i):
			m.layout.changed[r.name], r.resemblance = replaced, editions.Similarity(i, i)
		case r.earlier.rules == "" || r.hasRulesOf(r.earlier):
			m.layout.changed[r.name] = edited
		default: // its digest differs because the job compares other predicates now
		}
	}
}

// readReturns compares the records whose ids come back after some editions with what those ids named last.
func (m *Matching) readReturns(ctx context.Context, s *source, records []*record) error {
	var alone []*record
	var occupied map[string]bool
	last := map[string]texts{}
	for _, r := range records {
		former, key := s.stored.former[r.name], m.layout.keys[r.name]
		if !m.hasReturned(r) {
			continue
		}
		r.formerly = former.formerly
		if former.values == r.values {
			continue
		}
		if occupied == nil {
			occupied = m.keysOfLastEdition()
		}
		answered := r.formerly != "" || m.answers.lastOn(r.name, math.MaxUint64) > 0
		if occupied[key] && !answered { // the records that have stayed in the row come first
			m.layout.changed[r.name] = replaced
			continue
		}
		values, err := m.readLast(ctx, s, r.name)
		if err != nil {
			return err
		}
		alone, last[r.name] = append(alone, r), values
	}
	if len(alone) > 0 {
		m.compareWithEarlier(alone, last, records)
	}
	return nil
}

// hasReturned reports whether the id of a record is in a row, although the last edition did not have it.
func (m *Matching) hasReturned(r *record) bool {
	return r.earlier == (note{}) && m.layout.keys[r.name] != ""
}

func (m *Matching) keysOfLastEdition() map[string]bool {
	keys := map[string]bool{}
	for _, s := range m.sources {
		for name := range s.stored.notes {
			keys[m.layout.keys[name]] = true
		}
	}
	return keys
}

// freedIDs returns the records of the last edition that have vanished or were replaced, by the digests of their values.
func (m *Matching) freedIDs(ctx context.Context, s *source, records, differing []*record) (map[string][]predecessor, error) {
	names := slices.Sorted(maps.Keys(s.vanished))
	for _, r := range differing {
		if m.layout.changed[r.name] == replaced {
			names = append(names, r.name)
		}
	}
	freed := map[string][]predecessor{}
	for _, name := range names {
		p := predecessor{name, m.layout.keys[name], s.stored.notes[name]}
		values := p.values
		if len(records) > 0 && !p.hasRulesOf(records[0].note) { // the stored digest is of other predicates
			earlier, err := m.earlierValues(ctx, s, records)
			if err != nil {
				return nil, err
			}
			values = digest(earlier[name].of(m.compared()))
		}
		if p.key != "" {
			freed[values] = append(freed[values], p)
		}
	}
	return freed, nil
}

// successors pairs freed ids with the new or replaced records that have the same values, unless there is a choice.
func (m *Matching) successors(s *source, records []*record, freed map[string][]predecessor) map[*record]predecessor {
	arrived := map[string][]*record{}
	for _, r := range records {
		isNew := r.earlier == (note{}) || m.layout.changed[r.name] == replaced
		if isNew && len(freed[r.values]) > 0 && m.hasValues(r) {
			arrived[r.values] = append(arrived[r.values], r)
		}
	}
	successors := map[*record]predecessor{}
	s.successors = map[string]string{}
	for values, now := range arrived {
		before := freed[values]
		oneRow := !slices.ContainsFunc(before, func(p predecessor) bool { return p.key != before[0].key })
		if !oneRow || len(now) > 1 && !slices.Contains(m.spec.Duplicates, s.name) {
			continue
		}
		for i, r := range now[:min(len(now), len(before))] {
			backInOwnRow := m.hasReturned(r) && m.layout.changed[r.name] == unchanged && m.layout.keys[r.name] != before[i].key
			if !backInOwnRow {
				successors[r], s.successors[before[i].name] = before[i], r.name
			}
		}
	}
	return successors
}

func (m *Matching) hasValues(r *record) bool {
	return slices.ContainsFunc(m.equated(r.texts, m.by), func(text string) bool { return text != "" })
}

// succeed gives a record the row, the age and the answers of its predecessor.
func (m *Matching) succeed(r *record, p predecessor) {
	r.earlier, r.round, r.position = p.note, p.round, p.position
	r.formerly = m.answers.handOver(p.name, p.formerly)
	if own := m.layout.keys[r.name]; own != "" && own != p.key {
		m.layout.reused[r.name] = own
	}
	m.layout.keys[r.name] = p.key
	delete(m.layout.changed, r.name)
	if r.hasRulesOf(p.note) && r.values != p.values {
		m.layout.changed[r.name] = edited
	}
	r.recodedFrom = ""
	delete(r.source.vanished, p.name)
	m.report.Followed = append(m.report.Followed, Followed{Record: r.name, Was: p.name, Key: p.key})
}

// earlierGroup names the records with which a record stays in a doubtful case. Those are the others of its row,
// but a replaced record stays only with those that were replaced too.
func (l *layout) earlierGroup(record string) string {
	if l.changed[record] == replaced {
		return l.keys[record] + " replaced"
	}
	return l.keys[record]
}
