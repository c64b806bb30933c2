package console

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// importForm is the fields of the import page. They are named like the keys of a
// mapping file; those of one column are type:NAME, decimal:NAME and missing:NAME.
type importForm struct {
	url.Values
	Columns []string
}

// columnRoles are the fields that pick a column, with the names that suggest one.
var columnRoles = map[string][]string{
	"subject_column":      {"subject"},
	"predicate_column":    {"predicate"},
	"source_column":       {"source", "src"},
	"source_class_column": {"source_class"},
	"confidence_column":   {"confidence"},
	"timestamp_column":    {"timestamp", "date"},
	"valid_from_column":   {"valid_from"},
	"valid_until_column":  {"valid_until"},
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
	return importField{Name: name, Label: label, Value: f.Get(name), Blank: blank, Options: options}
}

// ID lets the script give the focus back after it has replaced the form.
func (f importField) ID() string { return fmt.Sprintf("field-%x", f.Name) }

// HasSource reports whether the claims have a source. A file's name is not proposed
// as one, because a renamed copy would then count as a second voice.
func (f *importForm) HasSource() bool {
	return f.Get("source_column") != "" || table.CleanName(f.Get("source")) != ""
}

// ValueColumns are the columns that no other field has picked.
func (f *importForm) ValueColumns() []string {
	columns := slices.Clone(f.Columns)
	for role := range columnRoles {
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
	return table.Options{
		Sheet: f.Get("sheet"), Encoding: f.Get("encoding"), Separator: f.Get("separator"), Quotes: f.Get("quotes"),
		Unescape: f.Get("unescape") != "", HeaderRow: header, LastRow: last, ColumnNames: f.list("column_names"),
	}, nil
}

// adopt takes the names in a table's header, and fills in what the visitor has not chosen.
func (f *importForm) adopt(header []string, now time.Time) error {
	for _, name := range header {
		// Browsers rewrite line breaks and quote marks in the names of fields.
		if name = strings.Join(strings.Fields(table.CleanName(name)), " "); name != "" && !slices.Contains(f.Columns, name) {
			f.Columns = append(f.Columns, name)
			f.restoreQuotes(name)
		}
		if len(f.Columns) > maxImportColumns || len(name) > assertion.MaxNameBytes {
			f.Columns = nil
			return fmt.Errorf("the header has more than %d names, or one of more than %d bytes: "+
				"check the separator and the header row, or use stemectl import", maxImportColumns, assertion.MaxNameBytes)
		}
	}
	if len(f.Columns) == 0 {
		return errors.New("the table is empty")
	}
	if digest := fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", f.Columns))); f.Get("header") != digest {
		f.Set("header", digest)
		f.propose()
	}
	if seconds, err := strconv.ParseInt(f.Get("modified"), 10, 64); err == nil {
		now = time.Unix(seconds, 0)
	}
	for name, value := range map[string]string{
		"timestamp": now.UTC().Format(time.RFC3339), "source_class": "Anecdotal", "confidence": "0.8",
	} {
		f.Set(name, cmp.Or(f.Get(name), value))
	}
	return nil
}

func (f *importForm) restoreQuotes(column string) {
	for _, prefix := range []string{"type:", "decimal:", "missing:"} {
		if sent, ok := f.Values[prefix+strings.ReplaceAll(column, `"`, "%22")]; ok {
			f.Values[prefix+column] = sent
		}
	}
}

// propose guesses a mapping from the names of the columns.
func (f *importForm) propose() {
	named := func(names ...string) string {
		for _, column := range f.Columns {
			if slices.Contains(names, strings.ToLower(column)) {
				return column
			}
		}
		return ""
	}
	for role, names := range columnRoles {
		f.Set(role, named(names...))
	}
	object := named("value", "object")
	for _, column := range f.ValueColumns() {
		switch {
		case table.IsRejectColumn(column):
			f.Set("type:"+column, skipColumn)
		case f.Get("subject_column") == "":
			f.Set("subject_column", column)
		case f.Get("predicate_column") != "" && object != "" && column != object:
			f.Set("type:"+column, skipColumn)
		}
	}
}

func (f *importForm) mapper(file table.Options) (*importer.Mapper, error) {
	confidence, err := strconv.ParseFloat(strings.Replace(f.Get("confidence"), ",", ".", 1), 64)
	if err != nil {
		return nil, errors.New("the confidence must be a number from 0 to 1")
	}
	m := importer.Mapping{
		SubjectColumn: f.Get("subject_column"), PredicateColumn: f.Get("predicate_column"),
		SourceColumn: f.Get("source_column"), Source: cmp.Or(table.CleanName(f.Get("source")), "(not named yet)"),
		SourceClassColumn: f.Get("source_class_column"), SourceClass: f.Get("source_class"),
		ConfidenceColumn: f.Get("confidence_column"), Confidence: confidence,
		TimestampColumn: f.Get("timestamp_column"), Timestamp: f.Get("timestamp"),
		ValidFromColumn: f.Get("valid_from_column"), ValidUntilColumn: f.Get("valid_until_column"),
		DateFormat: table.DateFormat(f.Get("date_format")), Timezone: f.Get("timezone"), RowsAsList: f.Get("rows_as_list") != "",
		Columns: map[string]importer.ColumnOptions{}, File: file,
	}
	for _, column := range f.ValueColumns() {
		if kind := cmp.Or(f.Get("type:"+column), "auto"); kind != skipColumn {
			m.ValueColumns = append(m.ValueColumns, column)
			m.Columns[column] = importer.ColumnOptions{
				ObjectType: kind, DecimalMark: f.Get("decimal:" + column), Missing: f.list("missing:" + column),
			}
		}
	}
	switch {
	case len(m.ValueColumns) == 0:
		return nil, errors.New("no column is left for values: check the separator and the types of the columns")
	case m.PredicateColumn != "" && len(m.ValueColumns) > 1:
		return nil, errors.New("with a predicate column, one column holds the values: set the type of the others to skip")
	case m.PredicateColumn != "":
		m.ObjectColumn, m.ValueColumns = m.ValueColumns[0], nil
	}
	return importer.NewMapper(m)
}
