package mapping

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/measure"
)

// Lookup tells a plan what the cluster knows about its predicates and sources. A basis.ClusterLookup is one.
type Lookup interface {
	// Description returns that of a predicate, or nil.
	Description(ctx context.Context, predicate string) (*assertion.Schema, error)
	// DateOrders returns the orders of day and month in a source's earlier files, by column.
	DateOrders(ctx context.Context, source string) (map[string]table.DateFormat, error)
	// UsedTime returns the first of some times with which a source has dated an edition or a claim on a subject, or 0.
	UsedTime(ctx context.Context, source, subject string, times []uint64) (uint64, error)
}

// predicateOf returns the predicate of a column's claims.
func (p *Plan) predicateOf(c *valueColumn) string {
	if m := &p.mapper.mapping; m.ObjectColumn != "" && p.predicate.name == "" {
		return table.CleanName(m.Predicate)
	}
	return c.Name
}

// describe has a column read as dates, amounts or percentages if its predicate is described so. It asks only once the
// column has a cell for which that matters, so that most plain imports need no request.
//
// A plain import also takes the type from the description, as an edition has done already, if the column
// holds money or the mapping is that of an edition.
func (p *Plan) describe(ctx context.Context, c *valueColumn, cell table.Cell) error {
	fromEdition := p.mapper.mapping.FromEdition
	if c.lookedUp || p.lookup == nil || p.Basis == nil && !fromEdition && !c.mayBeRewritten(cell) {
		return nil
	}
	c.lookedUp = true
	d, err := p.lookup.Description(ctx, p.predicateOf(c))
	if d == nil {
		return err
	}
	if d.Allow != nil && (p.Basis != nil || fromEdition) {
		c.checker = measure.NewChecker(d)
	}
	if c.reference || c.ordered != nil && *c.ordered {
		return nil
	}
	c.Untyped = c.Untyped && d.Type == ""
	if c.Amounts != nil || d.Type.Numeric() {
		strict := *d
		strict.LooseText = false // which would read a count as a text, although the mark changes its number
		c.Amounts = measure.NewReader(&strict)
	}
	c.percentages.asShown = d.Unit == "%" && c.scale == nil
	c.amounts = c.newAmountColumn(d)
	if p.Basis == nil && (fromEdition || c.amounts != nil) {
		basis.Follow(&c.Column, d, c.untyped)
	}
	if d.Type == assertion.TypeDate && (c.Type == table.Text || c.Type == table.Auto) {
		c.dates = p.newDateColumn(c, table.DateFormat(d.DateOrder))
	}
	return nil
}

// checkAllowed refuses a value of an edition that its predicate's schema rules out.
func (c *valueColumn) checkAllowed(cell table.Cell, value table.Value) error {
	if c.checker == nil {
		return nil
	}
	if problem := c.checker.Disallowed(c.object(value)); problem != "" {
		return fmt.Errorf("%s %s: correct it, or change allow in the predicate's schema", table.Quote(cell.Trimmed()), problem)
	}
	return nil
}

// takesMany reports whether the values of a predicate can coexist.
func (p *Plan) takesMany(ctx context.Context, predicate string) (bool, error) {
	if p.lookup == nil {
		return assertion.ManyValued(predicate, nil), nil
	}
	d, err := p.lookup.Description(ctx, predicate)
	return assertion.ManyValued(predicate, d), err
}

// mayBeRewritten reports whether a cell could be a date, an amount or a percentage, other than a plain number
// that every description reads alike.
func (c *valueColumn) mayBeRewritten(cell table.Cell) bool {
	if !strings.ContainsAny(cell.Text, "0123456789") {
		return false
	}
	_, err := strconv.ParseFloat(cell.Trimmed(), 64)
	return err != nil || cell.Percent || c.dateFormat != "" || c.Type == table.Text && table.IsAmbiguous(cell.Text)
}

// hasValue reports whether a cell is sound, and neither empty nor marked as missing.
func (c *valueColumn) hasValue(cell table.Cell) bool {
	text := cell.Trimmed()
	return cell.Problem == "" && text != "" && !slices.Contains(c.Missing, text)
}
