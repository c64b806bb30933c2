package console

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// An ambiguous file gets a box for each way on. They are all named "answer", and a box that is ticked stays in the form.
// Its value is a key of a mapping. The importer then no longer asks, so the label and the question follow, after tabs.

// maxAnswers bounds the boxes that one form may have ticked.
const maxAnswers = 50

var keepAbsentSources = table.Way{Effect: "let the sources keep their claims", Key: "keep_absent_sources: true"}

// importAnswer has the keys that a table.Way can have.
type importAnswer struct {
	importChoices `yaml:",inline"`
	Sheet         string                           `yaml:"sheet"`
	HeaderRow     int                              `yaml:"header_row"`
	LastRow       int                              `yaml:"last_row"`
	RowsAsList    bool                             `yaml:"rows_as_list"`
	Skip          []mapping.Condition              `yaml:"skip"`
	Columns       map[string]mapping.ColumnOptions `yaml:"columns"`
	// Names has the predicates of columns that are stored under another spelling than their own.
	Names map[string]string `yaml:"names"`
}

// importChoices are the keys of a mapping that have no control of their own.
type importChoices struct {
	Keep              []mapping.Condition `yaml:"keep,omitempty"`
	KeepLast          bool                `yaml:"keep_last,omitempty"`
	KeepAbsentSources bool                `yaml:"keep_absent_sources,omitempty"`
	ShortYears        table.ShortYears    `yaml:"short_years,omitempty"`
}

func (c *importChoices) applyTo(m *mapping.Mapping) {
	m.Keep = mapping.AddConditions(m.Keep, c.Keep...)
	m.KeepLast = m.KeepLast || c.KeepLast
	m.KeepAbsentSources = m.KeepAbsentSources || c.KeepAbsentSources
	m.ShortYears = cmp.Or(c.ShortYears, m.ShortYears)
}

// withAnswers returns a mapping with the keys of the boxes that are ticked.
func (f *importForm) withAnswers(m mapping.Mapping) (mapping.Mapping, error) {
	ticked, size := f.ticked(), 0
	for _, box := range ticked {
		size += len(box.Key)
	}
	if len(f.Values["answer"]) > maxAnswers || size > maxRecipeBytes {
		return m, errors.New("the file needs too many choices for this page: use stemectl import")
	}

	columns, fields := map[string]mapping.ColumnOptions{}, map[string]mapping.Field{}
	maps.Copy(columns, m.Columns)
	maps.Copy(fields, m.Fields)
	m.Columns, m.Fields = columns, fields

	for _, box := range ticked {
		var answer importAnswer
		decoder := yaml.NewDecoder(strings.NewReader(box.Key))
		decoder.KnownFields(true)
		if err := decoder.Decode(&answer); err != nil {
			return m, fmt.Errorf("the choice %s cannot be made on this page: untick it, or use stemectl import (%w)", table.Quote(box.Key), err)
		}
		answer.applyTo(&m)
	}
	return m, nil
}

func (a *importAnswer) applyTo(m *mapping.Mapping) {
	a.importChoices.applyTo(m)
	if a.Sheet != "" {
		m.File.Sheet, m.File.Remembered.Sheet = a.Sheet, false
	}
	m.File.HeaderRow, m.File.LastRow = cmp.Or(a.HeaderRow, m.File.HeaderRow), cmp.Or(a.LastRow, m.File.LastRow)
	m.RowsAsList = m.RowsAsList || a.RowsAsList
	m.Skip = mapping.AddConditions(m.Skip, a.Skip...)

	for name, chosen := range a.Columns {
		if len(m.ValueColumns) > 0 && !slices.Contains(m.ValueColumns, name) { // the column has been skipped since
			continue
		}

		o := m.Columns[name]
		o.ObjectType, o.DecimalMark = cmp.Or(chosen.ObjectType, o.ObjectType), cmp.Or(chosen.DecimalMark, o.DecimalMark)
		o.Ordered, o.ShortYears = cmp.Or(chosen.Ordered, o.Ordered), cmp.Or(chosen.ShortYears, o.ShortYears)
		m.Columns[name] = o
		m.File.Remembered.DecimalMarks = m.File.Remembered.DecimalMarks && chosen.DecimalMark == ""
	}
	for _, column := range slices.Sorted(maps.Keys(a.Names)) {
		renameColumn(m, column, a.Names[column])
	}
}

// answerBox is the box for a way on.
type answerBox struct {
	table.Way
	// Question is what the importer has asked.
	Question string
	Ticked   bool
}

// ID lets the script recognise the box in the next preview.
func (b answerBox) ID() string { return "answer-" + digest(b.Key) }

// Value is what the browser sends for the box.
func (b answerBox) Value() string { return b.Key + "\t" + b.Effect + "\t" + b.Question }

func (f *importForm) ticked() (boxes []answerBox) {
	for _, value := range first(maxAnswers, f.Values["answer"]) {
		key, rest, _ := strings.Cut(value, "\t")
		effect, question, _ := strings.Cut(rest, "\t")
		boxes = append(boxes, answerBox{table.Way{Key: key, Effect: effect}, question, true})
	}
	return boxes
}

// Answers are the boxes that are ticked, and then those for what is still in doubt.
func (view importView) Answers() []answerBox {
	const questionLength = 200
	boxes, ways := view.Form.ticked(), view.Ways
	if view.Edition != nil && slices.Contains(view.Edition.Needs, compare.Prune) {
		ways = append(slices.Clip(ways), keepAbsentSources)
	}

	for _, way := range ways {
		if !slices.ContainsFunc(boxes, func(b answerBox) bool { return b.Key == way.Key }) {
			boxes = append(boxes, answerBox{Way: way, Question: clip(questionLength, view.Problem)})
		}
	}
	return boxes
}
