package rows

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// record is a record of a file.
type record struct {
	member
	source *source
	// id is the one that the importer has for it. Without a subject column, that is a digest of its row.
	id string
	// texts has its values by the main names of their predicates. Of a record with an id, it has only those that matching needs.
	texts texts
	// refused says that the importer cannot read some of its cells.
	refused bool
	// handle is the new name that it needs beside its own, if any (names.go).
	handle string
	// earlier is its note in the last edition, or that of its predecessor. It is empty for a new record.
	earlier note
	// resemblance is how similar a replaced record is to what it was.
	resemblance float64
	// recodedFrom is the name that it had in the last edition, if both its code and its name have changed (key_codes.go).
	recodedFrom string
	// lapsed is the log index of the last answer on what its id named before, if this load gives the id to something else.
	lapsed uint64
}

type texts map[string][]string

// of returns one text for each of some predicates. The order of a list plays no part in it.
func (t texts) of(predicates []string) []string {
	values := make([]string, len(predicates))
	for i, predicate := range predicates {
		values[i] = strings.Join(slices.Compact(slices.Sorted(slices.Values(t[predicate]))), "; ")
	}
	return values
}

// digestBytes is the size of the digests in notes and names.
const digestBytes = 8

func digest(parts ...[]string) string {
	sum := blake3.Sum256(fmt.Appendf(nil, "%q", parts))
	return hex.EncodeToString(sum[:digestBytes])
}

// mainName is the name under which a predicate is read, once the job's descriptions are stored.
func (m *Matching) mainName(ctx context.Context, predicate string) (string, error) {
	if m.options.Basis.Adopt {
		same := spelling.Same(predicate)
		m.spellings[same] = cmp.Or(m.spellings[same], predicate)
		predicate = m.spellings[same]
	}
	d, err := m.options.Basis.Description(ctx, predicate)
	if d == nil {
		return predicate, err
	}
	return d.Name, nil
}

// rulesOf is a digest of the spec as it applies to a source.
func (m *Matching) rulesOf(s *source) string {
	return digest(m.by, m.equal, append([]string{fmt.Sprint(slices.Contains(m.spec.Duplicates, s.name))}, m.code...))[:digestBytes]
}

// readRecords reads those of a file, in an order that does not depend on that of its rows.
func (m *Matching) readRecords(ctx context.Context, s *source, plan *mapping.Plan) ([]*record, error) {
	byName, compared, repeated := map[string]*record{}, m.compared(), 0
	stated := map[string]bool{}
	s.ownMissing = map[string]bool{}
	err := plan.Each(ctx, func(row mapping.MappedRow) error {
		name := plan.Subject(row.Row)
		if len(row.Claims) > 0 {
			name = row.Claims[0].Claim.Subject
		} else if _, known := s.stored.notes[name]; !known || len(row.Refusals) == 0 {
			repeated += min(row.Repeated, 1)
			return nil
		}
		if len(name) > assertion.MaxRecordNameBytes {
			return fmt.Errorf("line %d: the name of its record has %d bytes, but may have %d: choose a shorter id, or leave subject_column out", row.Line, len(name), assertion.MaxRecordNameBytes)
		}
		if byName[name] == nil {
			byName[name] = &record{member: member{name: name}, source: s, id: name[len(s.base):], texts: texts{}}
		}
		r := byName[name]
		r.refused = r.refused || len(row.Refusals) > 0
		for _, u := range row.Claims {
			predicate, err := m.mainName(ctx, u.Claim.Predicate)
			if err != nil {
				return err
			}
			if !stated[predicate] && slices.Contains(compared, predicate) {
				s.ownMissing[predicate] = plan.Mapping().HasOwnMissing(u.Claim.Predicate)
			}
			stated[predicate] = true
			if !s.hasIDs || slices.Contains(compared, predicate) {
				r.texts[predicate] = append(r.texts[predicate], strings.Clone(u.Value()))
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	maps.Copy(m.stated, stated)
	if len(stated) > 0 && !slices.ContainsFunc(slices.Concat(m.by, m.code), func(p string) bool { return stated[p] }) {
		return nil, fmt.Errorf(`it has no value of %s to match by, only of %s: change "by", or give its columns those names with "fields"`,
			table.List(m.by), table.List(slices.Sorted(maps.Keys(stated))))
	}
	if repeated > 0 && !s.hasIDs {
		m.warn("the source %s has no ids, so rows that are equal in every cell are one record; it repeats %s", table.Name(s.name), table.Count(repeated, "row"))
	}
	rules := m.rulesOf(s)
	for _, r := range byName {
		r.rules, r.values, r.whole = rules+m.equalityOf(r.texts, compared), digest(r.texts.of(compared)), "-"
		if !s.hasIDs {
			predicates := slices.Sorted(maps.Keys(r.texts))
			r.whole = digest(predicates, r.texts.of(predicates))
		}
	}
	return slices.SortedFunc(maps.Values(byName), func(a, b *record) int { return cmp.Or(cmp.Compare(a.whole, b.whole), cmp.Compare(a.id, b.id)) }), nil
}
