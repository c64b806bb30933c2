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

// An ambiguous file gets a box for each way on. They are all named "answer", and each has a key of a mapping as its value.
// A box that is ticked stays in the form.

// maxAnswers bounds the boxes that one form may have ticked.
const maxAnswers = 50

var keepAbsentSources = table.Way{Effect: "let the sources that the file lacks keep their claims", Key: "keep_absent_sources: true"}

// importAnswer has the keys that a table.Way can have.
type importAnswer struct {
	importChoices `yaml:",inline"`
	Sheet         string                           `yaml:"sheet"`
	HeaderRow     int                              `yaml:"header_row"`
	LastRow       int                              `yaml:"last_row"`
	RowsAsList    bool                             `yaml:"rows_as_list"`
	Skip          []mapping.Condition              `yaml:"skip"`
	Columns       map[string]mapping.ColumnOptions `yaml:"columns"`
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
	keys := f.Values["answer"]
	if len(keys) > maxAnswers || len(strings.Join(keys, "")) > maxRecipeBytes {
		return m, errors.New("the file needs too many choices for this page: use stemectl import")
	}

	columns := map[string]mapping.ColumnOptions{}
	maps.Copy(columns, m.Columns)
	m.Columns = columns
	for _, key := range keys {
		var answer importAnswer
		if err := yaml.Unmarshal([]byte(key), &answer); err != nil {
			return m, fmt.Errorf("the choice %s cannot be read: %w", table.Quote(key), err)
		}

		answer.applyTo(&m)
		m.File.Sheet = cmp.Or(answer.Sheet, m.File.Sheet)
		m.File.HeaderRow, m.File.LastRow = cmp.Or(answer.HeaderRow, m.File.HeaderRow), cmp.Or(answer.LastRow, m.File.LastRow)
		m.RowsAsList = m.RowsAsList || answer.RowsAsList
		m.Skip = mapping.AddConditions(m.Skip, answer.Skip...)
		for name, chosen := range answer.Columns {
			o := columns[name]
			o.ObjectType, o.DecimalMark = cmp.Or(chosen.ObjectType, o.ObjectType), cmp.Or(chosen.DecimalMark, o.DecimalMark)
			o.Ordered, o.ShortYears = cmp.Or(chosen.Ordered, o.Ordered), cmp.Or(chosen.ShortYears, o.ShortYears)
			columns[name] = o
			m.File.Remembered.DecimalMarks = m.File.Remembered.DecimalMarks && chosen.DecimalMark == ""
		}
	}
	return m, nil
}

// answerBox is the box for a way on.
type answerBox struct {
	table.Way
	Ticked bool
}

// ID lets the script recognise the box in the next preview.
func (b answerBox) ID() string { return fmt.Sprintf("answer-%x", b.Key) }

// Answers are the boxes that are ticked, and then those for what is still in doubt.
func (view importView) Answers() (boxes []answerBox) {
	ticked := first(maxAnswers, view.Form.Values["answer"])
	for _, key := range ticked {
		box := answerBox{table.Way{Key: key}, true}
		box.Effect = view.Form.Get(box.ID()) // the importer no longer asks, so the form has kept the words
		boxes = append(boxes, box)
	}

	ways := view.Ways
	if view.Edition != nil && slices.Contains(view.Edition.Needs, compare.Prune) {
		ways = []table.Way{keepAbsentSources}
	}
	for _, way := range ways {
		if !slices.Contains(ticked, way.Key) {
			boxes = append(boxes, answerBox{Way: way})
		}
	}
	return boxes
}
