package mapping

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// maxSamples bounds the questions that are asked to learn how a column was imported before.
const maxSamples = 10

// Sample is a number or boolean of a mixed or retyped column, and the text that an earlier import may have made of its cell.
type Sample struct {
	client.Names
	Typed, Text assertion.ObjectValue
	// At, if set, is the only timestamp with which that text matters.
	At *uint64
}

// count notes a claim of the column.
func (c *valueColumn) count(u *Unsigned) {
	c.counts[u.kind]++
	mayBeTexts := c.retyped || c.Mixed() && !c.inLastEdition
	if !mayBeTexts || u.kind == table.Text || len(c.samples) == maxSamples {
		return
	}

	names := client.Names{Subject: u.Claim.Subject, Predicate: u.Claim.Predicate, Source: u.Source}
	sample := Sample{Names: names, Typed: u.Claim.Object, Text: assertion.Text(table.Cell{Text: u.cell}.Trimmed())}
	if c.retyped {
		sample.At = new(u.Claim.Timestamp)
	}
	c.samples = append(c.samples, sample)
}

// KeepTexts reads the numbers and booleans of a mixed or retyped column as texts if storedAsTexts says, for a few of
// its cells, that they were imported as texts before. It returns the names of those columns.
func (p *Plan) KeepTexts(ctx context.Context, storedAsTexts func(context.Context, []Sample) (bool, error)) (columns []string, _ error) {
	for _, c := range p.columns.inOrder {
		if len(c.samples) == 0 {
			continue
		}
		texts, err := storedAsTexts(ctx, c.samples)
		if err != nil {
			return nil, fmt.Errorf("look for an earlier import of the column %s: %w", table.Name(c.Name), err)
		}
		if !texts {
			continue
		}

		if c.retyped {
			c.Type = table.Text
		} else {
			c.KeepText()
		}
		columns = append(columns, c.Name)
	}
	if len(columns) == 0 {
		return nil, nil
	}
	return columns, p.countClaims(ctx)
}
