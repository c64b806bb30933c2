package advice

import (
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// A leading zero shows that the whole numbers of a column are codes. With the type auto, the postcode 01067 would be a
// text and 10115 a number, so a guess reads such a column as texts.

func (c *column) hasLeadingZeros() bool {
	onlyWhole := c.amounts <= len(c.integers)
	return c.padded > 0 && c.unpadded > 0 && onlyWhole && slices.Min(c.integers) >= 0
}

// CodeColumns returns those of some columns that should be given the type text. A predicate that has numbers already
// keeps getting them, so that its sources can agree, and one whose schema has a type follows that.
// node may be nil. within has the scope and the consistency of the reads.
func (s *Survey) CodeColumns(ctx context.Context, names []string, node *client.Client, within client.Query) (codes []string) {
	for _, c := range s.columnsNamed(names...) {
		if c.hasLeadingZeros() && (node == nil || !hasType(ctx, node, within, c.name)) {
			codes = append(codes, c.name)
		}
	}
	return codes
}

// hasType reports whether a predicate is known to have a type in its schema, or numbers among its newest claims.
func hasType(ctx context.Context, node *client.Client, q client.Query, predicate string) bool {
	known, err := node.Predicate(ctx, predicate, q.Consistency)
	if err == nil && known.Description != nil && known.Description.Type != "" {
		return true
	}

	const sampledClaims = 50
	q.Predicate, q.Limit = predicate, sampledClaims
	stored, err := node.Query(ctx, q)
	return err == nil && slices.ContainsFunc(stored.Assertions, func(a v1.Assertion) bool {
		_, isNumber := a.Object.Number()
		return isNumber
	})
}
