package fsm

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// ErasedResults returns the results of the entries that this node knows to be erased, by their
// place among the entries. A node that cannot read its state knows of none.
func (f *FSM) ErasedResults(entries []assertion.Entry) map[int]cluster.Result {
	f.mu.RLock()
	defer f.mu.RUnlock() // a rewrite must not close the database meanwhile
	db := f.db
	if db == nil {
		return nil
	}
	results, _ := db.ErasedResults(entries) // applying refuses them too, and the index reports damage itself
	return results
}

// LogHoldsErased reports whether some entries of the log may hold anything that an erasure has removed since, or would
// have removed if it had been stored.
//
// Errors: cluster.ErrLogGap if one of those entries is gone.
func (f *FSM) LogHoldsErased(ctx context.Context, logs raft.LogStore, first, last uint64) (bool, error) {
	view, err := f.View()
	if err != nil {
		return false, err
	}
	defer view.Close()

	through, err := view.PurgeIndex() // no later entry holds erased content
	if err != nil || through < first {
		return false, err
	}
	last = min(last, through)

	holds, err := redactsWithin(view, first, last)
	for at := first; at <= last && !holds && err == nil; at++ {
		if ctx.Err() != nil {
			return false, context.Cause(ctx)
		}
		var entry raft.Log
		if err := logs.GetLog(at, &entry); err != nil {
			return false, fmt.Errorf("%w: entry %d cannot be read any more: %w", cluster.ErrLogGap, at, err)
		}
		holds, err = entryHoldsErased(view, &entry)
	}
	return holds, err
}

// redactsWithin reports whether an erasure names a record of some log entries by its position. That is the only
// trace of one that has lost just the name of its author.
func redactsWithin(view *index.View, first, last uint64) (bool, error) {
	erasures, err := view.Erasures()
	if err != nil {
		return false, err
	}

	within := func(r assertion.Redaction) bool { return first <= r.Position.Index && r.Position.Index <= last }
	return slices.ContainsFunc(erasures, func(e assertion.Recorded[*assertion.Erasure]) bool {
		return slices.ContainsFunc(e.Entry.Redactions, within)
	}), nil
}

func entryHoldsErased(view *index.View, entry *raft.Log) (bool, error) {
	if entry.Type != raft.LogCommand {
		return false, nil
	}
	c, err := decodeCommand(entry.Data)
	if err != nil {
		return false, err
	}

	for _, record := range c.records {
		erased, err := recordIsErased(view, record)
		if err != nil || erased {
			return erased, err
		}
	}
	return false, nil
}

func recordIsErased(view *index.View, record []byte) (bool, error) {
	if len(record) == 0 {
		return false, errMalformed
	}
	kind, record, admission, err := assertion.OpenEntry(record)
	if err != nil {
		return false, err
	}

	// An erasure removes staged records by discarding their stage, and does not name them.
	waits := false
	if member := admission.Member; member != nil && member.Staged {
		stage, err := view.Stage(member.Import)
		if err != nil {
			return false, err
		}
		if stage != nil && stage.State == cluster.Discarded {
			return true, nil
		}
		waits = stage != nil && (stage.State == cluster.Open || stage.State == cluster.Publishing) // erasures search those
	}

	var e assertion.Entry
	if kind == assertion.KindAssertion {
		e, _, err = assertion.DecodeRecord(record)
	} else {
		e, err = assertion.DecodeEntry(kind, record)
	}
	if err != nil {
		return false, err
	}

	erased, err := view.EntryErased(e)
	if err != nil || erased || waits {
		return erased, err
	}
	return lacksClaimOf(view, e)
}

// lacksClaimOf reports whether an entry has a claim that is not stored, such as one that was refused when it was
// applied. No erasure could find that claim, so it may be about anybody who was erased.
func lacksClaimOf(view *index.View, e assertion.Entry) (bool, error) {
	var claims []*assertion.Assertion
	switch e := e.(type) {
	case *assertion.Assertion:
		claims = append(claims, e)
	case *assertion.Correction:
		claims = append(claims, e.Claim)
	case *assertion.Transaction:
		claims = e.Claims
	}

	for _, claim := range claims {
		_, err := view.Get(claim.ContentHash())
		if errors.Is(err, cluster.ErrNotFound) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
	}
	return false, nil
}
