package measure

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Order gives the values of a predicate their ranks among its ordered allowed values. It is immutable.
type Order struct {
	reader *Reader
	ranks  map[Reading]int
}

// NewOrder returns nil unless a description, which may be nil, orders its allowed values. aliasesOf returns the other
// names of a value, which share its rank unless they are allowed values themselves.
func NewOrder(p *assertion.Schema, aliasesOf func(value string) ([]string, error)) (*Order, error) {
	if p == nil || p.Removed || !p.Ordered {
		return nil, nil
	}

	o := &Order{reader: NewReader(p), ranks: map[Reading]int{}}
	for rank, item := range p.Allow {
		o.ranks[o.reader.Span(assertion.Text(item))] = rank
	}

	for rank, item := range p.Allow {
		aliases, err := aliasesOf(item)
		if err != nil {
			return nil, err
		}

		for _, alias := range aliases {
			reading := o.reader.Span(assertion.Text(alias))
			if _, taken := o.ranks[reading]; !taken {
				o.ranks[reading] = rank
			}
		}
	}
	return o, nil
}

// Rank counts from 0 for the lowest value. It reports false for one that has no place in the order.
func (o *Order) Rank(v assertion.ObjectValue) (int, bool) {
	rank, ok := o.ranks[o.reader.Span(v)]
	return rank, ok
}

// checkOrder refuses ordered values among which one would have several ranks.
func (c *Checker) checkOrder() error {
	if !c.schema.Ordered {
		return nil
	}

	refuse := func(detail, fix string) error {
		return &assertion.Error{Code: assertion.CodePredicateInvalid, Field: "allow", Detail: detail, Fix: fix}
	}

	seen := map[Reading]string{}
	for _, item := range c.schema.Allow {
		reading, isBound := c.readItem(item)
		isRange := reading.Type == assertion.TypeNumber && reading.Low < reading.High || reading != c.reader.Span(assertion.Text(item))
		if isBound || isRange {
			return refuse(fmt.Sprintf("%.80q is a range, and only plain values can be ordered", item),
				"list single values, set type to text if this is a label, or set ordered to false")
		}

		if earlier, repeated := seen[reading]; repeated {
			return refuse(fmt.Sprintf("%.80q and %.80q are one value, which cannot have two places in an order", earlier, item), "leave one out")
		}
		seen[reading] = item
	}
	return nil
}
