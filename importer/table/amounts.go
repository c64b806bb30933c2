package table

import (
	"math"
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// An amount or a range is stored as a text, which answers read without knowing its file. They take "1,250 kg" for
// 1250 kg, so a column with a decimal comma stores "1.25 kg". "2,5 kg" can mean only one thing, and stays as it is.
// They do not guess at "$12.695", so a column that is known to have a decimal point stores "$12.6950".

// maxAmountBytes is the length of the longest text that answers read as an amount.
const maxAmountBytes = 128

var (
	// figureShape matches a number in a text, with all its marks and groups of digits.
	figureShape = regexp.MustCompile(`\d+(?:[.,'’]\d+|\pZ\d{3}\b)*`)
	// ambiguousShape matches a figure whose only mark may separate decimals or thousands.
	ambiguousShape = regexp.MustCompile(`^[1-9]\d{0,2}[.,]\d{3}$`)
)

// mayShowMark reports whether a text is short enough for an amount, and has a point or a comma between digits.
func mayShowMark(text string) bool {
	for i := 1; i < len(text)-1 && len(text) <= maxAmountBytes; i++ {
		if (text[i] == '.' || text[i] == ',') && isDigits(text[i-1:i]) && isDigits(text[i+1:i+2]) {
			return true
		}
	}
	return false
}

// IsAmbiguous reports whether a text has a number such as 1,250, whose value depends on the decimal mark.
func IsAmbiguous(text string) bool { return mayShowMark(text) && ambiguousFigure(text) != "" }

// ambiguousFigure returns the first such number, or "".
func ambiguousFigure(text string) string {
	for _, figure := range figureShape.FindAllString(text, -1) {
		if ambiguousShape.MatchString(figure) {
			return figure
		}
	}
	return ""
}

// evidenceIn counts what the numbers in a text say about the decimal mark.
func evidenceIn(text string) (found markEvidence) {
	if !mayShowMark(text) {
		return found
	}

	figures := []string{text}
	if strings.Trim(text, "0123456789.,") != "" {
		figures = figureShape.FindAllString(text, -1)
	}
	for _, figure := range figures {
		point, pointOK := parseNumber(figure, ".")
		comma, commaOK := parseNumber(figure, ",")
		switch {
		case pointOK && !commaOK:
			found.points++
		case commaOK && !pointOK:
			found.commas++
		case point.value != comma.value:
			found.ambiguous.count++
		}
	}
	return found
}

// IsNumber reports whether a text is a bare number with one of the decimal marks.
func IsNumber(text string) bool {
	if _, ok := parseNumber(text, "."); ok {
		return true
	}
	_, ok := parseNumber(text, ",")
	return ok
}

// isAmount reports whether answers can read a text as a quantity, with one of the decimal marks. A bare
// number is none unless it is described as one, since it may be a code.
func isAmount(reader *measure.Reader, text string) bool {
	if IsNumber(text) {
		return reader.Read(assertion.Text(text)).Type == assertion.TypeNumber
	}
	return !math.IsNaN(sizeOf(reader, unambiguous(text, "."))) || !math.IsNaN(sizeOf(reader, unambiguous(text, ",")))
}

// sizeOf returns the number that answers read in a text, or an end of its range, or NaN.
func sizeOf(reader *measure.Reader, text string) float64 {
	reading := reader.Span(assertion.Text(text))
	switch {
	case reading.Type != assertion.TypeNumber:
		return math.NaN()
	case math.IsInf(reading.High, 0):
		return reading.Low
	}
	return reading.High
}

// unambiguous writes the ambiguous numbers in a text so that everybody reads them as a decimal mark demands.
// With a comma, 1.200 becomes 1200, 1,250 becomes 1.25, and 1,125 becomes 1.1250.
func unambiguous(text, mark string) string {
	return figureShape.ReplaceAllStringFunc(text, func(figure string) string {
		if !ambiguousShape.MatchString(figure) {
			return figure
		}

		whole, fraction, isDecimal := strings.Cut(figure, mark)
		switch {
		case !isDecimal:
			return strings.ReplaceAll(figure, otherMark(mark), "")
		case strings.HasSuffix(fraction, "0"):
			return strings.TrimSuffix(whole+"."+strings.TrimRight(fraction, "0"), ".")
		}
		return whole + "." + fraction + "0"
	})
}

// takesAsAmount reports whether the column's decimal mark holds for a text.
func (c *Column) takesAsAmount(text string) bool {
	return c.Untyped && IsNumber(text) || isAmount(c.Amounts, text)
}

// respell returns what is stored of a text that is written with a decimal mark.
func (c *Column) respell(text, mark string) string {
	if c.Amounts.DecimalComma() == (mark == ",") || !IsAmbiguous(text) || !c.takesAsAmount(text) {
		return text
	}
	return unambiguous(text, mark)
}

// needsGuess reports whether a text is an amount that answers read only once its ambiguous numbers are respelled.
func needsGuess(reader *measure.Reader, text, mark string) bool {
	return IsAmbiguous(text) && !IsNumber(text) &&
		math.IsNaN(sizeOf(reader, text)) && !math.IsNaN(sizeOf(reader, unambiguous(text, mark)))
}

// SparesGuess reports whether Respell changes a text although answers have the column's decimal mark, because they
// would not guess it. Up to version 0.7, such a text was stored as it was written.
func (c *Column) SparesGuess(text string) bool {
	return c.Amounts != nil && c.Amounts.DecimalComma() == (c.DecimalMark == ",") && (c.MarkIsCertain() || c.markSeenBefore) &&
		needsGuess(c.Amounts, text, c.DecimalMark)
}

// ObserveAmount notes what a cell that stays a text says about the decimal mark. It is called while InferColumns
// assigns the cell, with the text that the file has.
func (c *Column) ObserveAmount(row Row, cell Cell) {
	text := cell.Trimmed()
	if c.Amounts == nil || cell.Kind == NumberCell || cell.Problem != "" || !mayShowMark(text) || c.isMissing(cell) {
		return
	}

	bare := IsNumber(text)
	if bare && (c.Type == Number || c.Type == Auto && cell.Kind != StringCell) { // observeNumber counts it
		return
	}
	if !bare && !isAmount(c.Amounts, text) {
		return
	}

	found, seen := evidenceIn(text), &c.seen.inTexts
	seen.points += found.points
	seen.commas += found.commas
	if found.ambiguous.count > 0 && c.takesAsAmount(text) {
		seen.ambiguous.add(row.Line, text)
		c.sample(row, cell, &c.doubts.amounts)
	}
}

// Respell returns a cell in a spelling that answers read with the column's decimal mark. It is called before Read.
func (c *Column) Respell(cell Cell) Cell {
	if c.Amounts == nil || !mayShowMark(cell.Trimmed()) || c.isMissing(cell) {
		return cell
	}

	text := cell.Trimmed()
	respelled := c.respell(text, c.markFor(cell))
	if c.SparesGuess(text) {
		respelled = unambiguous(text, c.DecimalMark)
	}
	if respelled != text && c.staysText(cell) {
		cell.Text = respelled
	}
	return cell
}

// staysText reports whether Read gives a text for a number or an amount that it accepts.
func (c *Column) staysText(cell Cell) bool {
	return c.typeOf(cell) == Text || c.Described != nil && c.Described.Fits != nil && !IsNumber(cell.Trimmed())
}
