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
	// FormerSheet is the remembered sheet, if the mapping has another in its place.
	FormerSheet string
}

// Proposed returns the stored mapping with the source, its class and its confidence. Mapping must not be nil.
// What is not stored gets the default of a first import, so that --resume takes the mapping for the same one.
func (s *Settings) Proposed() mapping.Mapping {
	m := *s.Mapping
	m.File.Remembered = table.Remembered{Encoding: true, Sheet: true, DecimalMarks: true}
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
// If the remembered sheet does not fit, it takes the only one that does.
func (s *Settings) Fit(ctx context.Context, file *table.File, m mapping.Mapping) (*Proposal, error) {
	p, err := s.fit(ctx, file, m)
	if err == nil || m.File.Sheet == "" || !m.File.Remembered.Sheet {
		return p, err
	}

	switch fitting := s.fitOtherSheets(ctx, file, m); len(fitting) {
	case 0:
		return nil, err
	case 1:
		fitting[0].FormerSheet = m.File.Sheet
		return fitting[0], nil
	default:
		var sheets []string
		for _, p := range fitting {
			sheets = append(sheets, p.Mapping.File.Sheet)
		}
		return nil, table.WhichSheet(sheets)
	}
}

// fitOtherSheets returns a proposal for each sheet that has all columns of a mapping, or else for each that has enough.
func (s *Settings) fitOtherSheets(ctx context.Context, file *table.File, m mapping.Mapping) []*Proposal {
	m.File.Sheet = ""
	workbook, err := table.Open(ctx, file, table.Options{Format: m.File.Format}, nil)
	if err != nil {
		return nil
	}

	var whole, partial []*Proposal
	for _, sheet := range workbook.Sheets() {
		m.File.Sheet = sheet
		switch p, err := s.fit(ctx, file, m); {
		case err != nil:
		case len(p.Dropped) == 0:
			whole = append(whole, p)
		default:
			partial = append(partial, p)
		}
	}
	if len(whole) > 0 {
		return whole
	}
	return partial
}

func (s *Settings) fit(ctx context.Context, file *table.File, m mapping.Mapping) (*Proposal, error) {
	t, err := m.OpenLeniently(ctx, file)
	if err != nil {
		return nil, err
	}
	p := &Proposal{Mapping: m}
	empty := m.EmptyFields(t, s.Columns)
	hasValues := m.ObjectColumn != "" || slices.ContainsFunc(m.ValueColumns, func(name string) bool { return !slices.Contains(empty, name) })
	if hasValues { // or else this is another table
		p.Mapping.File.Empty = empty
	}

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
	var lacking []string
	for _, name := range needed {
		if !p.finds(t, name) && !slices.Contains(lacking, name) {
			lacking = append(lacking, name)
		}
	}
	if len(lacking) > 0 {
		return nil, fmt.Errorf("%w, because it lacks %s; its columns are %s", ErrOtherTable, table.List(lacking), table.List(t.Columns))
	}
	return p, nil
}

// finds reports whether a table has a column, or may lack it.
func (p *Proposal) finds(t *table.Table, name string) bool {
	return hasColumn(t, name) || hasExactly(t, name) || slices.Contains(p.Mapping.File.Empty, name)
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
		if _, computed := m.Fields[name]; computed || p.finds(t, name) {
			kept = append(kept, name)
		} else {
			p.Dropped = append(p.Dropped, name)
		}
	}
	m.KeepValueColumns(kept)
}

// Notes names another sheet, and the new and the missing columns.
func (p *Proposal) Notes() (notes []string) {
	if p.FormerSheet != "" {
		notes = append(notes, fmt.Sprintf("the columns are in the sheet %s, and no longer in %s", table.Quote(p.Mapping.File.Sheet), table.Quote(p.FormerSheet)))
	}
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
