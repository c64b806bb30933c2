package ingest

import (
	"context"
	"crypto/rand"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
)

// eraseOwnCopies erases what the cluster has of the erasures among some records that overrule. That is done before they
// are stored, so that repeating an interrupted request finishes it.
func (w *Writer) eraseOwnCopies(ctx context.Context, req Request, records []v1.RestoreRecord) error {
	for _, record := range records {
		if !record.Overrule {
			continue
		}

		entry, _, err := decodeRecord(record.Record)
		part, isErasure := entry.(*assertion.Erasure)
		if err != nil || !isErasure || part.Validate() != nil || !part.Erases() { // the restore refuses what is invalid
			continue
		}
		if err := w.eraseOwnCopiesOf(ctx, req, part); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) eraseOwnCopiesOf(ctx context.Context, req Request, part *assertion.Erasure) error {
	x := erasureRun{config: &w.config, by: req, id: strings.ToLower(rand.Text()[:16])}
	plan := new(erasure.Plan)
	err := x.withoutPublishing(ctx, func(view View) error {
		stored, err := view.Erasures()
		if err != nil {
			return err
		}

		var earlier []*assertion.Erasure
		for _, known := range stored {
			if known.Entry.ID != part.ID {
				continue
			}
			if known.Entry.Part == part.Part {
				return nil
			}
			earlier = append(earlier, known.Entry)
		}

		plan, err = erasure.OfForeign(ctx, view, part, earlier)
		return err
	})
	if err != nil {
		return err
	}

	ctx = context.WithoutCancel(ctx)
	if err := x.discard(ctx, plan.Stages); err != nil {
		return err
	}
	return x.write(ctx, plan.Parts(x.id, part.Reason, 0))
}
