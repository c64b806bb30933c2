package mapping

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/lens/literal"
)

// Unsigned is a claim with the cell that it came from and the name of its source.
type Unsigned struct {
	Line   int                  `json:"line"`
	Column string               `json:"column"`
	Source string               `json:"source"`
	Claim  *assertion.Assertion `json:"claim"`

	// Number is its position among all claims of the plan, from 0, and Row that of its row, from 1.
	// Plan.Each sets them.
	Number int `json:"-"`
	Row    int `json:"-"`
	// WholeList says that its cell is a list, however short, and that no earlier row has other values for the same time.
	WholeList bool `json:"-"`

	field   field
	typedBy *valueColumn
	kind    table.Type
	cell    string // as it is written
	quoted  bool   // the file says that it is a text
}

// Value is the claim's object for a preview.
func (u Unsigned) Value() string { return display.Value(u.Claim.Object) }

// AsWritten returns the amount in the claim's cell, if that was respelled only because answers would not guess its decimal mark.
func (u Unsigned) AsWritten() (assertion.ObjectValue, bool) {
	cell := table.Cell{Text: u.cell}
	if u.kind != table.Text || !u.typedBy.SparesGuess(cell.Trimmed()) {
		return assertion.ObjectValue{}, false
	}
	return assertion.Text(unicode15.NFC(cell.Trimmed())), true
}

// MappedRow is a row with what the mapping makes of it.
type MappedRow struct {
	table.Row
	Claims   []Unsigned
	Refusals []Refusal
	// Nulls counts cells without a value, Repeated claims that a later row makes too.
	Nulls, Repeated int
	// Unchanged counts the claims that the filter of EachFiltered has left out.
	Unchanged int
	// EmptyLists has an unset for each cell with an empty list, which counts among the Nulls. An edition's rows have none.
	EmptyLists []Unsigned
}

// claimBuffer holds the claims of one row. A caller that keeps none of them can reuse it for the next row.
type claimBuffer struct {
	claims   []assertion.Assertion
	unsigned []Unsigned
}

func (p *Plan) mapRow(read table.Row, in *claimBuffer) MappedRow {
	row := MappedRow{Row: read}
	if row.Problem != "" {
		row.refuseRow("", row.Problem)
		return row
	}
	shared, source := p.sharedParts(&row)
	if len(row.Refusals) > 0 {
		return row
	}
	filled := 0
	for _, object := range p.objects {
		filled += min(len(read.Cell(object.index).Text), 1)
	}
	in.claims, in.unsigned = slices.Grow(in.claims[:0], filled), slices.Grow(in.unsigned[:0], filled)
	for _, object := range p.objects {
		in.unsigned = in.unsigned[:len(row.Claims)]
		err := p.cellClaims(&row.Row, object, &shared, source, in)
		switch invalid, _ := errors.AsType[*assertion.Error](err); {
		case err == nil && len(in.unsigned) == len(row.Claims):
			row.Nulls++
			p.noteEmptyList(&row, object, &shared, source)
		case err == nil:
			row.Claims = in.unsigned
		case invalid != nil && invalid.Field == "subject":
			row.refuseRow(p.subject.name, err.Error())
			return row
		case invalid != nil && invalid.Field == "predicate" && p.predicate.name != "":
			row.refuseRow(p.predicate.name, err.Error())
		default:
			row.refuseCell(object, err.Error())
		}
	}
	return row
}

// cellClaims adds a claim of each value in a cell. A list is taken whole or not at all, because
// a part of it would say that the source does not give the rest.
func (p *Plan) cellClaims(row *table.Row, object field, shared *assertion.Assertion, source string, in *claimBuffer) error {
	column, cells := p.objectCells(row, object)
	before, isList := len(in.unsigned), column.isList(row.Cell(object.index))
	for _, cell := range cells {
		value, err := column.read(cell, source)
		if err != nil {
			return err
		}
		if value.Type == "" {
			continue
		}
		stated := column.object(value)
		if err := column.checkFit(cell, stated); err != nil {
			return err
		}
		in.claims = append(in.claims, *shared) // if this reallocates, pointers to the earlier claims stay valid
		claim := &in.claims[len(in.claims)-1]
		claim.Object = stated
		if p.mapper.mapping.ObjectColumn == "" {
			claim.Predicate = object.name
		}
		if claim.Validate() != nil { // valid claims are already normalised, and normalising is slow for text that is not ASCII
			if err := cmp.Or(claim.Normalize(), claim.Validate()); err != nil {
				return err
			}
		}
		in.unsigned = append(in.unsigned, Unsigned{
			Line: row.Line, Column: object.name, Source: source, Claim: claim, field: object, typedBy: column, kind: value.Type, cell: cell.Text,
			quoted: cell.Kind == table.StringCell, WholeList: isList,
		})
	}
	if len(in.unsigned)-before < 2 {
		return nil
	}
	var list []*assertion.Assertion
	for _, u := range in.unsigned[before:] {
		list = append(list, u.Claim)
	}
	return assertion.MarkLists(list...)
}

// sharedParts reads what all claims of a row have in common, or refuses the row.
func (p *Plan) sharedParts(row *MappedRow) (a assertion.Assertion, source string) {
	m := p.mapper
	a = assertion.Assertion{
		Predicate: table.CleanName(m.mapping.Predicate), SourceClass: m.class, Confidence: m.mapping.Confidence, Timestamp: m.timestamp,
	}
	name := func(text string) (string, error) { return text, nil }
	a.Subject = readField(row, p.subject, "", name)
	if m.mapping.Rename != nil {
		a.Subject = p.Subject(row.Row)
	}
	source = readField(row, p.source, table.CleanName(m.mapping.Source), name)
	if row.Cell(p.objects[0].index).Trimmed() != "" { // a row without a value needs no predicate
		a.Predicate = readField(row, p.predicate, a.Predicate, name)
	}
	a.SourceClass = readField(row, p.class, a.SourceClass, literal.Class)
	a.Confidence = readField(row, p.confidence, a.Confidence, parseConfidence)
	a.Timestamp = readField(row, p.timestamp, a.Timestamp, func(text string) (uint64, error) {
		return m.parseTimestamp(text, p.dateFormat)
	})
	a.SourceMetadata = p.readPeriod(row)
	if source != p.lastSource || p.lastSourceHash.IsZero() {
		p.lastSource, p.lastSourceHash = source, client.SourceHash(source)
	}
	a.SourceHash = p.lastSourceHash
	return a, source
}

// readField parses a cell that a row cannot do without, or returns fixed if the
// mapping has no such column.
func readField[T any](row *MappedRow, f field, fixed T, parse func(string) (T, error)) T {
	if f.name == "" || len(row.Refusals) > 0 {
		return fixed
	}
	cell := row.Cell(f.index)
	switch text := table.CleanName(cell.Text); {
	case cell.Problem != "":
		row.refuseRow(f.name, cell.Problem)
	case cell.Kind == table.Absent && row.Raw != "":
		row.refuseRow(f.name, fmt.Sprintf("there is no column %s in this row", table.Quote(f.name)))
	case text == "" || text == table.SQLNull:
		row.refuseRow(f.name, "it is empty, and the row's claims need it")
	default:
		value, err := parse(text)
		if err != nil {
			row.refuseRow(f.name, err.Error())
		}
		return value
	}
	return fixed
}

// objectCells returns the values in a cell, with the column that types them. They are valid until the next call.
func (p *Plan) objectCells(row *table.Row, object field) (*valueColumn, []table.Cell) {
	column := p.columns.named(p.columnName(row, object))
	cell := row.Cell(object.index)
	if len(column.Missing) > 0 && slices.Contains(column.Missing, cell.Trimmed()) {
		return column, []table.Cell{cell}
	}
	column.lists = column.lists || cell.List
	if column.ordered != nil && *column.ordered {
		return column, []table.Cell{cell.Ordered(column.split, func(item table.Cell) table.Cell { return p.cleaned(column, item) })}
	}
	cells := p.oneCell[:]
	cells[0] = cell
	if column.isList(cell) {
		cells = cell.Items(column.split)
	}
	for i := range cells {
		cells[i] = p.cleaned(column, cells[i])
	}
	return column, cells
}

// isList reports whether a cell gives a claim for each of its values.
func (c *valueColumn) isList(cell table.Cell) bool {
	isOneValue := c.ordered != nil && *c.ordered
	return (cell.List || c.split != "") && !isOneValue
}

// cleaned applies the null pattern and the normalisations to a value.
func (p *Plan) cleaned(column *valueColumn, cell table.Cell) table.Cell {
	if p.mapper.null == nil && len(p.mapper.rules) == 0 {
		return cell
	}
	text := cell.Trimmed()
	if text == "" || slices.Contains(column.Missing, text) {
		return cell
	}
	if p.mapper.null != nil && p.mapper.null.MatchString(text) {
		return table.Cell{}
	}
	if cell.IsError() {
		return replaceError(cell, p.mapper.rules)
	}
	for _, r := range p.mapper.rules {
		text = r.apply(text)
	}
	if text != cell.Trimmed() {
		cell.Text = text
		cell.Kind = table.Untyped
		cell.Percent = false
	}
	return cell
}

// columnName is that of the valueColumn which a row's value belongs to.
func (p *Plan) columnName(row *table.Row, object field) string {
	if p.predicate.name != "" {
		return table.CleanName(row.Cell(p.predicate.index).Text)
	}
	return object.name
}
