package mapping

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/importer/yamlfile"
)

// Mapping says which column becomes what. A part that does not vary is given
// itself instead of a column.
type Mapping struct {
	// SubjectColumn holds the subject.
	SubjectColumn string `yaml:"subject_column,omitempty"`
	// Rename, if set, makes the subject from the text of SubjectColumn. The mapping may then lack that
	// column, and a digest of the row's cells stands in for the text.
	Rename func(id string) string `yaml:"-" json:"-"`
	// ValueColumns become one claim each: the predicate is the column's name,
	// the object its value.
	ValueColumns []string `yaml:"value_columns,omitempty"`
	// PredicateColumn or Predicate with ObjectColumn make one claim a row
	// instead.
	PredicateColumn string `yaml:"predicate_column,omitempty"`
	Predicate       string `yaml:"predicate,omitempty"`
	ObjectColumn    string `yaml:"object_column,omitempty"`
	// SourceColumn or Source names the source, which signs and whose BLAKE3
	// hash is the source_hash.
	SourceColumn string `yaml:"source_column,omitempty"`
	Source       string `yaml:"source,omitempty"`
	// SourceClassColumn or SourceClass.
	SourceClassColumn string `yaml:"source_class_column,omitempty"`
	SourceClass       string `yaml:"source_class,omitempty"`
	// DefaultClass says that nobody chose SourceClass, so that a source which was imported before keeps its own.
	DefaultClass bool `yaml:"-" json:"-"`
	// ConfidenceColumn or Confidence, 0 to 1.
	ConfidenceColumn string  `yaml:"confidence_column,omitempty"`
	Confidence       float64 `yaml:"confidence"`
	// DefaultConfidence says that nobody chose Confidence, so that a source which was imported before keeps its own.
	DefaultConfidence bool `yaml:"-" json:"-"`
	// TimestampColumn or Timestamp: a date, with or without a time of day.
	TimestampColumn string `yaml:"timestamp_column,omitempty"`
	Timestamp       string `yaml:"timestamp,omitempty"`
	// ObjectType is text, number, boolean, reference or auto.
	ObjectType string `yaml:"object_type,omitempty"`
	// DefaultType says that nobody chose ObjectType, so that a description may decide the type.
	DefaultType bool `yaml:"-" json:"-"`
	// NullPattern matches values that say nothing; empty ones never do.
	NullPattern string `yaml:"null_pattern,omitempty"`
	// Normalize rewrites values: PATTERN or PATTERN=TEMPLATE. The first match of
	// the pattern in a value is expanded by the template, which replaces the whole
	// value; without a template the match itself does. A value without a match
	// stays.
	Normalize []string `yaml:"normalize,omitempty"`

	// The JSON form of a mapping identifies an import in its state file. The fields
	// below are left out when unset, so that older state files stay valid.

	// DecimalMark is point or comma; empty to detect it.
	DecimalMark string `yaml:"decimal_mark,omitempty" json:",omitzero"`
	// Missing are whole cells that stand for no value; nil to detect them.
	Missing []string `yaml:"missing,omitempty" json:",omitzero"`
	// Split is the text between the values of a list in one cell, or json for JSON arrays in text.
	Split string `yaml:"split,omitempty" json:",omitzero"`
	// RowsAsList reads the values of rows with the same subject, predicate, source and time as a list.
	RowsAsList bool `yaml:"rows_as_list,omitempty" json:",omitzero"`
	// KeepLast lets the last of such rows replace the others. Without either, a file in which they differ gives no plan.
	KeepLast bool `yaml:"keep_last,omitempty" json:",omitzero"`
	// KeepAbsentSources lets an edition lack sources that its SourceColumn had last time, which then keep their claims.
	KeepAbsentSources bool `yaml:"keep_absent_sources,omitempty" json:",omitzero"`
	// Columns override the type, decimal mark, missing marks and Split by column, or by
	// predicate if there is a predicate column.
	Columns map[string]ColumnOptions `yaml:"columns,omitempty" json:",omitempty"`
	// DateFormat says how to read timestamps, periods and the values of predicates that are described as dates;
	// empty to detect it. Timezone is that of timestamps and periods; empty for UTC.
	DateFormat table.DateFormat `yaml:"date_format,omitempty" json:",omitzero"`
	Timezone   string           `yaml:"timezone,omitempty" json:",omitzero"`
	// ShortYears places the years of two digits in values and periods.
	ShortYears table.ShortYears `yaml:"short_years,omitempty" json:",omitzero"`
	// ValidFromColumn or ValidFrom, and ValidUntilColumn or ValidUntil, bound the time for which the
	// claims hold, without its end. Unlike timestamps, they may lie before 1970 or in the future.
	ValidFromColumn  string `yaml:"valid_from_column,omitempty" json:",omitzero"`
	ValidFrom        string `yaml:"valid_from,omitempty" json:",omitzero"`
	ValidUntilColumn string `yaml:"valid_until_column,omitempty" json:",omitzero"`
	ValidUntil       string `yaml:"valid_until,omitempty" json:",omitzero"`
	// Fields are computed columns, by name. Skip leaves out the rows that meet any of its conditions.
	Fields map[string]Field `yaml:"fields,omitempty" json:",omitempty"`
	Skip   []Condition      `yaml:"skip,omitempty" json:",omitempty"`
	// Keep names rows that are data although they look like totals or notes.
	Keep []Condition `yaml:"keep,omitempty" json:",omitempty"`
	// Guessed says that a program has made the mapping from the file alone, so that nobody has looked at the columns.
	Guessed bool `yaml:"guessed,omitempty" json:"-"`
	// AllRows says that every row is meant as it stands, so that none is asked about. It is for tables that state no facts.
	AllRows bool `yaml:"-" json:"-"`
	// MaxFieldBytes bounds a computed cell; 0 is table.MaxRowBytes.
	MaxFieldBytes int `yaml:"-" json:"-"`
	// LookupPaths are the files that ReadLookupFiles has read.
	LookupPaths []string `yaml:"-" json:"-"`
	// File says how to read the file.
	File table.Options `yaml:",inline" json:"-"`
}

// ColumnOptions are the fields of a Mapping that can differ between columns.
type ColumnOptions struct {
	ObjectType  string   `yaml:"object_type,omitempty"`
	DecimalMark string   `yaml:"decimal_mark,omitempty"`
	Missing     []string `yaml:"missing,omitempty"`
	Split       string   `yaml:"split,omitempty" json:",omitzero"`
	// DateFormat is for a column whose predicate is described as a date.
	DateFormat table.DateFormat `yaml:"date_format,omitempty" json:",omitzero"`
	// ShortYears is for such a column too.
	ShortYears table.ShortYears `yaml:"short_years,omitempty" json:",omitzero"`
	// Scale multiplies the values, which must then be numbers.
	Scale string `yaml:"scale,omitempty" json:",omitzero"`
	// Ordered reads a list as one text, which keeps its order and its repeats. Otherwise it is a set
	// of values. A list of numbers may need the choice (sets.go).
	Ordered *bool `yaml:"ordered,omitempty" json:",omitzero"`
}

func (o ColumnOptions) isOrdered() bool { return o.Ordered != nil && *o.Ordered }

const referenceType = "reference"

var (
	objectTypes = map[string]table.Type{
		"": table.Text, "text": table.Text, referenceType: table.Text,
		"number": table.Number, "boolean": table.Boolean, "auto": table.Auto,
	}
	decimalMarks = map[string]string{"": "", "point": ".", ".": ".", "comma": ",", ",": ","}
)

// LoadMapping reads a mapping from a YAML file. Unknown keys are errors.
func LoadMapping(ctx context.Context, path string) (Mapping, error) {
	var m Mapping
	text, err := yamlfile.Read(path)
	if err != nil {
		return m, fmt.Errorf("read the mapping: %w", err)
	}
	if m, err = DecodeMapping(func(into any) error { return text.Decode(into, nil) }); err == nil {
		err = m.ReadLookupFiles(ctx, filepath.Dir(path))
	}
	if err != nil {
		return m, fmt.Errorf("%s: %w", path, err)
	}
	return m, nil
}

// DecodeMapping reads a mapping with a YAML decoder, and fills in the default confidence.
func DecodeMapping(decode func(any) error) (Mapping, error) {
	const unset = -math.MaxFloat64
	m := Mapping{Confidence: unset}
	err := decode(&m)
	if m.Confidence == unset {
		m.Confidence, m.DefaultConfidence = 1, true
	}
	return m, err
}

func (m *Mapping) validate() error {
	switch {
	case m.SubjectColumn == "" && m.Rename == nil:
		return errors.New("the mapping names no subject column: add --subject-column")
	case len(m.ValueColumns) == 0 && m.ObjectColumn == "":
		return errors.New("the mapping names neither value columns nor an object column: add --value-columns or --object-column")
	case len(m.ValueColumns) > 0 && m.ObjectColumn != "":
		return errors.New("the mapping names both value columns and an object column")
	case m.ObjectColumn != "" && m.PredicateColumn == "" && m.Predicate == "":
		return errors.New("an object column needs a predicate column, or a predicate for all")
	case m.SourceColumn == "" && table.CleanName(m.Source) == "":
		return errors.New("the mapping names neither a source column nor a source for all: add --source-column or --source")
	case m.TimestampColumn == "" && m.Timestamp == "":
		return errors.New("the mapping names neither a timestamp column nor a timestamp for all: without one the claims would differ at each import")
	case m.RowsAsList && m.KeepLast:
		return errors.New("--rows-as-list keeps all rows of a subject, and --keep-last only one: choose one of them")
	case m.ConfidenceColumn == "" && !(m.Confidence >= 0 && m.Confidence <= 1):
		return fmt.Errorf("--confidence %v is not between 0 and 1", m.Confidence)
	}
	for _, o := range append(slices.Collect(maps.Values(m.Columns)), m.columnDefaults()) {
		if _, ok := objectTypes[o.ObjectType]; !ok {
			return fmt.Errorf("object type %q: text, number, boolean, reference or auto", o.ObjectType)
		}
		if o.Scale != "" && (parseScale(o.Scale) == nil || !slices.Contains([]string{"", "number", "auto"}, o.ObjectType)) {
			return fmt.Errorf("scale %q: give a factor such as 1000, 1e-6 or 1/60, for a column of numbers", o.Scale)
		}
		if o.isOrdered() && (o.Scale != "" || !slices.Contains([]string{"", "text", "auto"}, o.ObjectType)) {
			return errors.New("an ordered list is stored as one text, so it takes no scale and no other type: name its parts instead, as in position.0")
		}
		if o.DateFormat != "" && !slices.Contains(table.DateFormats(), o.DateFormat) {
			return fmt.Errorf("--date-format %q: use one of %v", o.DateFormat, table.DateFormats())
		}
		if !slices.Contains([]table.ShortYears{"", table.PastYears, table.FutureYears}, o.ShortYears) {
			return fmt.Errorf("--short-years %q: use past or future", o.ShortYears)
		}
		if _, ok := decimalMarks[o.DecimalMark]; !ok {
			return fmt.Errorf("decimal mark %q: point or comma", o.DecimalMark)
		}
	}
	if unknown := m.unknownOptions(m.ValueColumns); len(unknown) > 0 && m.PredicateColumn == "" {
		return fmt.Errorf("there are options for %s, but the value columns are %s", table.List(unknown), table.List(m.objectColumns()))
	}
	return m.File.Validate()
}

func (m *Mapping) columnDefaults() ColumnOptions {
	return ColumnOptions{ObjectType: m.ObjectType, DecimalMark: m.DecimalMark, Missing: m.Missing, Split: m.Split, DateFormat: m.DateFormat, ShortYears: m.ShortYears}
}

// replaceMark gives the other decimal mark to all columns that have one mark.
func (m *Mapping) replaceMark(mark string) {
	replaced := func(given string) string {
		if decimalMarks[given] != mark {
			return given
		}
		return map[string]string{".": "comma", ",": "point"}[mark]
	}

	m.DecimalMark, m.Columns = replaced(m.DecimalMark), maps.Clone(m.Columns)
	for name, o := range m.Columns {
		o.DecimalMark = replaced(o.DecimalMark)
		m.Columns[name] = o
	}
}

// objectColumns are the columns whose cells become the objects of claims.
func (m *Mapping) objectColumns() []string {
	if m.ObjectColumn != "" {
		return []string{m.ObjectColumn}
	}
	return m.ValueColumns
}

// usedColumns are all columns that the mapping names.
func (m *Mapping) usedColumns() []string {
	all := slices.Concat(m.objectColumns(), []string{
		m.SubjectColumn, m.PredicateColumn, m.SourceColumn, m.SourceClassColumn, m.ConfidenceColumn, m.TimestampColumn,
		m.ValidFromColumn, m.ValidUntilColumn,
	})
	return slices.DeleteFunc(all, func(name string) bool { return name == "" })
}
