package rows

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/frontend/importer/mapping"
)

// withKeptRecords adds the records of the last edition that a download lacks, if it may be only a first page.
// The edition keeps their claims, so they have to keep their places in their rows too.
func (m *Matching) withKeptRecords(ctx context.Context, s *source, plan *mapping.Plan, records []*record) ([]*record, error) {
	page, err := plan.FirstPage(ctx)
	if page == nil || err != nil {
		return records, err
	}
	lacking := maps.Clone(s.stored.notes)
	for _, r := range records {
		delete(lacking, r.name)
	}
	if !page.SplitsSubjects { // a row that is there, but empty or skipped, is removed
		maps.DeleteFunc(lacking, func(name string, _ note) bool { return page.Subjects[name] })
	}
	stored, _, err := m.readStored(ctx, s, lacking)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		if !strings.HasPrefix(name, s.base) { // the job had another prefix then
			continue
		}
		r := &record{member: member{name: name, note: lacking[name]}, source: s, id: name[len(s.base):], texts: stored[name]}
		if rules := m.rulesOf(s) + m.equalityOf(r.texts, m.compared()); r.rules != rules { // the stored digest is outdated
			r.rules = rules
			r.values = digest(r.texts.of(m.compared()))
		}
		records = append(records, r)
	}
	return records, nil
}
