package imports

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/mapping"
)

// flagsFor turns a mapping into the flags of stemectl import, which it marks as given. complete says that
// they give the same mapping again. They cannot if it computes columns, for example.
func flagsFor(ctx context.Context, m mapping.Mapping, edition bool) (flags *pflag.FlagSet, complete bool, err error) {
	f := new(importFlags)
	flags = pflag.NewFlagSet("import", pflag.ContinueOnError)
	f.declare(flags)
	f.isEdition = edition
	f.mapping, f.subjectPrefix = m.CutSubjectPrefix()
	f.mapping.Fields, f.mapping.Skip, f.mapping.Keep, f.mapping.Columns = nil, nil, nil, nil
	f.mapping.DecimalMark, f.mapping.Missing, f.mapping.Split, f.mapping.ShortYears = "", nil, "", ""
	for _, c := range m.Skip {
		f.skip = append(f.skip, c.Column+"="+cmp.Or(c.If, c.Unless))
	}
	for _, c := range m.Keep {
		f.keep = append(f.keep, c.Column+"="+cmp.Or(c.If, c.Unless))
	}
	if parts := m.Fields[f.mapping.SubjectColumn].Join; len(parts) > 1 {
		f.mapping.SubjectColumn, f.subjectParts = parts[0], parts[1:]
	}
	f.addColumnFlags("", mapping.ColumnOptions{ObjectType: m.ObjectType, DecimalMark: m.DecimalMark, Missing: m.Missing, Split: m.Split, ShortYears: m.ShortYears})
	for _, name := range slices.Sorted(maps.Keys(m.Columns)) {
		f.addColumnFlags(name, m.Columns[name])
	}
	flags.VisitAll(func(flag *pflag.Flag) { flag.Changed = flag.Value.String() != flag.DefValue })
	flags.Lookup("class").Changed = !m.DefaultClass

	again, err := f.resolveMapping(ctx, flags)
	if err != nil {
		return nil, false, err
	}
	if m.ObjectType == "" && !edition { // both mean text
		again.ObjectType = ""
	}
	again.DefaultConfidence = m.DefaultConfidence // a confidence of 1 that is not given is carried over
	want, err := mappingFile(m)
	if err != nil {
		return nil, false, err
	}
	got, err := mappingFile(again)
	return flags, got == want, err
}

// addColumnFlags adds the flags for the options of a column, or of all if the name is empty.
func (f *importFlags) addColumnFlags(column string, o mapping.ColumnOptions) {
	prefix := column + "="
	if column == "" {
		prefix = ""
	}
	for list, value := range map[*[]string]string{&f.objectTypes: o.ObjectType, &f.decimalMarks: o.DecimalMark, &f.splits: o.Split, &f.shortYears: string(o.ShortYears)} {
		if value != "" {
			*list = append(*list, prefix+value)
		}
	}
	for _, mark := range o.Missing {
		f.missing = append(f.missing, prefix+mark)
	}
	if o.Ordered != nil && *o.Ordered {
		f.ordered = append(f.ordered, column)
	} else if o.Ordered != nil {
		f.unordered = append(f.unordered, column)
	}
}

// mappingFile writes a mapping as YAML. It leaves out a class and a confidence that nobody chose, so that a
// source keeps its own.
func mappingFile(m mapping.Mapping) (string, error) {
	if m.DefaultClass {
		m.SourceClass = ""
	}
	text, err := yaml.Marshal(m)
	if err != nil {
		return "", fmt.Errorf("write the mapping: %w", err)
	}
	if m.DefaultConfidence {
		return strings.Replace(string(text), "\nconfidence: 1\n", "\n", 1), nil
	}
	return string(text), nil
}
