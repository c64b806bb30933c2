package ingest

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/query"
)

// settleIf stores one decision that has a condition. A refusal tells what was decided instead.
func (w *write) settleIf(s *assertion.Settlements) (*v1.AssertResponse, error) {
	if err := w.addBases(s); err != nil {
		return nil, err
	}
	return w.putIf(s)
}

// putIf is settleIf for a decision that has its basis.
func (w *write) putIf(s *assertion.Settlements) (*v1.AssertResponse, error) {
	s.Scope = w.scope()
	answer, err := w.put(s)
	if err == nil || fault.Of(err).Code != v1.CodeDecisionOutdated {
		return answer, err
	}
	refusal := *fault.Of(err)
	err = w.readAfter(answer.Index, func(r query.Reader) (err error) {
		if err := checkLastDecisions(r, s); err != nil { // no decision has a lost index, so the log has refused it
			return err
		}
		refusal.Decision, err = r.LastDecision(s.Decisions[0].Subject, s.Decisions[0].Predicate)
		return err
	})
	if err != nil && fault.Of(err).Code == v1.CodeHistoryMismatch {
		return answer, err
	}

	switch d := refusal.Decision; {
	case err != nil: // the refusal is certain, even if its cause cannot be read now
	case d == nil:
		refusal.Detail = "nothing was ever decided on this question, so its last decision is 0"
	default:
		refusal.Detail = describeDecision(d)
	}
	return answer, &refusal
}

func describeDecision(d *v1.PastDecision) string {
	what := "reopened"
	if d.Value != nil {
		what = fmt.Sprintf("settled on %q", fault.Excerpt(series.Decided(d.Values(), assertion.ObjectValue.String)))
	}
	what += unixtime.Until(d.ValidUntil)
	if who := v1.Attribution(d.By, d.Authority); who != "" {
		what += " " + who
	}
	return fmt.Sprintf("the question was %s at %s, in the log entry %d: %q", what,
		time.Unix(int64(d.At), 0).UTC().Format(time.RFC3339), d.LogIndex, fault.Excerpt(d.Reason))
}

// checkLastDecisions refuses conditions that name a decision which a restore has lost.
func checkLastDecisions(r query.Reader, s *assertion.Settlements) error {
	for i := range s.Decisions {
		if err := r.View.SkippedRanges().Check(s.Decisions[i].LastDecision); err != nil {
			return lostIndex("last_decision", err)
		}
	}
	return nil
}

// scope is the prefix of the subjects that the request may see.
func (w *write) scope() string { return cmp.Or(w.Scope, auth.Scope(w.Key)) }

// readAfter reads a state that includes a log index.
func (w *write) readAfter(index uint64, read func(query.Reader) error) error {
	return w.config.Engine.With(w.waitContext(), query.Options{Scope: w.scope(), Consistency: cluster.Consistency{Level: cluster.Local, MinIndex: index}}, read)
}

// SettleAll stores those of several decisions whose conditions hold, in one log entry.
func (w *Writer) SettleAll(ctx context.Context, req Request, s *assertion.Settlements) (*v1.DecidedResponse, error) {
	return w.begin(ctx, req).settleAll(s)
}

func (w *write) settleAll(s *assertion.Settlements) (*v1.DecidedResponse, error) {
	if err := cmp.Or(w.mayStore(s), w.validate(s)); err != nil {
		return nil, err
	}
	if err := w.readAfter(0, func(r query.Reader) error { return checkLastDecisions(r, s) }); err != nil {
		return nil, err
	}
	if err := w.addBases(s); err != nil {
		return nil, err
	}
	s.Scope = w.scope()

	unchanged, checked, err := w.unchangedDecisions(s)
	if err != nil {
		return nil, err
	}
	answer := &v1.AssertResponse{Index: checked}
	if len(unchanged.Decisions) > 0 {
		answer, err = w.put(unchanged)
	}
	if err != nil && fault.Of(err).Code != v1.CodeDecisionOutdated {
		return nil, err
	}

	out := &v1.DecidedResponse{Index: answer.Index}
	err = w.readAfter(answer.Index, func(r query.Reader) (err error) {
		out.Results, err = decisionResults(r, s, answer)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%w: the decisions are in the log, but what became of each cannot be read (%w)", cluster.ErrOutcomeUnknown, err)
	}
	return out, nil
}

// decisionResults reads what the log entry of an answer did with each decision.
func decisionResults(r query.Reader, s *assertion.Settlements, answer *v1.AssertResponse) (results []v1.DecisionResult, err error) {
	var stored []assertion.Recorded[*assertion.Settlement]
	if answer.Status == v1.StatusCreated {
		if stored, err = r.StoredIn(answer.Index); err != nil {
			return nil, err
		}
	}
	for i := range s.Decisions {
		d := s.Settlement(i)
		result := v1.DecisionResult{Subject: d.Subject, Predicate: d.Predicate, Status: v1.StatusCreated}
		at := slices.IndexFunc(stored, func(e assertion.Recorded[*assertion.Settlement]) bool {
			return e.Entry.Subject == d.Subject && reflect.DeepEqual(e.Entry, d)
		})
		if at >= 0 {
			results, stored = append(results, result), stored[at+1:]
			continue
		}
		if result.Decision, err = r.LastDecision(d.Subject, d.Predicate); err != nil {
			return nil, err
		}
		result.Status = v1.StatusRefused
		if history.Repeats(d, result.Decision) {
			result.Status = v1.StatusExists
		}
		results = append(results, result)
	}
	return results, nil
}

// UndoDecision undoes a decision and those that were made with it, except where somebody has decided since.
func (w *Writer) UndoDecision(ctx context.Context, req Request, undo *v1.UndoDecisionRequest) (*v1.DecidedResponse, error) {
	req.Verbatim = true // a decision comes back with the meaning and the basis that it had
	write := w.begin(ctx, req)
	named := &assertion.Settlement{Subject: undo.Subject, Predicate: undo.Predicate, Reason: undo.Reason, By: undo.By}
	if err := cmp.Or(named.Normalize(), write.mayStore(named), named.Validate()); err != nil {
		return nil, err
	}
	var undoing []assertion.ConditionalSettlement
	var earlierReason string
	err := w.config.Engine.With(write.waitContext(), query.Options{Scope: write.scope()}, func(r query.Reader) (err error) {
		undoing, earlierReason, err = r.UndoDecisions(assertion.Question{Subject: named.Subject, Predicate: named.Predicate}, undo.LogIndex)
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(undoing) == 0 {
		return nil, &fault.Error{Code: v1.CodeTargetNotFound, Field: "log_index", Detail: "this log entry has no decision on the question",
			Fix: "take the log index from GET /v1/decisions/history"}
	}
	// Answers and proofs show the reason, which must still say why the value is right.
	if both := assertion.RestoredReason(earlierReason, named.Reason); earlierReason != "" && len(both) <= assertion.MaxReasonBytes {
		named.Reason = both
	}
	out := new(v1.DecidedResponse)
	for len(undoing) > 0 {
		n := decisionsPerEntry(undoing)
		part, err := write.settleAll(&assertion.Settlements{Decisions: undoing[:n], Reason: named.Reason, By: named.By})
		if err != nil {
			return nil, err
		}
		out.Results, out.Index, undoing = append(out.Results, part.Results...), part.Index, undoing[n:]
	}
	return out, nil
}

// decisionsPerEntry is how many decisions go into one log entry. Earlier values may be longer than those that
// replaced them.
func decisionsPerEntry(decisions []assertion.ConditionalSettlement) (n int) {
	for room := assertion.MaxSettlementsBytes; n < min(len(decisions), assertion.MaxSettlements) && room > 0; n++ {
		d := &decisions[n]
		room -= len(d.Subject) + len(d.Predicate) + len(d.Evidence)*len(assertion.Hash{})
		decision := (&assertion.Settlements{Decisions: decisions}).Settlement(n)
		room -= decision.State().Claims() * len(assertion.Hash{})
		for _, v := range decision.Standing() {
			room -= len(v.Value.String())
		}
	}
	return n
}
