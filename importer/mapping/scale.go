package mapping

import (
	"fmt"
	"math"
	"math/big"
	"strconv"

	"github.com/stemedb/stemedb/importer/table"
)

// parseScale reads a factor such as 1000000, 1e-3 or 1/60. It returns nil if there is none.
func parseScale(text string) *big.Rat {
	if factor, ok := new(big.Rat).SetString(text); ok && factor.Sign() != 0 {
		return factor
	}
	return nil
}

// read returns what a cell of a source means. It scales the decimal digits and rounds once, so that
// 2e-7 times a million is 0.2.
func (c *valueColumn) read(cell table.Cell, source string) (table.Value, error) {
	cell, err := c.asAmount(c.percentages.read(cell))
	if err == nil {
		cell, err = c.inISO(cell, source)
	}
	if err != nil {
		return table.Value{}, err
	}
	value, err := c.Read(cell)
	if err != nil {
		return value, c.explainCurrency(cell, err)
	}
	if c.scale == nil || value.Type != table.Number || value.Number == 0 {
		return value, nil
	}

	exact, _ := new(big.Rat).SetString(strconv.FormatFloat(value.Number, 'e', -1, 64)) // it is finite
	value.Number, _ = exact.Mul(exact, c.scale).Float64()
	if value.Number == 0 || math.IsInf(value.Number, 0) {
		return value, fmt.Errorf("%s is too large or too small for a number once it is scaled", table.Quote(cell.Trimmed()))
	}
	return value, nil
}
