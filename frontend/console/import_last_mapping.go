package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/advice"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
)

// The file of a known source is read by the stored mapping itself, since the form's controls cannot express every
// mapping. These fields of the form keep track of that:
//
//	next_of          the source whose page has led here
//	known            the source whose settings the last preview has offered
//	as_before        the box that accepts them
//	new_mapping      the box that accepts the form's mapping for a source whose own is not stored
//	controls_hidden  says that the last preview had no controls for the mapping

// lastMapping is how the source of an upload was last read.
type lastMapping struct {
	*settings.Settings
	// Used says that the file is read in the same way.
	Used  bool
	Notes []string
}

// LoadCommand is what a job's source is loaded with.
func (l *lastMapping) LoadCommand() string { return loadCommand(l.Job) }

// Needed reports whether the last file was read with a flag whose value holds only for one file.
func (l *lastMapping) Needed(flag string) bool { return slices.Contains(l.PerFile, flag) }

// ConfidenceBefore describes the confidence that the source keeps.
func (l *lastMapping) ConfidenceBefore() string {
	if l.Confidence == nil {
		return "as before"
	}
	return fmt.Sprint("as before: ", *l.Confidence)
}

// ReadsAsBefore reports whether the file is read by the stored mapping, and not by the form's controls.
func (f *importForm) ReadsAsBefore() bool { return f.Last != nil && f.Last.Used }

// recall looks up the source that the form names. If it names a column of sources, t must be the table, or else
// only the source that an earlier preview has found there is looked up.
func (v *visit) recall(form *importForm, t *table.Table) (known *settings.Settings, err error) {
	column, source := form.Get("source_column"), table.CleanName(form.Get("source"))
	switch {
	case v.Leaderless:
	case column == "" && source != "":
		known, err = v.recallNamed(form, source)
	case column != "" && t != nil:
		known, err = settings.FindByColumn(v.ctx, v.api, t, column)
	case column != "" && form.Get("known") != "":
		known, err = settings.Find(v.ctx, v.api, form.Get("known"))
	}
	return known, err
}

// recallNamed is recall for a source of all rows. If that has no settings, it sets form.SourceNote.
func (v *visit) recallNamed(form *importForm, source string) (*settings.Settings, error) {
	known, err := settings.Find(v.ctx, v.api, source)
	if known != nil || err != nil {
		return known, err
	}
	last, err := settings.LastImport(v.ctx, v.api, source)
	if last != nil || err != nil {
		form.SourceNote = settings.UnknownMapping(source)
		return nil, err
	}
	similar, same, err := settings.FindSimilar(v.ctx, v.api, source)
	if similar == nil || same {
		return similar, err
	}
	form.SourceNote = fmt.Sprintf("%s would be a new source beside %s; to read the file as that one was last read, enter its name",
		table.Quote(source), table.Quote(similar.Source))
	return nil, nil
}

// offer ticks the box for a source that the last preview did not know, and reports whether it has. It is for
// previews only, since an import must do what the visitor has seen.
func (f *importForm) offer(known *settings.Settings) bool {
	if known == nil || known.Source == f.Get("known") {
		return false
	}
	f.Set("known", known.Source)
	f.Set("as_before", "on")
	return true
}

// lastMapping returns the stored mapping for a file, if the visitor accepts it and it fits. It sets f.Last.
func (f *importForm) lastMapping(ctx context.Context, known *settings.Settings, file *table.File) (*mapping.Mapping, error) {
	if known == nil {
		return nil, nil
	}
	f.Last = &lastMapping{Settings: known}
	if known.Mapping == nil || f.Get("as_before") == "" {
		return nil, nil
	}
	m, err := f.withOverrides(known.Proposed())
	if err != nil {
		return nil, err
	}
	fitted, err := known.Fit(ctx, file, m)
	if _, asks := errors.AsType[*table.Ambiguity](err); asks { // the answer completes the stored mapping
		f.Last.Used = true
		f.Set("source_column", m.SourceColumn)
		return nil, err
	}
	if err != nil {
		f.Del("as_before")
		if !errors.Is(err, settings.ErrOtherTable) || f.Get("source_column") == "" { // tables with a column of sources often cite the same ones
			f.Last.Notes = []string{err.Error()}
		}
		return nil, ctx.Err()
	}
	f.Last.Used, f.Last.Notes = true, fitted.Notes()
	for _, flag := range known.PerFile {
		if f.Get(strings.ReplaceAll(flag, "-", "_")) == "" {
			f.Last.Notes = append(f.Last.Notes, "the last file was read with --"+flag+", which this one may need too")
		}
	}
	f.Set("source_column", m.SourceColumn)
	return &fitted.Mapping, nil
}

// withOverrides applies the few controls that are shown beside a stored mapping.
func (f *importForm) withOverrides(m mapping.Mapping) (mapping.Mapping, error) {
	file, err := f.fileOptions()
	if err != nil {
		return m, err
	}
	m.File.LastRow, m.MaxFieldBytes = file.LastRow, maxFieldBytes
	m.ValidFrom, m.ValidUntil = f.Get("valid_from"), f.Get("valid_until")
	if m.TimestampColumn == "" {
		m.Timestamp = f.Get("timestamp")
	}
	if class := f.Get("source_class"); class != "" {
		m.SourceClass, m.DefaultClass = class, false
	}
	if f.Get("confidence") != "" {
		m.DefaultConfidence = false
		m.Confidence, err = f.confidence()
	}
	if len(m.Fields) > maxFields {
		return m, errors.New("the stored mapping has too many computed columns for this page: use stemectl import")
	}
	if err != nil {
		return m, err
	}
	return f.withAnswers(m)
}

// fillFileOptions sets the controls that say how a file is read from a stored mapping.
func (f *importForm) fillFileOptions(m *mapping.Mapping) {
	o := &m.File
	for name, value := range map[string]string{
		"format": string(o.Format), "rows": o.Rows, "sheet": o.Sheet, "encoding": o.Encoding, "separator": o.SeparatorName(), "quotes": o.Quotes,
		"column_names": strings.Join(o.ColumnNames, ","), "date_format": string(m.DateFormat), "timezone": m.Timezone,
	} {
		if value != "" {
			f.Set(name, value)
		}
	}
	if o.HeaderRow > 0 {
		f.Set("header_row", strconv.Itoa(o.HeaderRow))
	}
	if o.Unescape {
		f.Set("unescape", "yes")
	}
	if m.RowsAsList {
		f.Set("rows_as_list", "yes")
	}
}

// fillColumns sets the controls for the columns from a stored mapping, so that the visitor can change it. It skips
// every column that gave no values, and notes what the controls cannot express.
func (f *importForm) fillColumns(m mapping.Mapping, t *table.Table) error {
	recipe := importRecipe{Fields: m.Fields, Skip: m.Skip, NullPattern: m.NullPattern, Columns: map[string]columnRecipe{}}
	recipe.importChoices = importChoices{Keep: m.Keep, KeepLast: m.KeepLast, KeepAbsentSources: m.KeepAbsentSources, ShortYears: m.ShortYears}
	var lost []string
	inForm := func(name string) string {
		if _, computed := m.Fields[name]; computed || name == "" {
			return name
		}
		index, err := t.Index(name)
		if err != nil {
			lost = append(lost, "the column "+table.Name(name))
			return ""
		}
		column := formName(t.Columns[index])
		if column != name && slices.Contains(m.ValueColumns, name) {
			lost = append(lost, "the name "+table.Name(name)+" for the column "+table.Name(column))
		}
		return column
	}
	f.take(advice.Proposal{
		Subject: inForm(m.SubjectColumn), Predicate: inForm(m.PredicateColumn), Source: inForm(m.SourceColumn),
		SourceClass: inForm(m.SourceClassColumn), Confidence: inForm(m.ConfidenceColumn), Timestamp: inForm(m.TimestampColumn),
		ValidFrom: inForm(m.ValidFromColumn), ValidUntil: inForm(m.ValidUntilColumn),
		Skipped: slices.Concat(f.Columns, slices.Collect(maps.Keys(m.Fields))),
	})
	for _, name := range append(m.ValueColumns, m.ObjectColumn) {
		column := inForm(name)
		if column == "" {
			continue
		}
		o := m.OptionsFor(name)
		f.Set("type:"+column, cmp.Or(o.ObjectType, "auto"))
		f.Set("decimal:"+column, strings.NewReplacer(".", "point", ",", "comma").Replace(o.DecimalMark))
		f.Set("missing:"+column, strings.Join(o.Missing, ", "))
		if extra := (columnRecipe{Split: o.Split, Scale: o.Scale, Ordered: o.Ordered, DateFormat: o.DateFormat, ShortYears: o.ShortYears}); extra != (columnRecipe{}) {
			recipe.Columns[column] = extra
		}
	}
	if len(m.Normalize) > 0 {
		lost = append(lost, "its patterns that rewrite values")
	}
	if m.Predicate != "" {
		lost = append(lost, "the predicate "+table.Name(m.Predicate))
	}
	if m.PredicateColumn != "" && len(m.Columns) > 0 && !slices.Equal(slices.Collect(maps.Keys(m.Columns)), []string{m.ObjectColumn}) {
		lost = append(lost, "its options for single predicates")
	}
	if len(lost) > 0 {
		f.Last.Notes = append(f.Last.Notes, "the controls below have the last mapping, except for "+strings.Join(lost, ", "))
	}
	text, err := yaml.Marshal(recipe)
	f.Set("recipe", strings.TrimPrefix(string(text), "{}\n"))
	return err
}
