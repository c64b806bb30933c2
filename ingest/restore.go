package ingest

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// Restore puts records of a backup into the log of a running cluster. It only adds: what the
// cluster has recorded since the backup stays in effect.
func (w *Writer) Restore(ctx context.Context, req Request, records [][]byte) (*v1.RestoreResponse, error) {
	restore, answer := w.begin(ctx, req), &v1.RestoreResponse{Refused: []v1.RestoreRefusal{}}
	var entries []assertion.Entry
	var indexes []int
	err := w.config.Open.With(ctx, cluster.Consistency{}, func(view View) (err error) {
		entries, indexes, err = restore.restorable(view, records, answer)
		return err
	})
	if err == nil && len(entries) > 0 {
		err = restore.writeRestored(entries, indexes, answer)
	}
	if err != nil {
		return nil, err
	}
	return answer, nil
}

// restorable are the entries of records that are to be put into the log, with
// their indexes among the records. The rest is counted in the answer.
func (w *write) restorable(view View, records [][]byte, answer *v1.RestoreResponse) (entries []assertion.Entry, indexes []int, err error) {
	decisions, aliases, copied := histories[*assertion.Settlement]{}, histories[*assertion.Alias]{}, copiedBlocks{writer: w.Writer, view: view}
	for i, record := range records {
		e, admission, err := decodeRecord(record)
		if err == nil {
			err = w.validateRestored(e)
		}
		if err != nil {
			answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: i, Code: fault.Of(err).Code, Detail: fault.Of(err).Detail})
			continue
		}
		exists := false
		switch e := e.(type) {
		case *assertion.Source, *assertion.SourceStatus, *assertion.Label, *assertion.Seeds, *assertion.Decision, *assertion.Predicate:
			exists, err = view.HasEntryOn(e) // the newest counts, and what the cluster has is newer
		case *assertion.Settlement:
			exists, err = decisions.mustSkip([2]string{e.Subject, e.Predicate}, e, func() ([]assertion.Recorded[*assertion.Settlement], error) {
				return view.SettlementsOn(e.Subject, e.Predicate)
			})
		case *assertion.Alias: // a single one has no history, so the cluster keeps its own
			exists, err = aliases.mustSkip([2]string{e.Name, e.Canonical}, e, func() ([]assertion.Recorded[*assertion.Alias], error) { return view.AliasHistory(e) })
		case *assertion.Erasure:
			exists, err = copied.adapt(e)
		}
		if err != nil {
			return nil, nil, err
		}
		if exists {
			answer.Existing++
			continue
		}
		// Whatever key a record names, this cluster has verified only that of the request.
		if review, ok := e.(*assertion.Decision); ok {
			review.Reviewer = auth.Actor(w.Key)
		}
		if needsAttribution(e) {
			admission.Authority = ""
			if w.Key != nil {
				admission.Authority = w.Key.ID
			}
		} else if e.Kind() == assertion.KindSource { // its authority says whose description it is
			if !scope.IsPrefix(admission.Authority) {
				admission.Authority = ""
			}
		} else if admission.Authority != "" || e.Kind() == assertion.KindAct {
			admission.Authority = auth.Actor(w.Key)
		}
		if !admission.Plain() {
			e = &assertion.Admitted{Entry: e, Admission: admission}
		}
		entries, indexes = append(entries, e), append(indexes, i)
	}
	return entries, indexes, nil
}

// histories compare the entries of a request with those that the cluster has on the same two names.
type histories[E assertion.Entry] map[[2]string]*history[E]

type history[E assertion.Entry] struct {
	unmatched []assertion.Recorded[E]
	differs   bool
}

// mustSkip reports whether a restored entry must stay out. A request brings a history from its beginning,
// and may add to it only if the cluster has nothing but that beginning.
func (all histories[E]) mustSkip(names [2]string, e E, read func() ([]assertion.Recorded[E], error)) (bool, error) {
	if all[names] == nil {
		stored, err := read()
		if err != nil {
			return false, err
		}
		all[names] = &history[E]{unmatched: stored}
	}
	h := all[names]
	if len(h.unmatched) == 0 {
		return h.differs, nil
	}
	h.differs, h.unmatched = h.differs || !reflect.DeepEqual(h.unmatched[0].Entry, e), h.unmatched[1:]
	return true, nil
}

// decodeRecord reads an entry as the log holds it.
func decodeRecord(record []byte) (e assertion.Entry, admission assertion.Admission, err error) {
	kind, record, admission, err := assertion.OpenEntry(record)
	if err != nil {
		return nil, admission, err
	}
	admission.Work = nil // what was admitted once needs no proof
	admission.Act = nil  // the node says who acts
	admission.Member = nil
	switch kind {
	case assertion.KindAssertion:
		a, _, err := assertion.DecodeRecord(record)
		if err == nil {
			a.DropOwnerless()
		}
		return a, admission, err
	case assertion.KindVote, assertion.KindEpoch, assertion.KindSupersession, assertion.KindEndorsement, assertion.KindSource, assertion.KindSourceStatus,
		assertion.KindAlias, assertion.KindLabel, assertion.KindSeeds, assertion.KindDecision, assertion.KindAPIKey,
		assertion.KindPredicate, assertion.KindSettlement, assertion.KindErasure, assertion.KindTombstone, assertion.KindAct, assertion.KindImportStep,
		assertion.KindSuccession, assertion.KindRevocation:
		e, err = assertion.DecodeEntry(kind, record)
		return e, admission, err
	}
	return nil, admission, &assertion.Error{Code: assertion.CodeRecordInvalid, Detail: fmt.Sprintf("entries of the kind %s are the cluster's own", kind), Fix: "leave them out"}
}

// validateRestored checks an entry as one that comes anew, its signatures included.
func (w *write) validateRestored(e assertion.Entry) error {
	if act, ok := e.(*assertion.Act); ok {
		return act.Validate()
	}
	if err := w.validate(e); err != nil {
		return err
	}
	if v, ok := e.(*assertion.Revocation); ok && v.After != nil && v.Voids == nil {
		return &assertion.Error{Code: assertion.CodeKeyChangeInvalid, Field: "after", Detail: "a point in another log says nothing here", Fix: "list the records that the revocation voids"}
	}
	if claim, ok := e.(*assertion.Assertion); ok {
		return claim.Verify(w.verification())
	}
	return nil
}

// writeRestored writes entries and counts what became of them.
func (w *write) writeRestored(entries []assertion.Entry, indexes []int, answer *v1.RestoreResponse) error {
	caller := w.Caller
	caller.Act = &assertion.Act{Topic: assertion.ActRestore, Action: "add", Detail: fmt.Sprintf("records sent: %d", len(entries))}
	result, err := w.config.Store.Write(w.ctx, caller, entries...)
	if err != nil {
		return err
	}
	answer.Index = result.Index
	// Imports send decisions and descriptions one by one, and posting those logs no warning either.
	level := slog.LevelDebug
	for i, r := range result.Results {
		inner := entries[i]
		if admitted, ok := inner.(*assertion.Admitted); ok {
			inner = admitted.Entry
		}
		if !needsAttribution(inner) {
			level = slog.LevelWarn
		}
		f := entryRefusal(inner, r.Outcome)
		switch {
		case inner.Kind() == assertion.KindAct: // the counts are of data
		case r.Outcome == cluster.Outdated, r.Outcome == cluster.Erased: // the cluster knows better
			answer.Existing++
		case f != nil:
			answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: indexes[i], Code: f.Code, Detail: f.Detail})
		case r.Outcome.Stored():
			answer.Added++
		default:
			answer.Existing++
		}
	}
	w.config.Logger.Log(w.ctx, level, "records of a backup were restored", "added", answer.Added, "existing", answer.Existing, "refused", len(answer.Refused), "index", answer.Index, "by", auth.Actor(w.Key))
	return nil
}
