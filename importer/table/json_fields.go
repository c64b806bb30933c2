package table

import (
	"context"
	"slices"
	"strings"
)

// An object stays one column if it lies deeper than maxFieldDepth, or if the records have more than maxObjectKeys
// different keys in it, which are then data and not names of fields. maxInnerFields bounds the fields of all objects.
const (
	maxFieldDepth  = 8
	maxObjectKeys  = 100
	maxInnerFields = 1000
)

// field is what the records of a file have at one path.
type field struct {
	path  string
	inner []*field
	byKey map[string]*field
	// hasRest says that some record has content here that none of the inner fields has.
	hasRest bool
	// isMap says that it has too many keys to be split.
	isMap bool
}

func escapeStep(key string) string { return strings.ReplaceAll(key, ".", `\.`) }

// isStep reports whether a path can name a key, also after the path has been cleaned as a column's name.
func isStep(key string) bool {
	isSpecial := slices.Contains([]string{"", everyStep, keyStep, valueStep, parentStep}, key) || strings.HasSuffix(key, `\`)
	return !isSpecial && key == strings.Join(strings.Fields(CleanName(key)), " ")
}

// add notes one JSON value. room is the number of fields that may still be made.
func (f *field) add(value string, depth int, room *int) {
	if value == "null" || f.isMap {
		return
	}
	if !strings.HasPrefix(value, "{") || depth == maxFieldDepth {
		f.hasRest = true
		return
	}
	members, err := parseObject(value)
	if err != nil {
		f.hasRest = true
		return
	}

	for _, m := range members {
		switch {
		case f.byKey[m.name] != nil:
		case len(f.inner) == maxObjectKeys:
			*room += f.size()
			*f = field{path: f.path, isMap: true}
			return
		case *room == 0 || !isStep(m.name):
			f.hasRest = true
			continue
		default:
			*room--
			f.byKey[m.name] = &field{path: f.path + "." + escapeStep(m.name), byKey: map[string]*field{}}
			f.inner = append(f.inner, f.byKey[m.name])
		}
		f.byKey[m.name].add(string(m.value), depth+1, room)
	}
}

// size counts the fields within a field.
func (f *field) size() int {
	n := len(f.inner)
	for _, inner := range f.inner {
		n += inner.size()
	}
	return n
}

// isSplit reports whether the inner fields have all the content.
func (f *field) isSplit() bool { return len(f.inner) > 0 && !f.hasRest }

// columns returns the paths within a field that have content of their own.
func (f *field) columns() (paths []string) {
	for _, inner := range f.inner {
		if !inner.isSplit() {
			paths = append(paths, inner.path)
		}
		paths = append(paths, inner.columns()...)
	}
	return paths
}

// WithInnerFields returns a table of JSON or YAML that also has a column outer.inner for each field of its inner
// objects, as a table of Parquet has by itself. Any other table is returned as it is.
func (t *Table) WithInnerFields(ctx context.Context) (*Table, error) {
	if !t.HasRecords() {
		return t, nil
	}

	fields := make([]field, len(t.Columns))
	for i, name := range t.Columns {
		fields[i] = field{path: escapeStep(name), byKey: map[string]*field{}}
	}
	room := maxInnerFields
	err := t.Each(ctx, func(row Row) error {
		for i := range fields {
			if cell := row.Cell(i); cell.Problem == holdsObject && isStep(t.Columns[i]) {
				fields[i].add(cell.Text, 0, &room)
			} else if cell.filled() {
				fields[i].hasRest = true
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	options := t.options
	options.Optional = nil
	split := map[string]bool{}
	for i := range fields {
		options.Optional = append(options.Optional, fields[i].columns()...)
		split[t.Columns[i]] = fields[i].isSplit()
	}
	if len(options.Optional) == 0 {
		return t, nil
	}

	wider, err := Open(ctx, t.file, options, options.Optional)
	if err != nil {
		return nil, err
	}
	wider.split = split
	return wider, nil
}

// IsSplit reports whether WithInnerFields has put all that a column holds into other columns.
func (t *Table) IsSplit(column int) bool { return t.split[t.Columns[column]] }

// UnlistedKey returns the first key that is not among the Columns because the records have too many, or "".
func (t *Table) UnlistedKey() string { return t.unlistedKey }
