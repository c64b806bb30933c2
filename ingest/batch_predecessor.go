package ingest

import (
	"context"
	"errors"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// Predecessor is the last claim of a batch that is still being stored. A client that names it can send
// its next batch early: the node verifies that one meanwhile, and the log still has both in their order.
type Predecessor struct {
	Claim assertion.Hash
	// EarlierIndex is a log index from before the claim was sent. If the cluster had the claim by then,
	// its presence says nothing about the rest of its batch.
	EarlierIndex uint64
}

// awaitPredecessor returns once this node has applied the claim that the request must follow, if it names one.
func (w *write) awaitPredecessor() error {
	if w.After == nil {
		return nil
	}
	// The request's own time limit starts afterwards, so this wait must be shorter.
	ctx, cancel := context.WithTimeout(w.ctx, w.config.Timeout/2)
	defer cancel()
	refusal := &fault.Error{Code: v1.CodeTargetNotFound, Field: "after", Fix: "send the batch again without after, once the previous one is answered"}
	for {
		storedAt, applied, err := w.findPredecessor()
		switch {
		case err != nil:
			return err
		case storedAt > w.After.EarlierIndex:
			return nil
		case storedAt > 0:
			refusal.Detail = "the cluster had this claim already at after_index"
			return refusal
		}
		if w.config.Store.WaitApplied(ctx, applied+1) != nil {
			refusal.Detail = "the claim that the batch must follow was not stored in time"
			return refusal
		}
	}
}

// findPredecessor returns the log index of the claim, or 0 if the request cannot see it, and the index that this node has applied.
func (w *write) findPredecessor() (storedAt, applied uint64, err error) {
	err = w.config.Open.With(w.ctx, cluster.Consistency{Level: cluster.Local}, func(view View) error {
		applied = view.Applied().Index
		claim, err := view.Get(w.After.Claim)
		if errors.Is(err, cluster.ErrNotFound) || errors.Is(err, cluster.ErrErased) {
			return nil
		}
		if err == nil && strings.HasPrefix(claim.Subject, w.scope()) {
			storedAt = claim.Commit.Index
		}
		return err
	})
	return storedAt, applied, err
}
