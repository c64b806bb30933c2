package table

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/lens/measure"
)

// Type is what the cells of a column are read as.
type Type string

// The types. Auto is only ever asked for, never the result.
const (
	Text    Type = "text"
	Number  Type = "number"
	Boolean Type = "boolean"
	Auto    Type = "auto"
)

// SQLNull is how database dumps write a missing value.
const SQLNull = `\N`

// Value is what a cell means. The zero Value is a missing one.
type Value struct {
	Type    Type
	Text    string
	Number  float64
	Boolean bool
}

// Column reads the cells of one column. The caller sets what it knows, and
// Table.InferColumns fills in the rest.
type Column struct {
	Name string
	Type Type
	// DecimalMark is "." or ",".
	DecimalMark string
	// Missing are the cells that stand for no value; nil to infer them.
	Missing []string
	// Described, if set, is what the column's predicate says of its values.
	Described *Description
	// Amounts, if set, reads the column's texts as answers will. The decimal mark then holds for the numbers in them too.
	Amounts *measure.Reader
	// Untyped says that neither the mapping nor a description gives a type. A bare 1.200 is then an amount too, since
	// filters and sorting read it as a number.
	Untyped bool
	// Earlier, if set, leads from a row to what the last edition has in its place. That edition then
	// settles what the file leaves open.
	Earlier func(Row) Lookup
	// Repeats says that this very file was imported before.
	Repeats bool

	inferred bool   // Type was Auto
	whyText  string // if it was, and became Text
	// mixed says that such a column also has numbers or booleans, which keep their types. Without respells,
	// numbers only do so if they are written as they would be printed, since 1.10 and 1E5 may be codes.
	mixed, respells bool
	seen            observations
	doubts          doubts
	markGiven       bool // the caller has set DecimalMark
	// markRecalled says that only the last edition speaks for the decimal mark, in a file that may have either.
	markRecalled bool
	// markSeenBefore says that the last edition shows the decimal mark of the amounts at which answers would have to guess.
	markSeenBefore bool
	// recalledTypes says that the last edition has overruled the file on the types.
	recalledTypes bool
}

// Description is what the description of a predicate says about the cells of its column.
type Description struct {
	// Type is the name of the described type. It is empty if the column's Type does not follow from it.
	Type string
	// Fits, if set, reports whether a text is a value of that type, as "5 kg" may be among numbers.
	// Such a cell stays a text, and any other text is refused.
	Fits         func(text string) bool
	DecimalComma bool
	// Literal says that the mapping alone would take the cells as texts. They then mean what such texts
	// would: "none" is a value, and the decimal mark is a point unless the file gives reason to doubt that.
	Literal bool
}

// takesLiterally reports whether one of the usual marks for a missing value is a value all the same. Marks such
// as NA fit every type too, since answers read them as unknown, but a cell with one still makes no claim.
func (d *Description) takesLiterally(mark string) bool {
	return d != nil && d.Literal && d.Fits != nil && strings.EqualFold(mark, "none") && d.Fits(mark)
}

// Mixed reports whether Auto has found numbers or booleans in a column of the type Text.
func (c *Column) Mixed() bool { return c.mixed }

// MarkIsCertain reports whether the decimal mark was given, or is shown by one of the column's own cells.
func (c *Column) MarkIsCertain() bool {
	return c.markGiven || c.seen.inAll().shows(c.DecimalMark)
}

// KeepText makes texts of all cells of a mixed column, as version 0.3 did.
func (c *Column) KeepText() {
	c.mixed = false
	if c.seen.markCount > 0 { // which are only counted if the caller has named none
		c.Missing = nil
	}
}

// Read returns what a cell means, or why it does not fit the column.
func (c *Column) Read(cell Cell) (Value, error) {
	text := cell.Trimmed()
	switch {
	case cell.Problem != "" && (text == "" || !c.isMissing(cell)):
		return Value{}, errors.New(cell.Problem)
	case text == "" || c.isMissing(cell):
		return Value{}, nil
	}
	value, err := c.readTyped(cell)
	if d := c.Described; d != nil && d.Fits != nil && (err != nil || value.Type == Text) {
		_, mistyped := parseNumber(text, otherMark(c.DecimalMark))
		if d.Fits(text) && (!mistyped || !c.markGiven || c.Type != Number) {
			return Value{Type: Text, Text: text}, nil
		}
		return Value{}, cmp.Or(err, fmt.Errorf("%s does not fit the described type %s", Quote(text), d.Type))
	}
	return value, err
}

func (c *Column) readTyped(cell Cell) (Value, error) {
	text := cell.Trimmed()
	switch c.typeOf(cell) {
	case Number:
		return c.readNumber(cell)
	case Boolean:
		truth, ok := measure.Boolean(text)
		if !ok {
			return Value{}, fmt.Errorf("%s is not a boolean: write true or false", Quote(text))
		}
		return Value{Type: Boolean, Boolean: truth}, nil
	}
	return Value{Type: Text, Text: text}, nil
}

func (c *Column) isMissing(cell Cell) bool {
	if c.Missing == nil {
		return cell.Kind == Untyped && cell.Trimmed() == SQLNull
	}
	return slices.Contains(c.Missing, cell.Trimmed())
}

// typeOf lets a cell keep the type that the file gives it, unless one was asked for. A word or a code
// among numbers is a text by itself, so that changing one cell does not change the others.
func (c *Column) typeOf(cell Cell) Type {
	switch {
	case c.inferred && cell.Kind == StringCell:
		return Text
	case c.inferred && cell.Kind == BooleanCell, c.mixed && isTrueOrFalse(cell.Trimmed()):
		return Boolean
	case c.mixed && (c.respells && c.isTyped(cell) || c.isPlain(cell)):
		return Number
	}
	return c.Type
}

// isTyped reports whether a cell can be a boolean or a number without losing anything but its spelling.
func (c *Column) isTyped(cell Cell) bool {
	n, ok := parseNumber(cell.Trimmed(), c.markFor(cell))
	return ok && n.exact() || isTrueOrFalse(cell.Trimmed())
}

// isPlain reports whether a cell is a boolean, or a number that is written as it would be printed.
func (c *Column) isPlain(cell Cell) bool {
	n, ok := parseNumber(cell.Trimmed(), c.markFor(cell))
	return ok && n.exact() && strconv.FormatFloat(n.value, 'f', -1, 64) == cell.Trimmed() || isTrueOrFalse(cell.Trimmed())
}

// readsNumbers reports whether numbers of any spelling are read as numbers.
func (c *Column) readsNumbers() bool { return c.Type == Number || c.mixed && c.respells }

func isTrueOrFalse(text string) bool {
	return strings.EqualFold(text, "true") || strings.EqualFold(text, "false")
}

func (c *Column) markFor(cell Cell) string {
	if cell.Kind == NumberCell {
		return "."
	}
	return cmp.Or(c.DecimalMark, ".")
}

func (c *Column) readNumber(cell Cell) (Value, error) {
	text := cell.Trimmed()
	switch n, ok := parseNumber(text, c.markFor(cell)); {
	case !ok && LooksMissing(text):
		return Value{}, fmt.Errorf("%s is not a number: if it means no value, add --missing %[1]s", Quote(text))
	case !ok:
		return Value{}, fmt.Errorf("%s is not a number such as 1234%s5", Quote(text), c.markFor(cell))
	case n.rounded && (n.decimals == 0 || n.value == 0 || math.Abs(n.value) >= 1<<53):
		return Value{}, fmt.Errorf("%s would lose digits as a number: read the column as text", Quote(text))
	default:
		return Value{Type: Number, Number: n.value}, nil
	}
}

// LooksMissing reports whether a text is one of the usual marks for no value, such as NA.
func LooksMissing(text string) bool {
	return measure.IsMissing(text, measure.InTypedColumns)
}

// Remarks explain what was inferred about the column.
func (c *Column) Remarks() []string {
	remarks, _ := c.remarks()
	return remarks
}

// Guesses returns those of the Remarks on which the file may be meant in another way.
func (c *Column) Guesses() []string {
	_, guesses := c.remarks()
	return guesses
}

func (c *Column) remarks() (remarks, guesses []string) {
	seen := &c.seen
	remark := func(format string, args ...any) { remarks = append(remarks, fmt.Sprintf(format, args...)) }
	guess := func(format string, args ...any) {
		remark(format, args...)
		guesses = append(guesses, remarks[len(remarks)-1])
	}
	reading := seen.under(c.DecimalMark)
	switch {
	case c.Described != nil && c.Described.Type != "":
		remark("described as %s", c.Described.Type)
	case c.recalledTypes:
		remark("types as in the last edition (see --object-type)")
	case c.mixed:
		guess("partly text because %s", c.whyText)
	case c.whyText != "" && reading.invalid.count > 0 && reading.numbers == 0:
		remark("text because %s", c.whyText)
	case c.whyText != "":
		guess("text because %s", c.whyText)
	}
	if c.inferred && seen.numericStrings.count > 0 {
		guess("%s is a string in the file and stays text", seen.numericStrings.example())
	}
	if c.readsNumbers() {
		if seen.ambiguous.count > 0 && seen.point.alone.count+seen.comma.alone.count == 0 {
			guess("decimal mark %q", c.DecimalMark)
		} else if seen.point.alone.count+seen.comma.alone.count > 0 {
			remark("decimal mark %q", c.DecimalMark)
		}
		if c.inferred && reading.trailingZero.count > 0 && reading.decimalsVary {
			guess("%s drops its last zero (for versions use --object-type %s=text)", reading.trailingZero.example(), Name(c.Name))
		}
		if !c.inferred && reading.prefixed.count > 0 {
			guess("%s drops its leading zero or plus sign", reading.prefixed.example())
		}
	}
	if amounts := &seen.inTexts.ambiguous; amounts.count > 0 {
		if stored := c.Respell(Cell{Text: amounts.text, Kind: Untyped}).Text; stored != amounts.text {
			guess("%s has the decimal mark %q, and is stored as %s", amounts.example(), c.DecimalMark, Quote(stored))
		}
	}
	if seen.missing.count > 0 {
		remark("%s marked as missing (%s)", Count(seen.missing.count, "cell"), seen.missing.example())
	}
	switch {
	case seen.markCount == 0:
	case c.Type == Text && c.Missing == nil:
		guess("%s kept as text may mean missing (%s): see --missing", Count(seen.markCount, "cell"), List(seen.marks))
	case c.Missing != nil:
		remark("%s taken as missing (%s)", Count(seen.markCount, "cell"), List(seen.marks))
	}
	return remarks, guesses
}
