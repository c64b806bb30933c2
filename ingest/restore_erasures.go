package ingest

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// Held finds those tombstones and erasures of another log whose claims the cluster still stores. It writes nothing.
func (w *Writer) Held(ctx context.Context, records []v1.RestoreRecord) (*v1.RestoreResponse, error) {
	answer := &v1.RestoreResponse{Refused: []v1.RestoreRefusal{}}
	x := erasureRun{config: &w.config}
	err := x.withoutPublishing(ctx, func(view View) error {
		for i, record := range records {
			entry, _, err := decodeRecord(record.Record)
			if err != nil {
				why := fault.Of(err)
				answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: i, Code: why.Code, Detail: why.Detail})
				continue
			}

			held, err := holdsClaimsOf(ctx, view, entry)
			if err != nil {
				return err
			}
			if held {
				answer.Held = append(answer.Held, i)
			}
		}
		return nil
	})
	return answer, err
}

func holdsClaimsOf(ctx context.Context, view View, entry assertion.Entry) (bool, error) {
	switch e := entry.(type) {
	case *assertion.Tombstone:
		_, err := view.Get(e.Hash)
		if errors.Is(err, cluster.ErrNotFound) || errors.Is(err, cluster.ErrErased) {
			return false, nil
		}
		return err == nil, err
	case *assertion.Erasure:
		plan, err := erasure.ByNames(ctx, view, e.Names, e.Blocks...)
		if err == nil && len(plan.Claims) == 0 {
			plan, err = erasure.ByPrefixes(ctx, view, e.Blocks)
		}
		return err == nil && len(plan.Claims) > 0, err
	}
	return false, nil
}

// eraseOwnCopies erases what the cluster has of the erasures among some records that overrule. That is done before they
// are stored, so that repeating an interrupted request finishes it.
func (w *Writer) eraseOwnCopies(ctx context.Context, req Request, records []v1.RestoreRecord) error {
	for _, record := range records {
		if !record.Overrule {
			continue
		}

		entry, _, err := decodeRecord(record.Record)
		part, isErasure := entry.(*assertion.Erasure)
		if err != nil || !isErasure || part.Validate() != nil || !part.Erases() && !record.ByName { // the restore refuses what is invalid
			continue
		}
		if err := w.eraseOwnCopiesOf(ctx, req, part, record.ByName); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) eraseOwnCopiesOf(ctx context.Context, req Request, part *assertion.Erasure, byName bool) error {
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

		plan, err = erasure.OfForeign(ctx, view, part, earlier, byName)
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
