package mapping

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

// History tells a plan what a source's earlier files have settled. It is asked only where a file leaves a doubt.
type History interface {
	// LastLayout returns that of the source's last file.
	LastLayout(ctx context.Context, source string) (basis.Layout, error)
	// HasSubject reports whether the source has claims on a subject.
	HasSubject(ctx context.Context, source, subject string) (bool, error)
	// LastImportOf returns the times of the source's last import if that had a file of some name, and else zeros.
	LastImportOf(ctx context.Context, source, file string) (basis.ImportTimes, error)
}

// firstSources returns up to limit of the sources that the first rows of a table name.
func (m *Mapping) firstSources(ctx context.Context, t *table.Table, limit int) ([]string, error) {
	if column, err := t.Index(m.SourceColumn); m.SourceColumn != "" && err == nil {
		return t.FirstNames(ctx, column, limit)
	}
	return []string{table.CleanName(m.Source)}, nil
}

// lastLayout puts together the layouts that the first sources of a table had.
func (m *Mapping) lastLayout(ctx context.Context, t *table.Table, history History) (all basis.Layout, _ error) {
	const mostSources = 5
	sources, err := m.firstSources(ctx, t, mostSources)
	if err != nil {
		return all, err
	}

	for _, source := range sources {
		last, err := history.LastLayout(ctx, source)
		if err != nil {
			return all, err
		}
		all.Columns, all.LastDays = append(all.Columns, last.Columns...), all.LastDays || last.LastDays
	}
	return all, nil
}

// EmptyFields returns the fields that the mapping reads and no record of a table has, although they are among the columns
// of an earlier file. JSON has no header, so such a field is empty. The subject and the other parts that every claim needs
// cannot be.
func (m *Mapping) EmptyFields(t *table.Table, earlier []string) (empty []string) {
	if !t.HasRecords() {
		return nil
	}

	essential := []string{m.SubjectColumn, m.PredicateColumn, m.ObjectColumn, m.SourceColumn, m.SourceClassColumn, m.ConfidenceColumn, m.TimestampColumn}
	essential = append(essential, m.Fields[m.SubjectColumn].Join...)
	if from := m.Fields[m.SubjectColumn].From; len(from) == 1 {
		essential = append(essential, from[0])
	}

	for _, name := range m.FileColumns() {
		isName := func(column string) bool { return table.SameName(column, name) }
		lacks := !slices.ContainsFunc(t.Columns, isName) && !slices.Contains(empty, name)
		if lacks && slices.ContainsFunc(earlier, isName) && !slices.Contains(essential, name) {
			empty = append(empty, name)
		}
	}
	return empty
}

// findEmptyFields returns the EmptyFields of a file.
func (m *Mapping) findEmptyFields(ctx context.Context, file *table.File, history History) ([]string, error) {
	t, err := m.OpenLeniently(ctx, file)
	if err != nil || !t.HasRecords() {
		return nil, err
	}

	last, err := m.lastLayout(ctx, t, history)
	return m.EmptyFields(t, last.Columns), err
}

// EmptiedPredicates returns the predicates whose values would come from one of the EmptyFields.
func (p *Plan) EmptiedPredicates() (predicates []string) {
	isEmpty := func(column int) bool { return slices.Contains(p.Mapping().File.Empty, p.table.Columns[column]) }
	for _, object := range p.objects {
		if slices.ContainsFunc(p.fields.fileColumns(object.index), isEmpty) {
			predicates = append(predicates, object.name)
		}
	}
	return predicates
}
