package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// sourceColumn is what one source says on one predicate.
type sourceColumn struct {
	source    assertion.Hash
	predicate string
}

// amountKey names a value that a source has given for a subject at some time.
type amountKey struct {
	subject   string
	timestamp uint64
	value     assertion.ObjectValue
}

// statedAmount is the claim with such a value.
type statedAmount struct {
	superseded bool
	list       string
}

// statedAmounts are the values of a sourceColumn that are no older than the oldest claim of the file.
type statedAmounts struct {
	claims map[amountKey]statedAmount
	warned bool
}

// keepAmounts leaves an amount such as $12.695 as it is written if its source has stated it so for the same time, as
// version 0.7 always did. A plain import withdraws nothing, so the source would otherwise dispute itself with $12.6950.
func (a *adopter) keepAmounts(ctx context.Context, rows []mapping.MappedRow) error {
	if a.earlier == nil || a.options.Edition != nil {
		return nil
	}

	for _, row := range rows {
		for _, u := range row.Claims {
			if err := a.keepAmount(ctx, u, row.Claims); err != nil {
				return fmt.Errorf("look for an earlier import of the column %s: %w", table.Name(u.Column), err)
			}
		}
	}
	return nil
}

func (a *adopter) keepAmount(ctx context.Context, u mapping.Unsigned, row []mapping.Unsigned) error {
	written, respelled := u.AsWritten()
	if !respelled {
		return nil
	}
	stated, err := a.statedAmounts(ctx, sourceColumn{u.Claim.SourceHash, u.Claim.Predicate})
	if err != nil {
		return err
	}

	// A claim that somebody has retracted keeps its spelling too, so that it stays out. One that an edition has respelled does not.
	old, hasOld := stated.claims[amountKey{u.Claim.Subject, u.Claim.Timestamp, written}]
	_, hasNew := stated.claims[amountKey{u.Claim.Subject, u.Claim.Timestamp, u.Claim.Object}]
	if !hasOld || old.superseded && hasNew {
		return nil
	}

	u.Claim.Object = written
	if !stated.warned {
		stated.warned = true
		a.options.warn(fmt.Sprintf("amounts such as %s in the column %s stay as they were imported before, and filters skip them: "+
			"import the file with --edition to make them numbers", table.Quote(written.String()), table.Name(u.Column)))
	}

	for _, other := range row { // the mark of a list follows from its values
		if other.Column != u.Column || other.Claim.List() == "" || old.list == "" {
			continue
		}
		if err := other.Claim.JoinList(old.list); err != nil {
			return err
		}
	}
	return nil
}

// statedAmounts reads those of a column once.
func (a *adopter) statedAmounts(ctx context.Context, column sourceColumn) (*statedAmounts, error) {
	if stated := a.amounts[column]; stated != nil {
		return stated, nil
	}

	stated := &statedAmounts{claims: map[amountKey]statedAmount{}}
	err := a.eachStated(ctx, column, a.plan.Earliest(), func(claim *v1.Assertion) {
		stated.claims[amountKey{claim.Subject, claim.Timestamp, claim.Object}] = statedAmount{claim.Superseded, claim.Signed().List()}
	})
	if err != nil {
		return nil, err
	}

	if a.amounts == nil {
		a.amounts = map[sourceColumn]*statedAmounts{}
	}
	a.amounts[column] = stated
	return stated, nil
}

// eachStated visits the stored claims of a column that are dated no earlier than a time.
func (a *adopter) eachStated(ctx context.Context, column sourceColumn, since uint64, visit func(*v1.Assertion)) error {
	q := client.Query{Subject: a.options.Scope, Source: &column.source, Predicate: column.predicate, IncludeSuperseded: true, IncludeRetracted: true, Limit: v1.MaxLimit}
	oldest := assertion.Assertion{Timestamp: since}
	for more := true; more; {
		page, err := a.earlier.Query(ctx, q)
		if _, refused := delivery.RefusalOf(err); refused { // such as a source that the API key may not cite, whose cells are refused too
			return nil
		}
		if err != nil {
			return err
		}

		q.Cursor, more = page.NextCursor, page.NextCursor != ""
		for i := range page.Assertions {
			claim := &page.Assertions[i]
			if claim.Timestamp >= oldest.Timestamp && claim.Predicate == column.predicate {
				visit(claim)
			}
			if oldest.CheckTimestamp(claim.CommittedAt) != nil { // the rest was stored when the file's times were still in the future
				more = false
			}
		}
	}
	return nil
}
