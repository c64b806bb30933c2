package console

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/advice"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// importForm is the fields of the import page. They are named like the keys of a
// mapping file; those of one column are type:NAME, decimal:NAME and missing:NAME.
type importForm struct {
	// Values are the visitor's choices, and what is proposed for the other controls.
	url.Values
	// chosen are those choices, and before the Values of the last preview (import_state.go).
	chosen, before url.Values
	// proposes is false if the request imports what a preview has shown.
	proposes, isPreview bool

	// Columns are those of the file and the computed ones, and Unlisted counts the file's others.
	Columns  []string
	Unlisted int
	// Last is nil unless the source was imported before.
	Last *lastMapping
	// SourceNote says why a source without Last may not be new.
	SourceNote string
}

// columnRoles are the fields that pick a column, with what is proposed for them.
func columnRoles(p advice.Proposal) map[string]string {
	roles := map[string]string{
		"subject_column": p.Subject, "predicate_column": p.Predicate,
		"source_column": p.Source, "source_class_column": p.SourceClass, "confidence_column": p.Confidence,
		"timestamp_column": p.Timestamp, "valid_from_column": p.ValidFrom, "valid_until_column": p.ValidUntil,
	}

	parts := slices.Concat([]string{p.SubjectPart}, p.MoreParts, make([]string, maxSubjectParts))
	for i := range maxSubjectParts {
		roles[partField(i)] = parts[i]
	}
	return roles
}

// maxSubjectParts bounds the further columns of a subject. A grid of more has more rows than an upload may.
const maxSubjectParts = 20

// partField names the control for one of those, counted from 0.
func partField(i int) string {
	if i == 0 {
		return "subject_part"
	}
	return fmt.Sprint("subject_part_", i+2)
}

// subjectParts returns the values of those controls, up to the last that has one.
func (f *importForm) subjectParts() (parts []string) {
	filled := 0
	for i := range maxSubjectParts {
		parts = append(parts, f.Get(partField(i)))
		if parts[i] != "" {
			filled = i + 1
		}
	}
	return parts[:filled]
}

// PartControls are those for the further columns of the subject, and one to add another.
func (f *importForm) PartControls() (controls []importField) {
	for i := range min(len(f.subjectParts())+1, maxSubjectParts) {
		label := "Second part of the subject"
		if i > 0 {
			label = fmt.Sprintf("Part %d of the subject", i+2)
		}
		controls = append(controls, f.Select(partField(i), label, "none", f.Columns))
	}
	return controls
}

// What the computed columns of an upload may cost.
const (
	maxRecipeBytes = 16 << 10
	maxFields      = 40
	maxFieldBytes  = 1 << 20
)

// importRecipe is the part of a mapping file that the form takes as YAML.
type importRecipe struct {
	Fields      map[string]mapping.Field `yaml:"fields,omitempty"`
	Skip        []mapping.Condition      `yaml:"skip,omitempty"`
	NullPattern string                   `yaml:"null_pattern,omitempty"`
	Columns     map[string]columnRecipe  `yaml:"columns,omitempty"`

	importChoices `yaml:",inline"`
}

type columnRecipe struct {
	Split   string `yaml:"split,omitempty"`
	Scale   string `yaml:"scale,omitempty"`
	Ordered *bool  `yaml:"ordered,omitempty"`

	DateFormat table.DateFormat `yaml:"date_format,omitempty"`
	ShortYears table.ShortYears `yaml:"short_years,omitempty"`
}

const skipColumn = "skip"

// importField is one control for the template.
type importField struct {
	Name, Label, Value string
	// Blank describes the empty value; without it a list offers none.
	Blank   string
	Options []string
}

// Input is a text field.
func (f *importForm) Input(name, label, blank string) importField {
	return f.Select(name, label, blank, nil)
}

// Select is a choice among options.
func (f *importForm) Select(name, label, blank string, options []string) importField {
	if value := f.Get(name); options != nil && value != "" && !slices.Contains(options, value) { // or else the control would lose it
		options = append(slices.Clip(options), value)
	}
	return importField{Name: name, Label: label, Value: f.Get(name), Blank: blank, Options: options}
}

// consentLabels are those of the boxes that accept a suspicious edition.
var consentLabels = map[compare.Consent]string{
	compare.AllowRemovals: "Allow removals: the file is complete",
	compare.AllowEarlier:  "Allow an earlier date: this file replaces the current edition",
	compare.AllowCutOff:   "Allow a short last line: the file is complete",
	compare.Prune:         "Prune: retract the sources that the file lacks",
}

// Consent is the box that gives a consent.
func (f *importForm) Consent(c compare.Consent) importField {
	return f.Input(strings.ReplaceAll(string(c), "-", "_"), consentLabels[c], "")
}

// ID lets the script recognise the control in the next preview.
func (f importField) ID() string { return fmt.Sprintf("field-%x", f.Name) }

// Sent is the name under which the browser sends the control.
func (f importField) Sent() string { return escapeName(f.Name) }

// Classes are the choices for the class of all rows.
func (*importForm) Classes() []string {
	return []string{"Regulatory", "Clinical", "Observational", "Expert", "Community", "Anecdotal"}
}

// HasSource reports whether the claims have a source. A file's name is not proposed
// as one, because a renamed copy would then count as a second voice.
func (f *importForm) HasSource() bool {
	return f.Get("source_column") != "" || table.CleanName(f.Get("source")) != ""
}

// ValueColumns are the columns that no other field has picked.
func (f *importForm) ValueColumns() []string {
	columns := slices.Clone(f.Columns)
	for role := range columnRoles(advice.Proposal{}) {
		columns = slices.DeleteFunc(columns, func(name string) bool { return name == f.Get(role) })
	}
	return columns
}

func (f *importForm) list(name string) (items []string) {
	if f.Get(name) != "" {
		for _, item := range strings.SplitN(f.Get(name), ",", maxImportColumns+1) {
			items = append(items, strings.TrimSpace(item))
		}
	}
	return items
}

func (f *importForm) fileOptions() (table.Options, error) {
	header, headerErr := strconv.Atoi(cmp.Or(f.Get("header_row"), "0"))
	last, lastErr := strconv.Atoi(cmp.Or(f.Get("last_row"), "0"))
	if headerErr != nil || lastErr != nil {
		return table.Options{}, errors.New("the header row and the last row must be line numbers")
	}
	answered, err := f.withAnswers(mapping.Mapping{})
	return table.Options{
		Format: table.Format(f.Get("format")), Rows: strings.TrimSpace(f.Get("rows")),
		Sheet: cmp.Or(answered.File.Sheet, f.Get("sheet")), Encoding: f.Get("encoding"), Separator: f.Get("separator"), Quotes: f.Get("quotes"),
		Unescape: f.Get("unescape") != "", HeaderRow: cmp.Or(answered.File.HeaderRow, header), LastRow: cmp.Or(answered.File.LastRow, last),
		ColumnNames: f.list("column_names"),
	}, err
}

func (f *importForm) recipe() (r importRecipe, _ error) {
	decoder := yaml.NewDecoder(strings.NewReader(f.Get("recipe")))
	decoder.KnownFields(true)
	if len(f.Get("recipe")) > maxRecipeBytes {
		return r, fmt.Errorf("the computed columns take more than %d KiB: use stemectl import", maxRecipeBytes>>10)
	}
	if err := decoder.Decode(&r); err != nil && !errors.Is(err, io.EOF) {
		return r, fmt.Errorf("the computed columns cannot be read; give fields, skip, null_pattern, or columns with split, scale and ordered: %w", err)
	}
	if len(r.Fields) > maxFields {
		return r, fmt.Errorf("there are more than %d computed columns: use stemectl import", maxFields)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		if r.Fields[name].LookupFile != nil {
			return r, fmt.Errorf("field %s: lookup_file needs stemectl import; here, list the entries under lookup", table.Name(name))
		}
	}
	return r, nil
}

var fraction = regexp.MustCompile(`^-?\d+\.\d+$`)

// LacksHeader reports whether the names of the columns look like a row of values.
func (f *importForm) LacksHeader() bool { return slices.ContainsFunc(f.Columns, fraction.MatchString) }

// formName is the name of a column in the form. Browsers rewrite line breaks in the names of fields.
func formName(column string) string {
	return strings.Join(strings.Fields(table.CleanName(column)), " ")
}

// take proposes the uses of columns, except for a column to which the visitor has given one.
func (f *importForm) take(p advice.Proposal) {
	roles, picked := columnRoles(p), map[string]bool{}
	for role := range roles {
		picked[f.chosen.Get(role)] = true
	}

	for role, column := range roles {
		if picked[column] {
			column = ""
		}
		f.propose(role, column)
	}
	for _, column := range p.Skipped {
		f.propose("type:"+column, skipColumn)
	}
}

// hasOwnMapping reports whether the visitor has chosen how some column is read. Naming the sources is no such choice.
func (f *importForm) hasOwnMapping() bool {
	roles := columnRoles(advice.Proposal{})
	for name := range f.chosen {
		_, isRole := roles[name]
		isOfColumn := strings.Contains(name, ":")
		if isRole && name != "source_column" || isOfColumn || name == "recipe" {
			return true
		}
	}
	return false
}

// forAllRows is the value of a control such as timestamp. It is empty while a column takes that control's place.
func (f *importForm) forAllRows(name string) string {
	if f.Get(name+"_column") != "" {
		return ""
	}
	return f.Get(name)
}

func parseConfidence(typed string) (float64, error) {
	confidence, err := strconv.ParseFloat(strings.Replace(cmp.Or(typed, "1"), ",", ".", 1), 64)
	if err != nil {
		return 0, errors.New("the confidence must be a number from 0 to 1")
	}
	return confidence, nil
}

// mapping adds the computed columns to the form's, and reads what the visitor has chosen.
func (f *importForm) mapping() (mapping.Mapping, error) {
	file, err := f.fileOptions()
	if err != nil {
		return mapping.Mapping{}, err
	}
	recipe, err := f.recipe()
	if err != nil {
		return mapping.Mapping{}, err
	}
	for _, name := range slices.Sorted(maps.Keys(recipe.Fields)) {
		if !slices.Contains(f.Columns, name) {
			f.Columns = append(f.Columns, name)
		}
	}
	confidence, err := parseConfidence(f.forAllRows("confidence"))
	if err != nil {
		return mapping.Mapping{}, err
	}
	m := mapping.Mapping{
		SubjectColumn: f.Get("subject_column"), PredicateColumn: f.Get("predicate_column"),
		SourceColumn: f.Get("source_column"), Source: cmp.Or(table.CleanName(f.forAllRows("source")), "(not named yet)"),
		SourceClassColumn: f.Get("source_class_column"), SourceClass: cmp.Or(f.forAllRows("source_class"), "Anecdotal"), DefaultClass: f.forAllRows("source_class") == "",
		ConfidenceColumn: f.Get("confidence_column"), Confidence: confidence, DefaultConfidence: f.forAllRows("confidence") == "",
		TimestampColumn: f.Get("timestamp_column"), Timestamp: f.forAllRows("timestamp"),
		ValidFromColumn: f.Get("valid_from_column"), ValidUntilColumn: f.Get("valid_until_column"),
		ValidFrom: f.forAllRows("valid_from"), ValidUntil: f.forAllRows("valid_until"),
		DateFormat: table.DateFormat(f.Get("date_format")), Timezone: f.Get("timezone"), RowsAsList: f.Get("rows_as_list") != "",
		Columns: map[string]mapping.ColumnOptions{}, File: file,
		Fields: map[string]mapping.Field{}, Skip: recipe.Skip, NullPattern: recipe.NullPattern, MaxFieldBytes: maxFieldBytes,
	}
	m.Guessed = true // the controls begin as a guess, and need not be touched
	recipe.applyTo(&m)
	maps.Copy(m.Fields, recipe.Fields)
	m.JoinSubject(f.subjectParts())
	for _, column := range f.ValueColumns() {
		if kind := cmp.Or(f.Get("type:"+column), "auto"); kind != skipColumn {
			m.ValueColumns = append(m.ValueColumns, column)
			m.Columns[column] = mapping.ColumnOptions{
				ObjectType: kind, DecimalMark: f.Get("decimal:" + column), Missing: f.list("missing:" + column),
				Split: recipe.Columns[column].Split, Scale: recipe.Columns[column].Scale, Ordered: recipe.Columns[column].Ordered,
				DateFormat: recipe.Columns[column].DateFormat, ShortYears: recipe.Columns[column].ShortYears,
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(recipe.Columns)) {
		if !slices.Contains(f.ValueColumns(), name) {
			return m, fmt.Errorf("the computed columns have options for %s, which is not among the values below", table.Name(name))
		}
	}
	switch {
	case m.SubjectColumn == "":
		return m, errors.New("no column seems to name what the rows are about: choose the subject column")
	case len(m.ValueColumns) == 0:
		return m, errors.New("no column is left for values: check the separator and the types of the columns")
	case m.PredicateColumn != "" && len(m.ValueColumns) > 1:
		return m, errors.New("with a predicate column, one column holds the values: set the type of the others to skip")
	case m.PredicateColumn != "":
		m.ObjectColumn, m.ValueColumns = m.ValueColumns[0], nil
	}
	return f.withAnswers(m)
}
