package rows

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/importer/table"
)

// An edition seems renumbered if at least fewReplaced of its ids, and more than a tenth, name something else
// than before. In a source of any size, it is enough that manyMoved records have taken the ids of others.
const fewReplaced, manyMoved = 3, 10

// checkIDs stops an edition that seems renumbered, since keys can follow only the records whose values are unchanged.
func (m *Matching) checkIDs(ctx context.Context, s *source, records []*record) error {
	var changed, added []*record
	for _, r := range records {
		switch earlier, known := s.stored.notes[r.name]; {
		case !known:
			added = append(added, r)
		case earlier.values != r.values:
			changed = append(changed, r)
		}
	}
	if len(changed) < fewReplaced {
		return nil
	}
	stored, err := m.earlierValues(ctx, s, records)
	if err != nil {
		return err
	}
	keepsCode := m.keepingCodes(stored, records)
	stored = maps.Clone(stored)
	for _, r := range changed {
		if keepsCode[r] {
			delete(stored, r.name)
		}
	}
	changed = slices.DeleteFunc(changed, func(r *record) bool { return keepsCode[r] })

	var before, after [][]string
	for _, r := range changed {
		before = append(before, m.equated(stored[r.name], m.by))
		delete(stored, r.name)
	}
	for _, gone := range slices.Sorted(maps.Keys(stored)) {
		before = append(before, m.equated(stored[gone], m.by))
	}
	for _, r := range slices.Concat(changed, added) {
		after = append(after, m.equated(r.texts, m.by))
	}
	replaced, moved, err := match.Replaced(ctx, m.by, before, after, len(changed))
	kept := len(records) - len(added)
	if err != nil || moved < manyMoved && (len(replaced) < fewReplaced || 10*len(replaced) <= kept) {
		return err
	}
	first := replaced[0]
	return fmt.Errorf("%w: it seems to have renumbered its records, because %d of its %d earlier ids now name something else: %s was %s and is %s; "+
		"keys, answers on pairs and decisions can follow only the records whose values are unchanged, so choose a subject_column that lasts or leave it out, or add --%s if the file is right",
		importer.ErrNoEdition, len(replaced), kept, table.Quote(changed[first].id), table.Quote(strings.Join(before[first], ", ")),
		table.Quote(strings.Join(after[first], ", ")), compare.AllowRemovals)
}
