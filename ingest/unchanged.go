package ingest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
)

// A decision, a review or a change of a schema with UnchangedSince is stored only if what its author has read at that
// index still holds. This node checks that in the newest state. The log then refuses it if another decision or schema
// has come in between. A claim or another review in that moment is not noticed.

// checkIndex refuses a condition whose index is not in the log.
func (w *write) checkIndex(r query.Reader) error {
	since := *w.UnchangedSince
	if since > r.Index() {
		return lostIndex("unchanged_since", fmt.Errorf("%w: the log ends at %d, and not at %d or later", cluster.ErrNotInLog, r.Index(), since))
	}
	if err := r.View.SkippedRanges().Check(since); err != nil {
		return lostIndex("unchanged_since", err)
	}
	return nil
}

// checkNewest calls check with the newest state, if the request has a condition.
func (w *write) checkNewest(check func(query.Reader) error) error {
	if w.UnchangedSince == nil {
		return nil
	}

	return w.config.Engine.With(w.waitContext(), query.Options{Scope: w.scope(), At: w.config.Now()}, func(r query.Reader) error {
		if err := w.checkIndex(r); err != nil {
			return err
		}
		return check(r)
	})
}

// changedSince refuses a write, and says what its author has not seen.
func changedSince(format string, args ...any) *fault.Error {
	return &fault.Error{Code: v1.CodeChangedSince, Field: "unchanged_since", Detail: fmt.Sprintf(format, args...), Fix: fixOfConflict}
}

// questionChange returns the refusal of a decision whose question has been decided since, or has another answer.
// Without one, last is the log index of the question's last decision.
func (w *write) questionChange(r query.Reader, q assertion.Question) (refusal *fault.Error, last uint64, _ error) {
	decision, err := r.LastDecision(q.Subject, q.Predicate)
	if err != nil {
		return nil, 0, err
	}
	if decision != nil {
		last = decision.LogIndex
	}

	if last > *w.UnchangedSince {
		refusal = changedSince("%s", describeDecision(decision))
		refusal.Decision, refusal.Questions = decision, []assertion.Question{q}
		return refusal, last, nil
	}

	// Both are read as past states, so that a bound on a read cuts off the same claims.
	seen, err := answerAt(r, *w.UnchangedSince, q)
	if err != nil {
		return nil, 0, err
	}
	now, err := answerAt(r, r.Index(), q)
	if err != nil || now.Gist() == seen.Gist() {
		return nil, last, err
	}

	// It names no value, because the audit log would not record that as a read.
	refusal = changedSince("the question has other values, or another verdict, than at the log index %d", *w.UnchangedSince)
	refusal.Questions = []assertion.Question{q}
	return refusal, last, nil
}

func answerAt(r query.Reader, index uint64, q assertion.Question) (answer *v1.Answer, _ error) {
	err := r.WithPast(index, func(past query.Reader) (err error) {
		ask := query.Ask{Aliases: true, OmitPrevious: true}.About(q.Subject, q.Predicate)
		answer, err = past.AnswerOneOfMany(ask, query.ParsedDefaultLens)
		return err
	})
	if answer == nil {
		answer = &v1.Answer{Verdict: v1.VerdictNone}
	}
	return answer, err
}

// settleUnchanged stores one decision under the request's condition. last is the request's last_decision, or nil.
func (w *write) settleUnchanged(asked *assertion.Settlement, last *uint64) (*v1.AssertResponse, error) {
	s := asked.If(0)
	if err := w.addBases(s); err != nil { // first, so that the basis has no claim that the check has not seen
		return nil, err
	}

	var repeat *v1.AssertResponse
	err := w.checkNewest(func(r query.Reader) error {
		refusal, found, err := w.questionChange(r, assertion.Question{Subject: asked.Subject, Predicate: asked.Predicate})
		s.Decisions[0].LastDecision = *cmp.Or(last, &found)
		if err != nil || refusal == nil {
			return err
		}

		if !w.repeats(asked, refusal.Decision) {
			return refusal
		}
		repeat, err = storedBefore(r, refusal.Decision.LogIndex)
		return err
	})
	if err != nil || repeat != nil {
		return repeat, err
	}

	return w.putIf(s)
}

// repeats reports whether the request's own API key has made the same decision as the last one, which may be nil.
func (w *write) repeats(d *assertion.Settlement, last *v1.PastDecision) bool {
	return history.Repeats(d, last) && (w.Key == nil || last.Authority == w.Key.ID)
}

// storedBefore is the answer to the repeat of the decision in a log entry.
func storedBefore(r query.Reader, index uint64) (*v1.AssertResponse, error) {
	stored, err := r.StoredIn(index)
	if err != nil {
		return nil, err
	}

	answer := &v1.AssertResponse{Status: v1.StatusExists, Index: r.Index()}
	if len(stored) == 0 {
		return answer, nil
	}
	record, err := stored[len(stored)-1].Entry.MarshalBinary()
	answer.Hash = blake3.Sum256(record)
	return answer, err
}

// unchangedDecisions returns those of some decisions for which the request's condition holds, and the index of that check.
func (w *write) unchangedDecisions(s *assertion.Settlements) (_ *assertion.Settlements, index uint64, _ error) {
	kept := *s
	err := w.checkNewest(func(r query.Reader) error {
		kept.Decisions, index = nil, r.Index()
		for _, d := range s.Decisions {
			refusal, _, err := w.questionChange(r, assertion.Question{Subject: d.Subject, Predicate: d.Predicate})
			if err != nil {
				return err
			}
			if refusal == nil {
				kept.Decisions = append(kept.Decisions, d)
			}
		}
		return nil
	})
	return &kept, index, err
}

// checkReview refuses a review if the claim has had another one since. If that was an earlier try, it returns its answer.
func (w *write) checkReview(review *assertion.QuarantineReview) (repeat *v1.DecisionResponse, _ error) {
	err := w.checkNewest(func(r query.Reader) error {
		reviews, err := r.View.ReviewsOf(review.Claim)
		if err != nil || len(reviews) == 0 {
			return err
		}

		last := reviews[len(reviews)-1]
		if last.Commit.Index <= *w.UnchangedSince {
			return nil
		}
		if last.Entry.Approved != review.Approved || last.Entry.Reviewer != auth.Actor(w.Key) {
			return changedSince("the claim has been %s by %s: %q", last.Entry.Review(), last.Entry.Reviewer, fault.Excerpt(last.Entry.Reason))
		}

		repeat = &v1.DecisionResponse{Hash: review.Claim, Review: review.Review().String(), Status: v1.StatusExists, Index: r.Index()}
		return nil
	})
	return repeat, err
}

// checkFields refuses a new schema that would replace a field which has changed since the request's index.
func (w *write) checkFields(r query.Reader, p *assertion.Schema) error {
	if w.UnchangedSince == nil {
		return nil
	}
	if err := w.checkIndex(r); err != nil {
		return err
	}

	now, err := schemaOf(r, p.Name)
	if err != nil {
		return err
	}
	var seen *assertion.Schema
	err = r.WithPast(*w.UnchangedSince, func(past query.Reader) (err error) {
		seen, err = schemaOf(past, p.Name)
		return err
	})
	if err != nil {
		return err
	}

	changed, saved := descriptions.Difference(seen, now), descriptions.Difference(now, p.InForce())
	var both []string
	for _, field := range slices.Sorted(maps.Keys(saved)) {
		value, lost := changed[field]
		switch {
		case lost && value == nil:
			both = append(both, field+" was cleared")
		case lost:
			both = append(both, field+" was set to "+fault.Excerpt(fmt.Sprint(value)))
		}
	}
	if len(both) == 0 {
		return nil
	}
	return changedSince("the schema of %.80q has changed: %s", p.Name, strings.Join(both, ", "))
}

func schemaOf(r query.Reader, name string) (*assertion.Schema, error) {
	known, err := r.Descriptions(name)
	if err != nil {
		return nil, err
	}
	return descriptions.Editable(known, r.Descriptions)
}
