package ingest

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/tracing"
)

// writeResult is what became of the entries of one request; Index is as in
// cluster.WriteResult.
type writeResult struct {
	Index   uint64
	Results []limits.EntryResult // parallel to the entries
}

// store takes verified entries through charging and inspection to the cluster. An entry that a
// quota refuses says so in its result, and the others go on, unless the write is allOrNothing.
func (w *write) store(entries []assertion.Entry) (out writeResult, err error) {
	if err := w.parseImportHeader(); err != nil {
		return out, err
	}
	ctx, span := tracing.Start(w.waitContext(), w.config.Tracer, "admit")
	bill := limits.Write{Entries: entries, Bytes: w.Bytes, Lines: int64(max(w.lines, 1)), Nonce: w.Nonce, Timestamp: w.Timestamp}
	out.Results, err = w.Account.AdmitWrite(ctx, bill)
	if err == nil && w.allOrNothing {
		err = firstRefusal(out.Results)
	}
	if err == nil {
		err = w.inspect(ctx, entries, out.Results)
	}
	fault.EndSpan(span, err)
	if err == nil {
		out.Index, err = w.propose(entries, out.Results)
	}
	w.Account.FinishWriteCharge(out.Results, err)
	if err == nil && len(w.sourceNames) > 0 {
		if err := w.registerSourceNames(entries, out.Results); err != nil {
			w.config.Logger.WarnContext(ctx, "claims are stored, but not the names of their sources", "error", err)
		}
	}
	return out, err
}

func firstRefusal(results []limits.EntryResult) error {
	for i := range results {
		if results[i].Refused != nil {
			return results[i].Refused
		}
	}
	return nil
}

// propose hands the entries that were let in to the store, notes in results what
// became of them, and counts the claims that were stored.
func (w *write) propose(entries []assertion.Entry, results []limits.EntryResult) (index uint64, err error) {
	if w.conditional != nil {
		return w.proposeConditional(results)
	}

	checked, err := w.findExpired(entries)
	if err != nil {
		return 0, err
	}

	sent, indexes := make([]assertion.Entry, 0, len(entries)), make([]int, 0, len(entries))
	for i, e := range entries {
		if results[i].Refused != nil {
			continue
		}
		if claim, ok := e.(*assertion.Assertion); ok && w.expired[claim] {
			results[i].Result, results[i].Admission.Findings = cluster.Result{Outcome: cluster.Exists, Hash: claim.ContentHash()}, nil
			continue
		}
		if claim, ok := e.(*assertion.Assertion); ok {
			results[i].Admission.First = w.signers.firsts[claim]
		}
		if w.corrected != nil { // let in as its claim is
			e = w.corrected
		}
		if !results[i].Admission.Plain() {
			e = &assertion.Admitted{Entry: e, Admission: results[i].Admission}
		}
		sent, indexes = append(sent, e), append(indexes, i)
	}
	if len(sent) == 0 {
		return checked, nil
	}
	written, err := w.send(sent...)
	if err != nil {
		return 0, err
	}
	for j, i := range indexes {
		r := &results[i]
		r.Result = written.Results[j]
		switch {
		case !r.Outcome.Stored():
			r.Admission.Findings = nil // of what was stored before
		case entries[i].Kind() == assertion.KindAssertion:
			w.metrics.stored(&r.Admission)
		}
	}
	return written.Index, nil
}

// send hands entries to the store, and returns a result for each.
func (w *write) send(entries ...assertion.Entry) (cluster.WriteResult, error) {
	ctx := w.waitContext()
	if !w.gathering.IsZero() {
		ctx = cluster.WithGathering(ctx, w.gathering)
	}

	written, err := w.config.Store.Write(ctx, w.Caller, entries...)
	switch {
	case err != nil && ctx.Err() != nil && !fault.FromCluster(err):
		return written, fmt.Errorf("%w: the node did not answer in time (%w)", cluster.ErrOutcomeUnknown, err)
	case err == nil && len(written.Results) != len(entries):
		return written, fmt.Errorf("%w: the store answered %d outcomes for %d entries", cluster.ErrOutcomeUnknown, len(written.Results), len(entries))
	}
	return written, err
}

// Put validates and stores one entry that is not a claim, such as a vote. If the write was
// processed and the entry refused, the error comes with a response that has only the log index.
func (w *Writer) Put(ctx context.Context, req Request, entry assertion.Entry) (*v1.AssertResponse, error) {
	return w.begin(ctx, req).validateAndPut(entry)
}

func (w *write) validateAndPut(entry assertion.Entry) (*v1.AssertResponse, error) {
	if err := w.mayStore(entry); err != nil {
		return nil, err
	}
	if err := w.traceVerification(func() error { return w.validate(entry) }); err != nil {
		return nil, err
	}
	if decision, ok := entry.(*assertion.Settlement); ok {
		if w.UnchangedSince != nil {
			return w.settleUnchanged(decision, nil)
		}
		return w.settle(decision)
	}
	if decision, ok := entry.(*assertion.Settlements); ok {
		if w.UnchangedSince != nil {
			return w.settleUnchanged(decision.Settlement(0), &decision.Decisions[0].LastDecision)
		}
		return w.settleIf(decision)
	}
	if status, ok := entry.(*assertion.SourceStatus); ok {
		return w.setStatus(status)
	}
	if description, ok := entry.(*assertion.Schema); ok {
		return w.describe(description)
	}
	if alias, ok := entry.(*assertion.Alias); ok {
		return w.setAlias(alias)
	}
	return w.put(entry)
}

// traceVerification runs the verification of signatures in a span of its own.
func (w *write) traceVerification(verify func() error) error {
	_, span := tracing.Start(w.ctx, w.config.Tracer, "verify")
	err := verify()
	fault.EndSpan(span, err)
	return err
}

// put stores one verified entry and reports what became of it. Entries that go along with it are
// written in the same request, and the quota must suffice for all of them.
func (w *write) put(entry assertion.Entry, along ...assertion.Entry) (*v1.AssertResponse, error) {
	w.allOrNothing = len(along) > 0
	result, err := w.store(append([]assertion.Entry{entry}, along...))
	if err != nil {
		return nil, err
	}
	answer := &v1.AssertResponse{Index: result.Index}
	outcome := result.Results[0]
	if outcome.Refused != nil {
		return answer, outcome.Refused
	}
	if w.describedBefore > 0 && outcome.Outcome == cluster.Outdated {
		return answer, errSchemasChanged
	}
	if w.corrected != nil && (outcome.Outcome == cluster.NotOwner || outcome.Outcome == cluster.TargetNotFound) {
		entry = w.corrected.Supersessions[0] // the claim itself is no transition
	}
	if f := entryRefusal(entry, outcome.Outcome); f != nil {
		return answer, f
	}
	answer.Hash, answer.Status, answer.Findings = outcome.Hash, status(outcome.Outcome), outcome.Admission.Findings
	if len(w.expired) > 0 {
		answer.Counts, answer.WhyNot = new(false), whyExpired()
		return answer, nil
	}
	w.judge(entry, answer)
	if claim, ok := entry.(*assertion.Assertion); ok && answer.Status != v1.StatusQuarantined {
		w.addHints(claim, answer)
	}
	if alias, ok := entry.(*assertion.Alias); ok && alias.Removed {
		w.warnStillJoined(alias, answer)
	} else if ok && !w.staged() {
		w.warnOfAlias(alias, answer)
	}
	if d, ok := entry.(*assertion.Schema); ok && !d.Removed {
		w.warnOfDescription(d, answer)
	}
	return answer, nil
}
