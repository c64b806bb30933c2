package mapping

import (
	"context"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/measure"
)

// Lookup tells a plan what the cluster knows about its predicates and sources. A basis.ClusterLookup is one.
type Lookup interface {
	History
	// Description returns that of a predicate, or nil.
	Description(ctx context.Context, predicate string) (*assertion.Schema, error)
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

// describe has a column follow the description of its predicate: its type, its dates, amounts and percentages, and what it allows.
func (p *Plan) describe(ctx context.Context, c *valueColumn) error {
	if c.lookedUp || p.lookup == nil {
		return nil
	}
	c.lookedUp = true
	d, err := p.lookup.Description(ctx, p.predicateOf(c))
	if d == nil {
		return err
	}
	if d.Type != "" || d.Allow != nil {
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
	if p.Basis == nil { // which has done this already
		basis.Follow(&c.Column, d, c.untyped)
		c.retyped = c.untyped && d.Type != "" && c.Type != table.Text && c.amounts == nil
	}
	if d.Type == assertion.TypeDate && (c.Type == table.Text || c.Type == table.Auto) {
		c.dates = p.newDateColumn(c, table.DateFormat(d.DateOrder))
	}
	return nil
}

// checkFit refuses a value that a node would refuse in a set, whatever type the mapping has given it.
func (c *valueColumn) checkFit(cell table.Cell, value assertion.ObjectValue) error {
	if c.checker == nil {
		return nil
	}
	if problem := c.checker.Misfit(value); problem != "" {
		return c.explainCurrency(cell, fmt.Errorf("%s %s: correct it, or change the predicate's schema", table.Quote(cell.Trimmed()), problem))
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

// hasValue reports whether a cell is sound, and neither empty nor marked as missing.
func (c *valueColumn) hasValue(cell table.Cell) bool {
	text := cell.Trimmed()
	return cell.Problem == "" && text != "" && !slices.Contains(c.Missing, text)
}
