package mapping

import (
	"cmp"
	"context"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/measure"
)

// maxValueColumns bounds how many predicates of a long table get a type of their own.
const maxValueColumns = 10_000

// valueColumn is a set of cells that share a type: a column of a wide table, or
// the rows with one predicate in a long table.
type valueColumn struct {
	table.Column
	reference bool
	untyped   bool               // the mapping gives it no type
	scale     *big.Rat           // nil for none
	split     string             // as in Mapping
	ordered   *bool              // as in ColumnOptions
	lists     bool               // the file itself has lists in it
	counts    map[table.Type]int // of the claims, for the report
	// samples are its first claims that are no texts, if it is mixed or retyped.
	samples []Sample
	// versions are some of its numbers that end in .9 or .10.
	versions map[string]bool
	// retyped says that a plain import would read it as texts, but for the type in its schema.
	retyped bool
	// inLastEdition says that the last edition has values in it.
	inLastEdition bool
	// dateFormat is the one that the mapping gives, and ownDateFormat says that it is given for this column alone.
	dateFormat    table.DateFormat
	ownDateFormat bool
	shortYears    table.ShortYears
	// lookedUp says that the description of its predicate has been read. If that calls for it, dates or amounts is set.
	lookedUp bool
	dates    *dateColumn
	amounts  *amountColumn
	// checker is nil unless the description has a type, or says which values are allowed.
	checker *measure.Checker

	percentages percentages
}

func (c *valueColumn) object(v table.Value) assertion.ObjectValue {
	switch {
	case v.Type == table.Number:
		return assertion.Number(v.Number)
	case v.Type == table.Boolean:
		return assertion.Boolean(v.Boolean)
	case c.reference:
		return assertion.Reference(v.Text)
	}
	return assertion.Text(v.Text)
}

// valueColumns creates columns as their names turn up.
type valueColumns struct {
	mapping *Mapping
	byName  map[string]*valueColumn
	inOrder []*valueColumn
	// complete, if set, is called with each new column.
	complete func(c *valueColumn)
}

func newValueColumns(m *Mapping) *valueColumns {
	return &valueColumns{mapping: m, byName: map[string]*valueColumn{}}
}

func (v *valueColumns) named(name string) *valueColumn {
	if c := v.byName[name]; c != nil {
		return c
	}
	m := v.mapping
	if _, own := m.Columns[name]; !own && m.ObjectColumn != "" && name != m.ObjectColumn &&
		(len(v.byName) >= maxValueColumns || len(name) > assertion.MaxNameBytes) {
		return v.named(m.ObjectColumn)
	}
	o := m.OptionsFor(name)
	if o.isOrdered() {
		o.ObjectType = string(table.Text)
	} else if o.Scale != "" {
		o.ObjectType = string(table.Number)
	}
	c := &valueColumn{
		Column: table.Column{
			Name: strings.Clone(name), Type: objectTypes[o.ObjectType], DecimalMark: decimalMarks[o.DecimalMark], Missing: o.Missing,
			Untyped: o.ObjectType == "",
		},
		reference: o.ObjectType == referenceType,
		untyped:   o.ObjectType == "",
		scale:     parseScale(o.Scale),
		split:     o.Split,
		ordered:   o.Ordered,

		dateFormat:    cmp.Or(o.DateFormat, m.DateFormat),
		ownDateFormat: o.DateFormat != "",
		shortYears:    o.ShortYears,
	}
	if !c.reference && !o.isOrdered() && (o.ObjectType != string(table.Text) || o.DecimalMark != "") {
		c.Amounts = measure.NewReader(nil)
	}
	if v.complete != nil {
		v.complete(c)
	}
	v.byName[c.Name], v.inOrder = c, append(v.inOrder, c)
	return c
}

// OptionsFor returns the options that hold for a column or a predicate, including those for all columns.
// Its DateFormat is set only if the column has its own.
func (m *Mapping) OptionsFor(name string) ColumnOptions {
	o := m.columnDefaults()
	o.DateFormat = ""
	if m.DefaultType {
		o.ObjectType = ""
	}
	for _, more := range []ColumnOptions{m.optionsOf(m.ObjectColumn), m.optionsOf(m.Predicate), m.optionsOf(name)} {
		o.ObjectType, o.DecimalMark = cmp.Or(more.ObjectType, o.ObjectType), cmp.Or(more.DecimalMark, o.DecimalMark)
		o.Split, o.Scale = cmp.Or(more.Split, o.Split), cmp.Or(more.Scale, o.Scale)
		o.Ordered, o.DateFormat = cmp.Or(more.Ordered, o.Ordered), cmp.Or(more.DateFormat, o.DateFormat)
		o.ShortYears = cmp.Or(more.ShortYears, o.ShortYears)
		if more.Missing != nil {
			o.Missing = more.Missing
		}
	}
	return o
}

// HasOwnMissing reports whether the mapping lists the marks for a missing value for this very column or predicate,
// or says that no column has any.
func (m *Mapping) HasOwnMissing(name string) bool {
	return m.optionsOf(name).Missing != nil || m.Missing != nil && len(m.Missing) == 0
}

// optionsOf returns what the mapping says about one column or predicate.
func (m *Mapping) optionsOf(name string) ColumnOptions {
	if o, ok := m.Columns[name]; ok || name == "" {
		return o
	}
	for _, key := range slices.Sorted(maps.Keys(m.Columns)) {
		if sameName(key, name) && !slices.Contains(m.ValueColumns, key) || table.CleanName(key) == name {
			return m.Columns[key]
		}
	}
	return ColumnOptions{}
}

func sameName(a, b string) bool { return strings.EqualFold(table.CleanName(a), table.CleanName(b)) }

// unknownOptions returns the keys of Columns that are none of the given names.
func (m *Mapping) unknownOptions(names []string) []string {
	names = slices.Concat(names, []string{m.ObjectColumn, m.Predicate})
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.Columns)), func(key string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return sameName(key, name) })
	})
}

// applyBasis makes a column follow the description of its predicate. Where the file leaves the type
// open, the values of the last edition decide.
func (p *Plan) applyBasis(ctx context.Context, c *valueColumn) error {
	m, predicate := &p.mapper.mapping, p.predicateOf(c)
	c.Earlier = func(row table.Row) table.Lookup {
		name := func(f field, fixed string) string {
			if f.name != "" {
				fixed = row.Cell(f.index).Text
			}
			return strings.Clone(table.CleanName(fixed))
		}
		names := client.Names{Subject: strings.Clone(p.Subject(row)), Predicate: name(p.predicate, predicate), Source: name(p.source, m.Source)}
		return func(ctx context.Context) ([]table.Value, error) {
			values, err := p.Basis.Values(ctx, names)
			c.inLastEdition = c.inLastEdition || len(values) > 0
			for i := 0; c.scale != nil && i < len(values); i++ {
				scale, _ := c.scale.Float64()
				values[i].Number /= scale
			}
			return values, err
		}
	}
	return p.Basis.Describe(ctx, &c.Column, predicate, c.untyped)
}

// readDescriptions has the Basis read the descriptions of the file's predicates in one request. Of a
// table with a predicate column, it takes those of the first rows. Any others are read as they turn up.
func (p *Plan) readDescriptions(ctx context.Context) error {
	if p.predicate.name == "" {
		var names []string
		for _, object := range p.objects {
			names = append(names, object.name)
		}
		return p.Basis.ReadDescriptions(ctx, names)
	}

	const mostNames = 100
	names, err := p.table.FirstNames(ctx, p.predicate.index, mostNames)
	if err != nil {
		return err
	}
	return p.Basis.ReadDescriptions(ctx, names)
}
