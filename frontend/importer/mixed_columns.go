package importer

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// maxSamples bounds the questions that are asked to learn how a column was imported before.
const maxSamples = 10

// sample is a number or boolean of a mixed column, and the text that version 0.3 made of its cell.
type sample struct {
	client.Names
	typed, text assertion.ObjectValue
}

// count notes a claim of the column.
func (c *valueColumn) count(u *Unsigned) {
	c.counts[u.kind]++
	if c.Mixed() && !c.recalled && u.kind != table.Text && len(c.samples) < maxSamples {
		names := client.Names{Subject: u.Claim.Subject, Predicate: u.Claim.Predicate, Source: u.Source}
		c.samples = append(c.samples, sample{names, u.Claim.Object, assertion.Text(table.Cell{Text: u.cell}.Trimmed())})
	}
}

// keepTexts reads a mixed column as texts if its source has stored it so, as version 0.3 always did.
// An unchanged file then adds nothing. An edition has seen to that already, if the earlier import was recorded.
func (r *run) keepTexts(ctx context.Context, plan *Plan) error {
	changed := false
	for _, c := range plan.columns.inOrder {
		texts, err := r.storedAsTexts(ctx, c.samples)
		if err != nil {
			return fmt.Errorf("look for an earlier import of the column %s: %w", table.Name(c.Name), err)
		}
		if texts {
			c.KeepText()
			changed = true
			r.warn(fmt.Sprintf("the numbers and booleans of the column %s stay texts, because they were imported as texts before", table.Name(c.Name)))
		}
	}
	if !changed {
		return nil
	}
	return plan.rehearse(ctx)
}

// storedAsTexts goes by the first sample that its source has stated before, with either type.
func (r *run) storedAsTexts(ctx context.Context, samples []sample) (bool, error) {
	o, names := &r.options, make([]*client.Names, len(samples))
	for i := range samples {
		names[i] = new(samples[i].Names)
	}
	if o.Speller != nil && len(names) > 0 {
		if _, err := o.Speller.AdoptSpellings(ctx, client.Spelling{Exact: !o.Adopt}, names...); err != nil {
			return false, err
		}
	}
	for i, n := range names {
		page, err := o.Node.Query(ctx, client.Query{Subject: n.Subject, Predicate: n.Predicate, Source: new(client.SourceHash(n.Source)), IncludeRetracted: true})
		if _, refused := delivery.RefusalOf(err); refused { // such as a subject outside the prefix of the API key
			continue
		} else if err != nil {
			return false, err
		}
		for _, a := range page.Assertions {
			if a.Object == samples[i].typed || a.Object == samples[i].text {
				return a.Object == samples[i].text, nil
			}
		}
	}
	return false, nil
}
