package console

import (
	"errors"
	"net/http"
	"net/url"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

type rulesView struct {
	*v1.DecisionReport
	// InForce are the descriptions that have a standing rule, and Next the address that looks at further predicates.
	InForce []*assertion.Predicate
	Next    string
}

// rulesPage lists the rules in force, previews those on offer, and shows how lenses and sources would have done on
// the decisions.
func rulesPage(v *visit) (*page, error) {
	report, err := v.api.DecisionReport(v.ctx, client.DecisionReportQuery{Consistency: v.consistency()})
	if err != nil {
		return nil, err
	}
	view := &rulesView{DecisionReport: report}
	if !v.Leaderless {
		err = view.addRulesInForce(v)
	}
	return &page{Template: "rules", Title: "Standing rules", Data: view}, err
}

func (view *rulesView) addRulesInForce(v *visit) error {
	found, err := v.api.Predicates(v.ctx, v.Param("cursor"), v1.MaxLimit)
	if err != nil {
		return err
	}
	for _, p := range found.Predicates {
		d := p.Description
		if d == nil || d.Name != p.Name { // an alias has the description of its predicate
			continue
		}
		if len(d.Prefer) > 0 || d.Lens != "" {
			view.InForce = append(view.InForce, d)
		}
	}
	view.Next = v.next(found.Next)
	return nil
}

func acceptRule(v *visit, form url.Values) error {
	_, err := v.api.AcceptRule(v.ctx, form.Get("offer"), client.DecisionReportQuery{NoPreview: true})
	if errors.Is(err, client.ErrNotOnOffer) {
		return &refusal{http.StatusConflict, "That rule is not on offer any more, so nothing was stored."}
	}
	return err
}

// recentReport has the offers and the candidates that the review desk points to. It is empty if the report
// fails, because the desk works without it.
func (v *visit) recentReport() *v1.DecisionReport {
	if v.Describer() {
		if report, err := v.api.RecentDecisionReport(v.ctx, v.consistency()); err == nil {
			return report
		}
	}
	return new(v1.DecisionReport)
}

// addTests begins the queue with the questions that test the best candidate for a standing rule. It adds
// none if the filters select subjects or a source, since the questions may not pass them.
func (w *workView) addTests(candidates []v1.RuleCandidate) error {
	v, f := w.v, w.Filter
	i := slices.IndexFunc(candidates, func(c v1.RuleCandidate) bool { return f.Predicate == "" || f.Predicate == c.Predicate })
	if i < 0 || f.Subject != "" || f.Source != "" {
		return nil
	}
	w.Candidate = &candidates[i]
	for _, q := range w.Candidate.Questions {
		now, err := v.api.Answer(v.ctx, v.about(question{q.Subject, q.Predicate}, 0))
		if err != nil {
			return err
		}
		if now.Settled == nil { // a colleague may have been faster
			w.addDispute(answer{&now.Answer}, now.LastDecision)
		}
	}
	for i := range w.Disputes {
		w.Disputes[i].Tests = w.Candidate
	}
	return nil
}
