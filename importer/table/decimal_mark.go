package table

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/lens/measure"
)

// markEvidence is what some numbers say about their decimal mark.
type markEvidence struct {
	// points and commas count those that only this mark can read.
	points, commas int
	// ambiguous are those that have another value with each mark, as 1,250 does.
	ambiguous tally
}

func (e markEvidence) shows(mark string) bool {
	if mark == "," {
		return e.commas > 0
	}
	return e.points > 0
}

// commoner is the decimal mark that reads more of the numbers.
func (e markEvidence) commoner() string {
	if e.commas > e.points {
		return ","
	}
	return "."
}

// inNumbers is the evidence of the cells that may become numbers.
func (o *observations) inNumbers() markEvidence {
	return markEvidence{o.point.alone.count, o.comma.alone.count, o.ambiguous}
}

// inAll adds the evidence of the amounts.
func (o *observations) inAll() markEvidence {
	all := o.inNumbers()
	all.points += o.inTexts.points
	all.commas += o.inTexts.commas
	all.ambiguous = cmp.Or(o.ambiguous, o.inTexts.ambiguous)
	all.ambiguous.count = o.ambiguous.count + o.inTexts.ambiguous.count
	return all
}

// fileMarks is what a whole file says about its decimal mark.
type fileMarks struct {
	// semicolons are the separator of countries with a decimal comma.
	semicolons bool
	// showsComma says that some column has decimal commas.
	showsComma bool
	// common is the mark of all numeric columns that show theirs, if they agree.
	common string
}

// surveyMarks reads the table once more if the columns that are imported as numbers leave a doubt.
func (t *Table) surveyMarks(ctx context.Context, columns []*Column) (file fileMarks, err error) {
	shown := func(mark string) bool {
		return slices.ContainsFunc(columns, func(c *Column) bool {
			return c.seen.under(mark).alone.count > 0 && c.seen.under(mark).invalid.count == 0
		})
	}
	inDoubt := func(c *Column) bool {
		all := c.seen.inAll()
		return c.DecimalMark == "" && all.ambiguous.count > 0 && all.points+all.commas == 0
	}

	file = fileMarks{semicolons: t.separator == ";" || t.semicolons, showsComma: shown(",")}
	switch {
	case file.showsComma && shown("."):
	case file.showsComma:
		file.common = ","
	case shown("."):
		file.common = "."
	case slices.ContainsFunc(columns, inDoubt):
		file.showsComma, err = t.hasColumnWithCommas(ctx)
		if file.showsComma && file.semicolons { // by itself, 1,2 might be a list
			file.common = ","
		}
	}
	return file, err
}

// hasColumnWithCommas reports whether any column of the file has a decimal comma, and only numbers and amounts that fit it.
func (t *Table) hasColumnWithCommas(ctx context.Context) (bool, error) {
	amounts := measure.NewReader(nil)
	withCommas, ruledOut := map[int]bool{}, map[int]bool{}
	for _, i := range t.Lists {
		ruledOut[i] = true
	}

	err := t.Each(ctx, func(row Row) error {
		for i, cell := range row.Cells {
			text := cell.Trimmed()
			if row.Problem != "" || ruledOut[i] || cell.Kind == NumberCell || saysNothing(text) {
				continue
			}

			found := evidenceIn(text)
			if found.points > 0 || !IsNumber(text) && !isAmount(amounts, text) {
				ruledOut[i] = true
				delete(withCommas, i)
			} else if found.commas > 0 {
				withCommas[i] = true
			}
		}
		return nil
	})
	return len(withCommas) > 0, err
}

// saysNothing reports whether a cell could stand among numbers with either decimal mark.
func saysNothing(text string) bool {
	return text == "" || text == SQLNull || isDigits(text) || measure.IsMissing(text, measure.AmongTyped|measure.InLikeness)
}

// mayHaveComma reports whether there is any reason to doubt that the column's decimal mark is a point.
func (c *Column) mayHaveComma(file fileMarks) bool {
	all := c.seen.inAll()
	return file.semicolons || file.showsComma || c.seen.inNumbers().commoner() == "," || all.commas > 0 && all.commas >= all.points
}

// chooseMark takes the decimal mark from the caller, the last edition, the column's own cells or the
// description, in that order. For amounts, the cells come before the last edition.
func (c *Column) chooseMark(file fileMarks, earlier *recall) (sure bool, _ error) {
	c.markGiven = c.DecimalMark != ""
	if c.markGiven {
		return true, nil
	}

	own, all, mayHaveComma := c.suggestedMark(file), c.seen.inAll(), c.mayHaveComma(file)
	recalled, err := earlier.mark(c, own)
	switch {
	case recalled != "":
	case own == "" && mayHaveComma:
		recalled = earlier.markOfAmounts(c, nearFactor)
	case all.points+all.commas == 0 && !mayHaveComma: // the amount that showed a comma may be gone
		recalled = earlier.markOfAmounts(c, sameFactor)
	}

	c.DecimalMark = cmp.Or(recalled, own, c.seen.inNumbers().commoner())
	c.markRecalled = recalled != "" && recalled != own && all.ambiguous.count > 0 && mayHaveComma
	if err != nil {
		return false, err
	}
	c.markSeenBefore = !c.MarkIsCertain() && earlier.showsMark(c)
	if recalled != "" && (!c.Repeats || recalled != own) { // a file that went through before has had its misfits refused
		err = earlier.checkMark(c)
	}
	return recalled != "" || own != "", err
}

// suggestedMark returns the decimal mark that the file and the description suggest, or "" if they leave a doubt.
func (c *Column) suggestedMark(file fileMarks) string {
	describedComma := c.Described != nil && c.Described.DecimalComma ||
		c.Amounts != nil && c.Amounts.DecimalComma() && c.seen.inTexts.ambiguous.count > 0
	mayHaveComma := c.mayHaveComma(file)

	// Amounts have a say where the bare numbers leave something open.
	evidence, all := c.seen.inNumbers(), c.seen.inAll()
	if (mayHaveComma || describedComma) && (all.ambiguous.count > 0 || evidence.points+evidence.commas == 0) {
		evidence = all
	}

	own := evidence.decimalMark(file)
	switch {
	case describedComma && (own == "" || evidence.points == 0):
		return ","
	case own == "" && c.Described != nil && c.Described.Literal && !mayHaveComma:
		return "."
	}
	return own
}

// decimalMark returns "" if the mark matters and nothing reveals it.
func (e markEvidence) decimalMark(file fileMarks) string {
	usual, shown := ".", e.commoner()
	if file.semicolons {
		usual = ","
	}

	example := ambiguousFigure(e.ambiguous.text)
	switch {
	case e.ambiguous.count == 0:
		return shown
	case e.points > 0 && e.commas > 0:
		return ""
	case e.points+e.commas > 0:
		// One mistyped 1,5 must not turn a column of 1.250s into thousands.
		if shown != usual && !strings.Contains(example, shown) && e.points+e.commas < e.ambiguous.count {
			return ""
		}
		return shown
	}

	// All marks stand before three digits, as in 1.250.
	switch {
	case file.common == usual, file.common != "" && strings.Contains(example, file.common):
		return file.common
	case !file.showsComma && usual == "." && strings.Contains(example, "."):
		return "."
	}
	return ""
}

func (c *Column) errAmbiguous() error {
	ambiguous := c.seen.inAll().ambiguous
	if c.Untyped && IsNumber(ambiguous.text) {
		return &Ambiguity{
			Problem: fmt.Sprintf("column %s: the mark of %s may separate decimals or thousands", Name(c.Name), ambiguous.example()),
			Ways: []Way{
				ColumnWay("read it as "+unambiguous(ambiguous.text, ","), c.Name, "decimal_mark", "comma"),
				ColumnWay("read it as "+unambiguous(ambiguous.text, "."), c.Name, "decimal_mark", "point"),
				ColumnWay("keep it as a code", c.Name, "object_type", "text"),
			},
		}
	}
	return fmt.Errorf("column %s: %s is ambiguous, its mark may separate decimals or thousands: "+
		"choose --decimal-mark point or --decimal-mark comma", Name(c.Name), ambiguous.example())
}

// MarkWarning returns a warning if the column's decimal mark rests on the last edition alone, and else "".
func (c *Column) MarkWarning() string {
	if !c.markRecalled {
		return ""
	}
	ambiguous := c.seen.inAll().ambiguous
	return fmt.Sprintf("column %s: %s is read with the decimal mark %q only because of the last edition, which may have been misread: "+
		"set --decimal-mark to point or comma", Name(c.Name), ambiguous.example(), c.DecimalMark)
}
