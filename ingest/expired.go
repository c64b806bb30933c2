package ingest

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// A claim that may have expired is kept out of the log if it would bring back a retracted value
// (expiry.Replacements). Its write succeeds, as if the claim had expired again at once.

// whyExpired is the reason in the result of such a claim.
func whyExpired() *v1.WhyNot {
	return &v1.WhyNot{Reason: v1.ReasonExpired,
		Detail: "the claim is dated in a past that has expired, and what replaced it there was retracted, so it is not kept",
		Fix:    "if the value holds, state it with a current date"}
}

// findExpired notes which of some entries are such claims. It returns the log index at which it has found any, or 0.
func (w *write) findExpired(entries []assertion.Entry) (index uint64, _ error) {
	state, now := w.config.Store.ExpirySetting(), w.config.Now()
	var dated []*assertion.Assertion
	for _, e := range entries {
		if claim, ok := e.(*assertion.Assertion); ok && state.MayHaveExpired(claim, now) && !w.restates(claim) {
			dated = append(dated, claim)
		}
	}
	if len(dated) == 0 {
		return 0, nil
	}

	// The retraction may have gone through another node a moment ago.
	err := w.config.Open.With(w.waitContext(), cluster.Consistency{Level: cluster.Linearizable}, func(v View) (err error) {
		w.expired, err = v.WouldRevive(dated)
		if len(w.expired) > 0 {
			index = v.Applied().Index
		}
		return err
	})
	return index, err
}

// restates reports whether a claim is a correction or a row of an edition. Neither ever expires, and both are
// meant to say what holds now, whatever their dates.
func (w *write) restates(claim *assertion.Assertion) bool {
	return w.corrected != nil || w.Staged && !claim.Complete()
}

// reportExpired gives the expired claims of a batch their reason, and returns the others with their indexes in results.
func (w *write) reportExpired(claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) (others []*assertion.Assertion, at []int) {
	if len(w.expired) == 0 {
		return claims, indexes
	}

	for i, claim := range claims {
		if result := &results[indexes[i]]; w.expired[claim] && result.Status != v1.StatusRefused {
			result.Counts, result.WhyNot = new(false), whyExpired()
			continue
		}
		others, at = append(others, claim), append(at, indexes[i])
	}
	return others, at
}

// leaveOutExpired takes the expired claims out of a log entry, and counts them as existing.
func (r *restore) leaveOutExpired(entry *logEntry, view View) error {
	r.thinned = view.Expiry().Expired > 0
	if !r.thinned {
		return nil
	}

	var claims []*assertion.Assertion
	for _, item := range entry.items {
		if claim, ok := item.entry.(*assertion.Assertion); ok && len(item.admission.Findings) == 0 { // one with findings never expires
			claims = append(claims, claim)
		}
	}
	expired, err := view.WouldRevive(claims)
	if err != nil {
		return err
	}

	r.answer.Existing += len(expired)
	entry.items = slices.DeleteFunc(entry.items, func(item restoredItem) bool {
		claim, _ := item.entry.(*assertion.Assertion)
		return expired[claim]
	})
	return nil
}

// retractsExpired reports whether a record retracts a claim that leaveOutExpired has taken out, perhaps in an earlier
// request. A log has the claims that it retracts, and one that is missing for another reason was refused itself.
func (r *restore) retractsExpired(e assertion.Entry, outcome cluster.Outcome) bool {
	s, ok := e.(*assertion.Supersession)
	return ok && s.Type == assertion.Retracts && outcome == cluster.TargetNotFound && r.thinned
}
