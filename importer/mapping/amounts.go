package mapping

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/currency"
	"github.com/stemedb/stemedb/lens/measure"
)

// amountColumn reads a column whose predicate has a currency as its unit.
type amountColumn struct {
	reader *currency.Reader
	// described reads a stored text as answers do.
	described *measure.Reader
	// describedComma says that the predicate is described with a decimal comma, and givenPoint that the mapping gives a point.
	describedComma, givenPoint bool
}

// newAmountColumn returns nil unless the unit is a currency. It is called before the decimal mark is inferred.
func (c *valueColumn) newAmountColumn(d *assertion.Schema) *amountColumn {
	reader := currency.NewReader(d)
	if reader == nil {
		return nil
	}
	return &amountColumn{reader: reader, described: measure.NewReader(d), describedComma: d.DecimalComma, givenPoint: c.DecimalMark == "."}
}

// hasDecimalComma says how the column's amounts are written.
func (c *valueColumn) hasDecimalComma() bool {
	return c.DecimalMark == "," || c.amounts.describedComma && !c.amounts.givenPoint
}

// observeAmount is withoutCurrency for a column whose decimal mark is being inferred.
func (c *valueColumn) observeAmount(row table.Row, cell table.Cell) table.Cell {
	bare := c.withoutCurrency(cell)
	if bare.Kind == table.Untyped { // otherwise its digits are no longer those of the file
		cell = bare
	}
	c.ObserveAmount(row, cell)
	return bare
}

// asAmount is withoutCurrency for a column whose type and decimal mark have been inferred. It does not guess
// whether 1.250 € is more than a thousand euros or less than two. Any other amount keeps its unit, and is respelled if need be.
func (c *valueColumn) asAmount(cell table.Cell) (table.Cell, error) {
	bare, text := c.withoutCurrency(cell), cell.Trimmed()
	if bare == cell {
		return c.Respell(cell), nil
	}
	amount, understood := c.amounts.reader.Amount(text, c.hasDecimalComma())
	if c.Type == table.Text && !c.Mixed() {
		// The number is stored as a text, which answers read with the decimal mark of the description.
		if described, _ := c.amounts.reader.Amount(text, c.amounts.describedComma); !understood || described != amount {
			return c.Respell(cell), nil
		}
		return bare, nil
	}
	if understood || c.MarkIsCertain() {
		return bare, nil
	}
	if _, withComma := c.amounts.reader.Amount(text, true); withComma {
		return cell, fmt.Errorf("the point in %s may separate decimals or thousands: choose --decimal-mark point or comma", table.Quote(text))
	}
	return bare, nil
}

// withoutCurrency returns an amount in the predicate's currency as a bare number, and any other cell as it is.
// An amount such as "about $100" remains a text, and keeps the word.
func (c *valueColumn) withoutCurrency(cell table.Cell) table.Cell {
	if c.amounts == nil || cell.Kind == table.NumberCell || !c.hasValue(cell) || strings.Trim(cell.Text, "0123456789.,- ") == "" {
		return cell
	}
	hedged := measure.IsHedged(cell.Text)
	if digits, ok := c.amounts.reader.Digits(cell.Trimmed()); ok && !hedged {
		return table.Cell{Text: digits, Kind: table.Untyped}
	}
	amount, ok := c.amounts.reader.Amount(cell.Trimmed(), c.hasDecimalComma())
	switch {
	case !ok:
		return cell
	case amount.Low == amount.High && !hedged:
		return table.Cell{Text: strconv.FormatFloat(amount.Low, 'f', -1, 64), Kind: table.NumberCell}
	case c.scale != nil:
		return cell // no scale is applied to a text
	}
	text := amount.String()
	if amount.Low == amount.High { // String may use an exponent
		text = strconv.FormatFloat(amount.Low, 'f', -1, 64)
	}
	if hedged {
		text = "about " + text
	}
	// Answers read the text with the decimal mark of the description, which must not change what it says.
	if c.amounts.described.Read(assertion.Text(text)) != amount {
		return cell
	}
	return table.Cell{Text: text, Kind: table.StringCell}
}

// explainCurrency replaces the reason for refusing a cell if that is an amount in another currency.
func (c *valueColumn) explainCurrency(cell table.Cell, refusal error) error {
	if c.amounts == nil || cell.Problem != "" {
		return refusal
	}
	foreign, ok := c.amounts.reader.Foreign(cell.Trimmed())
	if !ok {
		return refusal
	}
	return fmt.Errorf("%s is in %s, but the predicate's currency is %s: convert it, or give it another predicate",
		table.Quote(cell.Trimmed()), foreign, c.amounts.reader.Code())
}
