package table

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer/spill"
)

// observations are what the cells of a column have shown.
type observations struct {
	cells          int
	candidates     int // cells whose type depends on the column's
	booleans       int // of those
	point, comma   numberReading
	ambiguous      tally        // numbers whose value depends on the decimal mark
	inTexts        markEvidence // of the numbers in cells that stay texts
	numericStrings tally
	missing        tally
	marks          []string // that usually mean missing
	markCount      int
}

// numberReading is how a column reads with one decimal mark.
type numberReading struct {
	numbers                                  int
	alone                                    tally // numbers that only this mark can read
	invalid, prefixed, rounded, trailingZero tally
	codes                                    int // cells with digits that are no exact number
	exact                                    int // numbers that are neither prefixed nor rounded
	decimals                                 int
	decimalsVary, decorated                  bool
}

func (o *observations) under(mark string) *numberReading {
	if mark == "," {
		return &o.comma
	}
	return &o.point
}

// InferColumns reads the whole table and completes the columns that assign hands
// cells to. assign may see each row twice.
func (t *Table) InferColumns(ctx context.Context, assign func(row Row, to func(*Column, Cell))) error {
	var columns []*Column
	err := t.Each(ctx, func(row Row) error {
		assign(row, func(c *Column, cell Cell) {
			c.seen.cells++
			if c.seen.cells == 1 {
				columns = append(columns, c)
			}
			c.observe(row, cell)
		})
		return nil
	})
	if err != nil {
		return err
	}
	file, err := t.surveyMarks(ctx, columns)
	if err != nil {
		return err
	}

	earlier := &recall{ctx: ctx}
	for _, mark := range []string{".", ","} {
		if err := t.checkGivenMark(mark, columns, earlier); err != nil {
			return err
		}
	}

	var unsure []*Column
	for _, c := range columns {
		sure, err := c.chooseMark(file, earlier)
		err = cmp.Or(earlier.err, err)
		if err != nil {
			return err
		}
		if !sure {
			unsure = append(unsure, c)
		}
		c.inferred = c.Type == Auto
		if c.inferred {
			c.Type, c.whyText = c.seen.inferType(c.DecimalMark)
			r := c.seen.under(c.DecimalMark)
			c.mixed = c.Type == Text && r.exact+c.seen.booleans > 0
			c.respells = r.exact >= r.codes && sure
		}
	}
	if err := t.keepSpellingsApart(ctx, columns, assign); err != nil {
		return err
	}
	for _, c := range columns {
		c.chooseMissing(c.inferred && earlier.types(c), earlier)
	}
	for _, c := range unsure {
		if c.readsNumbers() || c.seen.inTexts.ambiguous.count > 0 && c.mayHaveComma(file) {
			return cmp.Or(earlier.err, c.errAmbiguous())
		}
	}
	return earlier.err
}

// chooseMissing decides whether marks such as NA stand for no value. hadTypes says that the last edition
// has numbers or booleans in the column. Its marks then stay as they were until hardly any of those are left.
func (c *Column) chooseMissing(hadTypes bool, earlier *recall) {
	marks, typed, d := c.seen.marks, c.seen.under(c.DecimalMark).exact+c.seen.booleans, c.Described
	mostlyTyped := c.Type != Text || c.mixed && (2*typed >= c.seen.candidates || hadTypes && 10*typed >= c.seen.candidates)
	switch {
	case len(marks) == 0:
	case d != nil && d.Fits != nil:
		c.Missing = append([]string{SQLNull}, marks...)
	case c.inferred && mostlyTyped && earlier.keptMarks(c):
		c.Type, c.mixed, c.respells, c.recalledTypes = Text, true, c.readsNumbers(), true
	case c.inferred && mostlyTyped:
		c.Missing = append([]string{SQLNull}, marks...)
	}
}

func (c *Column) observe(row Row, cell Cell) {
	seen := &c.seen
	switch text := cell.Trimmed(); {
	case text == "" || cell.Problem != "" || cell.Kind == BooleanCell:
	case c.isMissing(cell):
		seen.missing.add(row.Line, text)
	case c.Missing == nil && LooksMissing(text) && !c.Described.takesLiterally(text):
		seen.markCount++
		if !slices.Contains(seen.marks, text) {
			seen.marks = append(seen.marks, strings.Clone(text))
		}
		c.sample(row, cell, &c.doubts.marks)
	case c.Type == Auto && cell.Kind == StringCell:
		if _, ok := parseNumber(text, "."); ok {
			seen.numericStrings.add(row.Line, text)
		}
	case c.Type == Auto || c.Type == Number:
		seen.candidates++
		if isTrueOrFalse(text) {
			seen.booleans++
			c.sample(row, cell, &c.doubts.plain)
		}
		c.observeNumber(row, cell)
	}
}

func (c *Column) observeNumber(row Row, cell Cell) {
	o, line, text, typed := &c.seen, row.Line, cell.Trimmed(), cell.Kind == NumberCell
	point, pointOK := parseNumber(text, ".")
	if typed { // a number for certain, however it is spelled
		point.decorated, point.trailingZero = false, false
	}
	comma, commaOK := point, pointOK
	if !typed && strings.ContainsAny(text, ".,") {
		comma, commaOK = parseNumber(text, ",")
	}
	o.point.add(line, text, point, pointOK)
	o.comma.add(line, text, comma, commaOK)
	var byMark, bySpelling *samples
	switch {
	case pointOK && !commaOK:
		o.point.alone.add(line, text)
		byMark = &c.doubts.pointOnly
	case commaOK && !pointOK:
		o.comma.alone.add(line, text)
		byMark = &c.doubts.commaOnly
	case point.value != comma.value:
		o.ambiguous.add(line, text)
		byMark = &c.doubts.ambiguous
	}
	switch {
	case pointOK && point.exact() && !point.decorated && !point.trailingZero:
		bySpelling = &c.doubts.plain
	case pointOK && point.exact(), commaOK && comma.exact():
		bySpelling = &c.doubts.respelled
	}
	c.sample(row, cell, byMark, bySpelling)
}

func (r *numberReading) add(line int, text string, n number, ok bool) {
	if ok && n.exact() {
		r.exact++
	} else if strings.ContainsAny(text, "0123456789") {
		r.codes++
	}
	switch {
	case !ok:
		r.invalid.add(line, text)
		return
	case n.prefixed:
		r.prefixed.add(line, text)
	case n.rounded:
		r.rounded.add(line, text)
	case n.trailingZero:
		r.trailingZero.add(line, text)
	}
	r.decorated = r.decorated || n.decorated
	r.decimalsVary = r.decimalsVary || r.numbers > 0 && n.decimals != r.decimals
	r.decimals = n.decimals
	r.numbers++
}

func (o *observations) inferType(mark string) (inferred Type, whyText string) {
	switch r := o.under(mark); {
	case o.candidates == 0:
		return Text, ""
	case o.booleans == o.candidates:
		return Boolean, ""
	case r.invalid.count > 0:
		return Text, fmt.Sprintf("%s is not a number (%d of %d cells are)", r.invalid.example(), r.numbers, o.candidates)
	case r.prefixed.count > 0:
		return Text, r.prefixed.example() + " would lose its leading zero or plus sign"
	case r.rounded.count > 0:
		return Text, r.rounded.example() + " would lose digits as a number"
	}
	return Number, ""
}

// keepSpellingsApart turns a column into text if two spellings in it, such as 3.1
// and 3.10, would become one number. Only columns that mix styles need this pass.
func (t *Table) keepSpellingsApart(ctx context.Context, columns []*Column, assign func(Row, func(*Column, Cell))) error {
	suspects := map[*Column]uint32{}
	for i, c := range columns {
		r := c.seen.under(c.DecimalMark)
		if c.inferred && c.readsNumbers() && (r.decorated || r.decimalsVary && r.trailingZero.count > 0) {
			suspects[c] = uint32(i)
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	spellings := spill.New(t.file.TempDir)
	defer spellings.Close()
	err := t.Each(ctx, func(row Row) (err error) {
		assign(row, func(c *Column, cell Cell) {
			i, suspect := suspects[c]
			if !suspect {
				return
			}
			if value, unfit := c.Read(cell); unfit == nil && value.Type == Number {
				key := binary.BigEndian.AppendUint32(make([]byte, 0, 12), i)
				key = binary.BigEndian.AppendUint64(key, math.Float64bits(value.Number))
				err = errors.Join(err, spellings.Add(key, []byte(cell.Trimmed())))
			}
		})
		return err
	})
	if err != nil {
		return err
	}
	return spellings.Repeats(ctx, func(key, one, other string) {
		if one == other {
			return
		}
		c := columns[binary.BigEndian.Uint32([]byte(key))]
		why := fmt.Sprintf("%s and %s would become the same number", Quote(one), Quote(other))
		if c.mixed {
			c.mixed, c.whyText = false, ""
		}
		c.Type, c.whyText = Text, min(why, cmp.Or(c.whyText, why)) // the same example in every run
	})
}
