package console

import (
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
//	next_of      the source whose page has led here
//	known        the source whose settings the preview has found
//	as_before    the box that accepts them
//	new_mapping  the box that accepts the form's mapping for a source whose own is not stored
//
// If the box is not ticked, or the file no longer fits, the controls get as much of the stored mapping as they can.
// So no guess imports a column that was left out.

// lastMapping is how the source of an upload was last read.
type lastMapping struct {
	*settings.Settings
	// Used says that the file is read in the same way, and Unfit that it cannot be.
	Used, Unfit bool
	// InControls says that the form's controls have the mapping, wherever the visitor has chosen nothing.
	InControls bool
	Notes      []string
}

// LoadCommand is what a job's source is loaded with.
func (l *lastMapping) LoadCommand() string { return loadCommand(l.Job) }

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

// followLastMapping returns the mapping for the file of a source whose last one is stored.
func (v *visit) followLastMapping(file *table.File, form *importForm) (none mapping.Mapping, _ error) {
	last := form.Last
	if form.isPreview && !form.hasOwnMapping() {
		form.propose("as_before", "on")
	}
	last.Used = form.Get("as_before") != ""

	m, err := form.withOverrides(last.Proposed())
	if err != nil && last.Used {
		return none, err
	}

	fitted, unfit := last.Fit(v.ctx, file, m)
	if unfit == nil {
		m = fitted.Mapping
	}
	_, asks := errors.AsType[*table.Ambiguity](unfit) // the answer completes the stored mapping
	fits := unfit == nil || asks

	wasEdition := form.before.Get("known") == last.Source && form.before.Get("edition") != ""
	if form.isPreview && (fits && last.Editions || wasEdition) {
		form.propose("edition", "on")
	}

	if last.Used && (fits || !form.isPreview) {
		form.fillFileOptions(&m)
		form.Set("source_column", m.SourceColumn)
		if unfit == nil {
			last.Notes = append(fitted.Notes(), form.perFileNotes()...)
		}
		return m, unfit
	}

	if fits {
		unfit = nil
	}
	if err := v.fillControls(file, form, m, unfit); err != nil {
		return none, err
	}
	return form.mapping()
}

// fillControls gives the form's controls what a file has of the stored mapping m. unfit is nil if it has all that is needed.
func (v *visit) fillControls(file *table.File, form *importForm, m mapping.Mapping, unfit error) error {
	last := form.Last
	isOtherTable := errors.Is(unfit, settings.ErrOtherTable)
	if t, err := m.OpenLeniently(v.ctx, file); unfit == nil || err == nil && hasValuesOf(t, last.Mapping) {
		form.fillFileOptions(&m)
	}

	t, err := v.openUpload(file, form)
	if err != nil && !isOtherTable { // the mapping may fit once the file can be read
		return err
	}

	last.Used, last.Unfit = false, unfit != nil
	form.Del("as_before")
	if err != nil || !form.isPreview {
		return err
	}

	last.InControls = unfit == nil || hasValuesOf(t, last.Mapping)
	citesSameSources := isOtherTable && !last.InControls && form.Get("source_column") != "" // as many tables do
	if unfit != nil && !citesSameSources {
		last.Notes = []string{unfit.Error()}
	}
	if !last.InControls {
		form.skipLeftOut()
		return nil
	}
	return form.fillColumns(last.Proposed(), t)
}

// hasValuesOf reports whether a table has any of the columns that give a mapping its values.
func hasValuesOf(t *table.Table, m *mapping.Mapping) bool {
	return slices.ContainsFunc(append(slices.Clip(m.ValueColumns), m.ObjectColumn), func(name string) bool {
		_, err := t.Index(name)
		return name != "" && err == nil
	})
}

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return table.SameName(other, name) })
}

// skipLeftOut skips the columns of another table that the source's last file had too, and that were left out then.
func (f *importForm) skipLeftOut() {
	used := f.Last.Mapping.FileColumns()
	for _, column := range f.Columns {
		if hasName(f.Last.Columns, column) && !hasName(used, column) {
			f.propose("type:"+column, skipColumn)
		}
	}
}

// perFileNotes names the controls that the last file needed, and that are empty.
func (f *importForm) perFileNotes() (notes []string) {
	for _, flag := range f.Last.PerFile {
		if f.Get(strings.ReplaceAll(flag, "-", "_")) == "" {
			notes = append(notes, "the last file was read with --"+flag+", which this one may need too")
		}
	}
	return notes
}

// withOverrides applies the controls that are shown beside a stored mapping.
func (f *importForm) withOverrides(m mapping.Mapping) (mapping.Mapping, error) {
	if len(m.Fields) > maxFields {
		return m, errors.New("the stored mapping has too many computed columns for this page: use stemectl import")
	}

	file, err := f.fileOptions()
	if err != nil {
		return m, err
	}
	m.File.LastRow, m.MaxFieldBytes = file.LastRow, maxFieldBytes
	f.overrideFileOptions(&m, file)

	if m.ValidFromColumn == "" {
		m.ValidFrom = f.Get("valid_from")
	}
	if m.ValidUntilColumn == "" {
		m.ValidUntil = f.Get("valid_until")
	}
	if m.TimestampColumn == "" {
		m.Timestamp = f.Get("timestamp")
	}
	if class := f.Get("source_class"); class != "" && m.SourceClassColumn == "" {
		m.SourceClass, m.DefaultClass = class, false
	}
	if typed := f.Get("confidence"); typed != "" && m.ConfidenceColumn == "" {
		m.DefaultConfidence = false
		m.Confidence, err = parseConfidence(typed)
	}
	if err != nil {
		return m, err
	}
	return f.withAnswers(m)
}

// overrideFileOptions replaces those options of a stored mapping that the visitor has chosen for this file.
func (f *importForm) overrideFileOptions(m *mapping.Mapping, chosen table.Options) {
	o := &m.File
	for name := range f.chosen {
		switch name {
		case "format":
			o.Format = chosen.Format
		case "rows":
			o.Rows = chosen.Rows
		case "sheet":
			o.Sheet, o.Remembered.Sheet = chosen.Sheet, false
		case "encoding":
			o.Encoding, o.Remembered.Encoding = chosen.Encoding, false
		case "separator":
			o.Separator = chosen.Separator
		case "quotes":
			o.Quotes = chosen.Quotes
		case "unescape":
			o.Unescape = chosen.Unescape
		case "header_row":
			o.HeaderRow = chosen.HeaderRow
		case "column_names":
			o.ColumnNames = chosen.ColumnNames
		case "date_format":
			m.DateFormat = table.DateFormat(f.Get(name))
		case "timezone":
			m.Timezone = f.Get(name)
		case "rows_as_list":
			m.RowsAsList = f.Get(name) != ""
		}
	}
}

// fillFileOptions proposes how the file is read from a stored mapping.
func (f *importForm) fillFileOptions(m *mapping.Mapping) {
	o := &m.File
	for name, value := range map[string]string{
		"format": string(o.Format), "rows": o.Rows, "sheet": o.Sheet, "encoding": o.Encoding, "separator": o.SeparatorName(), "quotes": o.Quotes,
		"column_names": strings.Join(o.ColumnNames, ","), "date_format": string(m.DateFormat), "timezone": m.Timezone,
	} {
		f.propose(name, value)
	}
	if o.HeaderRow > 0 {
		f.propose("header_row", strconv.Itoa(o.HeaderRow))
	}
	if o.Unescape {
		f.propose("unescape", "yes")
	}
	if m.RowsAsList {
		f.propose("rows_as_list", "yes")
	}
}

// onColumn lets the conditions on a column test the one that has taken its place, if any has.
func onColumn(conditions []mapping.Condition, former, column string) []mapping.Condition {
	conditions = slices.Clone(conditions)
	for i := range conditions {
		if conditions[i].Column == former && column != "" {
			conditions[i].Column = column
		}
	}
	return conditions
}

// fillColumns proposes the controls for the columns from a stored mapping, so that the visitor can change it. It skips
// every column that gave no values, and notes what the controls cannot express.
func (f *importForm) fillColumns(m mapping.Mapping, t *table.Table) error {
	recipe := importRecipe{Fields: map[string]mapping.Field{}, Skip: m.Skip, NullPattern: m.NullPattern, Columns: map[string]columnRecipe{}}
	recipe.importChoices = importChoices{Keep: m.Keep, KeepLast: m.KeepLast, KeepAbsentSources: m.KeepAbsentSources, ShortYears: m.ShortYears}
	maps.Copy(recipe.Fields, m.Fields)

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
		if column != name && slices.Contains(m.ValueColumns, name) { // the predicate keeps its spelling
			recipe.Fields[name] = mapping.Field{From: []string{column}}
			return name
		}
		return column
	}

	subject := inForm(m.SubjectColumn)
	if guessed := f.Get("subject_column"); subject == "" && !hasName(f.Last.Columns, guessed) { // it may have been renamed
		subject = guessed
	}
	f.take(advice.Proposal{
		Subject: subject, Predicate: inForm(m.PredicateColumn), Source: inForm(m.SourceColumn),
		SourceClass: inForm(m.SourceClassColumn), Confidence: inForm(m.ConfidenceColumn), Timestamp: inForm(m.TimestampColumn),
		ValidFrom: inForm(m.ValidFromColumn), ValidUntil: inForm(m.ValidUntilColumn),
		Skipped: slices.Concat(f.Columns, slices.Collect(maps.Keys(m.Fields))),
	})
	if subject != m.SubjectColumn && !hasName(t.Columns, m.SubjectColumn) {
		recipe.Skip = onColumn(recipe.Skip, m.SubjectColumn, f.Get("subject_column"))
		recipe.Keep = onColumn(recipe.Keep, m.SubjectColumn, f.Get("subject_column"))
	}

	for _, name := range append(m.ValueColumns, m.ObjectColumn) {
		column := inForm(name)
		if column == "" {
			continue
		}
		o := m.OptionsFor(name)
		f.propose("type:"+column, strings.TrimPrefix(o.ObjectType, "auto"))
		f.propose("decimal:"+column, strings.NewReplacer(".", "point", ",", "comma").Replace(o.DecimalMark))
		f.propose("missing:"+column, strings.Join(o.Missing, ", "))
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

	text, err := yaml.Marshal(recipe)
	written := strings.TrimPrefix(string(text), "{}\n")
	f.propose("recipe", written)
	if !strings.Contains(f.Get("recipe"), written) {
		lost = append(lost, "what it had under “"+recipeLabel+"”")
	}

	if len(lost) > 0 {
		f.Last.Notes = append(f.Last.Notes, "the controls below have the last mapping, except for "+strings.Join(lost, ", "))
	}
	return err
}
