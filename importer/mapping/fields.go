package mapping

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/table"
)

// Field is a column that the mapping computes: it takes a value by From or Join, and then
// applies Normalize and Lookup. A name in it means another field, or else a column of the file.
type Field struct {
	// From are alternatives. The first that has a value counts.
	From OneOrMore `yaml:"from,omitempty"`
	// Join are parts, put together with With between them. If one has no value, the field has none.
	Join []string `yaml:"join,omitempty"`
	With *string  `yaml:"with,omitempty"`
	// Normalize is as in Mapping.
	Normalize OneOrMore `yaml:"normalize,omitempty"`
	// Lookup replaces whole values. LoadMapping adds the entries of LookupFile that it lacks.
	Lookup     map[string]string `yaml:"lookup,omitempty"`
	LookupFile *LookupFile       `yaml:"lookup_file,omitempty"`
	// Otherwise replaces the values that Lookup lacks; nil to keep them.
	Otherwise *string `yaml:"otherwise,omitempty"`
}

// MarshalJSON writes no With like an empty one, so that older state files stay valid.
func (f Field) MarshalJSON() ([]byte, error) {
	type plain Field
	f.With = cmp.Or(f.With, new(""))
	return json.Marshal(plain(f))
}

// OneOrMore is a list that YAML may write as a single text.
type OneOrMore []string

// UnmarshalYAML reads either form.
func (l *OneOrMore) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		*l = OneOrMore{n.Value}
		return nil
	}
	return n.Decode((*[]string)(l))
}

// Condition holds for the rows whose column contains a match of If, or none of Unless.
type Condition struct {
	Column string `yaml:"column"`
	If     string `yaml:"if,omitempty"`
	Unless string `yaml:"unless,omitempty"`
}

// conditions are those of Skip, and then those of Keep.
func (m *Mapping) conditions() []Condition { return slices.Concat(m.Skip, m.Keep) }

// AddConditions returns some conditions with those of more that they lack.
func AddConditions(conditions []Condition, more ...Condition) []Condition {
	conditions = slices.Clone(conditions)
	for _, c := range more {
		if !slices.Contains(conditions, c) {
			conditions = append(conditions, c)
		}
	}
	return conditions
}

// recipe is the fields and conditions of a mapping, checked and compiled.
type recipe struct {
	fields   []compiledField  // each after those that it uses
	patterns []*regexp.Regexp // of Mapping.conditions
}

type compiledField struct {
	Field
	name  string
	rules []rule
	// maxBytes bounds its cells.
	maxBytes int
	// isValue says that the field gives values of claims, and marks are those that its column drops.
	isValue bool
	marks   []string
}

func (f *Field) inputs() []string { return slices.Concat([]string(f.From), f.Join) }

func compileRecipe(m *Mapping) (r recipe, _ error) {
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		if err := r.add(m, name, nil); err != nil {
			return r, err
		}
	}
	for i, c := range m.conditions() {
		pattern, err := regexp.Compile(c.If + c.Unless)
		if c.Column == "" || (c.If == "") == (c.Unless == "") {
			err = errors.New(`give "column", and a pattern as either "if" or "unless"`)
		}
		if err != nil && i >= len(m.Skip) {
			return r, fmt.Errorf("condition %d of keep: %w", i+1-len(m.Skip), err)
		}
		if err != nil {
			return r, fmt.Errorf("condition %d of skip: %w", i+1, err)
		}
		r.patterns = append(r.patterns, pattern)
	}
	return r, nil
}

// add compiles a field after the fields that it uses. users are those that wait for it.
func (r *recipe) add(m *Mapping, name string, users []string) error {
	f := compiledField{Field: m.Fields[name], name: name, maxBytes: cmp.Or(m.MaxFieldBytes, table.MaxRowBytes)}
	switch {
	case r.position(name) >= 0:
		return nil
	case slices.Contains(users, name):
		return fmt.Errorf("the fields %s are made from each other: give one a name that no column has", table.List(users))
	case (len(f.From) == 0) == (len(f.Join) == 0):
		return fmt.Errorf(`field %s: give either "from" or "join"`, table.Name(name))
	case len(f.Join) > 0 && f.With == nil, len(f.Join) == 0 && f.With != nil && *f.With != "":
		return fmt.Errorf(`field %s: "join" and "with" go together, as in {join: [a, b], with: /}, or with: "" for nothing between the parts`, table.Name(name))
	case f.Otherwise != nil && f.Lookup == nil:
		return fmt.Errorf(`field %s: "otherwise" needs "lookup" or "lookup_file"`, table.Name(name))
	}
	f.isValue = name == m.ObjectColumn || slices.Contains(m.ValueColumns, name)
	if f.isValue {
		f.marks = newValueColumns(m).named(name).Missing
	}
	for _, text := range f.Normalize {
		rule, err := parseRule(text)
		if err != nil {
			return fmt.Errorf("field %s: %w", table.Name(name), err)
		}
		f.rules = append(f.rules, rule)
	}
	for _, input := range f.inputs() {
		if m.isField(input, name) {
			if err := r.add(m, input, append(users, name)); err != nil {
				return err
			}
		}
	}
	r.fields = append(r.fields, f)
	return nil
}

func (r *recipe) position(name string) int {
	return slices.IndexFunc(r.fields, func(f compiledField) bool { return f.name == name })
}

// isField reports whether a name means a field. Within a field, its own name means the file's column.
func (m *Mapping) isField(name, within string) bool {
	_, defined := m.Fields[name]
	return defined && name != within
}

func isFilled(c table.Cell, missing []string) bool {
	if c.List {
		return len(c.Items("")) > 0
	}
	text := c.Trimmed()
	return c.Problem != "" || text != "" && text != table.SQLNull && !slices.Contains(missing, text)
}

// passOver removes the leading alternatives that the field's column would drop, if a later one has a value.
// doubt is a mark such as NA that stays in front of a value: only the whole column tells what it means.
func (f *compiledField) passOver(inputs []table.Cell, missing []string, null *regexp.Regexp) (_ []table.Cell, doubt string) {
	if len(f.From) < 2 || !f.isValue {
		return inputs, ""
	}
	counts := func(c table.Cell) bool {
		return isFilled(c, missing) && (c.List || isFilled(c, f.marks) && (c.Problem != "" || null == nil || !null.MatchString(c.Trimmed())))
	}
	inputs = inputs[max(slices.IndexFunc(inputs, counts), 0):]
	if text := inputs[0].Trimmed(); f.marks == nil && table.LooksMissing(text) && slices.ContainsFunc(inputs[1:], counts) {
		doubt = text
	}
	return inputs, doubt
}

// compute makes the field's cell from those of its inputs. unlisted says that Lookup lacked a value.
func (f *compiledField) compute(inputs []table.Cell, missing []string) (cell table.Cell, unlisted bool) {
	hasValue := func(c table.Cell) bool { return isFilled(c, missing) }
	cell = table.Cell{Kind: table.Untyped}
	if len(f.Join) > 0 && !slices.ContainsFunc(inputs, func(c table.Cell) bool { return !hasValue(c) }) {
		cell = f.joined(inputs)
	} else if first := slices.IndexFunc(inputs, hasValue); len(f.From) > 0 && first >= 0 {
		cell = inputs[first]
	} else if len(f.From) == 1 && inputs[0].Kind != table.Absent { // a renamed column keeps its marks
		cell = inputs[0]
	}
	if len(f.rules) == 0 && f.Lookup == nil {
		return cell, false
	}
	items, bytesLeft := cell.Items(""), f.maxBytes
	for i, item := range items {
		if item.IsError() {
			items[i] = f.replaceError(item)
		}
		if item.Problem != "" || !hasValue(item) {
			continue
		}
		text := table.CleanName(item.Text)
		for _, r := range f.rules {
			if strings.Count(r.template, "$")*len(text) > 2*f.maxBytes { // which could not even be made
				return f.tooLong("use a shorter template"), false
			}
			text = r.apply(text)
		}
		if replacement, listed := f.Lookup[text]; listed {
			text = replacement
		} else {
			unlisted = f.Lookup != nil
			if f.Otherwise != nil {
				text = *f.Otherwise
			}
		}
		bytesLeft -= len(text)
		if bytesLeft < 0 {
			return f.tooLong("use shorter replacements"), false
		}
		if text != item.Trimmed() {
			items[i] = table.Cell{Text: text, Kind: table.Untyped}
		}
	}
	if cell.List {
		return table.ListOf(items), unlisted
	}
	return items[0], unlisted
}

// replaceError returns what the field's rules or its lookup put in place of a spreadsheet's error. Otherwise does not apply.
func (f *compiledField) replaceError(cell table.Cell) table.Cell {
	cell = replaceError(cell, f.rules)
	if replacement, listed := f.Lookup[cell.Text]; listed {
		return table.Cell{Text: replacement, Kind: table.Untyped}
	}
	return cell
}

func (f *compiledField) tooLong(remedy string) table.Cell {
	return table.Cell{Kind: table.StringCell, Problem: fmt.Sprintf("it would be longer than %d MiB: %s", f.maxBytes>>20, remedy)}
}

func (f *compiledField) joined(parts []table.Cell) table.Cell {
	texts, size := make([]string, len(parts)), -len(*f.With)
	for i, part := range parts {
		texts[i] = table.CleanName(part.Text)
		if part.Problem != "" {
			return table.Cell{Kind: table.StringCell, Problem: "its part " + table.Name(f.Join[i]) + ": " + part.Problem}
		}
		size += len(*f.With) + len(texts[i])
		if size > f.maxBytes {
			return f.tooLong("join fewer parts")
		}
	}
	return table.Cell{Text: strings.Join(texts, *f.With), Kind: table.StringCell}
}

// JoinSubject adds further columns to the subject, through a computed one. Empty names are passed over.
func (m *Mapping) JoinSubject(more []string) {
	parts := slices.DeleteFunc(append([]string{m.SubjectColumn}, more...), func(name string) bool { return name == "" })
	if m.SubjectColumn == "" || len(parts) == 1 {
		return
	}

	joined := strings.Join(parts, " and ")
	fields := map[string]Field{joined: {Join: parts, With: new(" + ")}}
	maps.Copy(fields, m.Fields)
	m.SubjectColumn, m.Fields = joined, fields
}
