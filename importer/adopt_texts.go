package importer

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// keepTexts reads a mixed column as texts if its source has stored it so, as version 0.3 always did. So it does with a
// column whose rows were imported before its schema gave it a type.
// An unchanged file then adds nothing. An edition has seen to that already, if the earlier import was recorded.
func (a *adopter) keepTexts(ctx context.Context) error {
	columns, err := a.plan.KeepTexts(ctx, a.storedAsTexts)
	for _, name := range columns {
		a.options.warn(fmt.Sprintf("the numbers and booleans of the column %s stay texts, because they were imported as texts before", table.Name(name)))
	}
	return err
}

// storedAsTexts goes by the first sample that its source has stated before, with either type.
func (a *adopter) storedAsTexts(ctx context.Context, samples []mapping.Sample) (bool, error) {
	o, names := &a.options, make([]*client.Names, len(samples))
	for i := range samples {
		names[i] = new(samples[i].Names)
	}
	if o.Speller != nil {
		if _, err := o.Speller.AdoptSpellings(ctx, client.Spelling{Exact: !o.Adopt}, names...); err != nil {
			return false, err
		}
	}
	for i, n := range names {
		at := samples[i].At
		page, err := a.earlier.Query(ctx, client.Query{Subject: n.Subject, Predicate: n.Predicate, Source: new(client.SourceHash(n.Source)), IncludeRetracted: true, AsOf: at})
		if _, refused := delivery.RefusalOf(err); refused { // such as a subject outside the prefix of the API key
			continue
		} else if err != nil {
			return false, err
		}
		for _, claim := range page.Assertions {
			if at != nil && claim.Timestamp != *at {
				continue
			}
			if claim.Object == samples[i].Typed || claim.Object == samples[i].Text {
				return claim.Object == samples[i].Text, nil
			}
		}
	}
	return false, nil
}
