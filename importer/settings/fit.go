package settings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// ErrOtherTable means that a file lacks what the stored mapping cannot do without.
var ErrOtherTable = errors.New("the file cannot be read as its source was last time")

// Proposal is the stored mapping of a source, fitted to its next file.
type Proposal struct {
	Mapping mapping.Mapping
	// New are the columns that the last file did not have, and that the mapping therefore leaves out.
	// Missing are those of the last file that this one lacks, and Dropped those among them that gave values.
	New, Missing, Dropped []string
}

// Proposed returns the stored mapping with the source, its class and its confidence. Mapping must not be nil.
// What is not stored gets the default of a first import, so that --resume takes the mapping for the same one.
func (s *Settings) Proposed() mapping.Mapping {
	m := *s.Mapping
	m.ValueColumns, m.Columns, m.Fields = slices.Clone(m.ValueColumns), maps.Clone(m.Columns), maps.Clone(m.Fields)
	if m.SourceColumn == "" {
		m.Source = s.Source
	}
	m.SourceClass, m.DefaultClass = cmp.Or(s.Class, assertion.Anecdotal.String()), s.Class == ""
	m.Confidence, m.DefaultConfidence = 1, s.Confidence == nil
	if s.Confidence != nil {
		m.Confidence = *s.Confidence
	}
	return m
}

// Fit compares the columns of a file with those of the last one, and takes the value columns that the file lacks
// out of a mapping. That is the result of Proposed, with whatever the user has changed.
func (s *Settings) Fit(ctx context.Context, file *table.File, m mapping.Mapping) (*Proposal, error) {
	t, err := m.OpenLeniently(ctx, file)
	if err != nil {
		return nil, err
	}
	p := &Proposal{Mapping: m}
	known := map[int]bool{}
	for _, name := range s.Columns {
		if index, err := t.Index(name); err == nil {
			known[index] = true
		} else if !hasExactly(t, name) {
			p.Missing = append(p.Missing, name)
		}
	}
	for _, name := range m.FileColumns() {
		if index, err := t.Index(name); err == nil {
			known[index] = true
		}
	}
	for index, name := range t.Columns {
		name = table.CleanName(name)
		if !known[index] && name != "" && !t.Unnamed(index) && !slices.Contains(s.Columns, name) {
			p.New = append(p.New, name)
		}
	}
	p.dropMissingValues(t)
	needed := p.Mapping.NeededColumns()
	if len(p.Mapping.ValueColumns) == 0 {
		needed = append(needed, p.Dropped...)
	}
	lacking := slices.DeleteFunc(needed, func(name string) bool { return hasColumn(t, name) || hasExactly(t, name) })
	if len(lacking) > 0 {
		return nil, fmt.Errorf("%w, because it lacks %s; its columns are %s", ErrOtherTable, table.List(lacking), table.List(t.Columns))
	}
	return p, nil
}

// hasExactly also finds a name that several columns have, which Table.Index refuses.
func hasExactly(t *table.Table, name string) bool {
	return slices.ContainsFunc(t.Headings(), func(column string) bool { return table.CleanName(column) == name })
}

// dropMissingValues keeps the value columns that the table has or the mapping computes, and only their options.
func (p *Proposal) dropMissingValues(t *table.Table) {
	m := &p.Mapping
	var kept []string
	for _, name := range m.ValueColumns {
		if _, computed := m.Fields[name]; computed || hasColumn(t, name) || hasExactly(t, name) {
			kept = append(kept, name)
		} else {
			p.Dropped = append(p.Dropped, name)
		}
	}
	m.KeepValueColumns(kept)
}

// Notes names the new and the missing columns.
func (p *Proposal) Notes() (notes []string) {
	if len(p.New) > 0 {
		notes = append(notes, "new columns, which are left out: "+table.List(p.New))
	}
	missing := slices.Clone(p.Missing)
	for _, name := range p.Dropped {
		if !slices.Contains(missing, name) {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		notes = append(notes, "columns of the last file that are missing: "+table.List(missing))
	}
	return notes
}
