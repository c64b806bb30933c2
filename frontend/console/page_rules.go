package console

import (
	"errors"
	"net/url"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

type rulesView struct {
	*v1.DecisionReport
	Rules []ruleOffer
	// InForce are the descriptions that have a standing rule, and Next the address that looks at further predicates.
	InForce []*assertion.Schema
	Next    string
}

// rulesPage lists the rules in force, previews those on offer, and shows how lenses and sources would have done on
// the decisions.
func rulesPage(v *visit) (*page, error) {
	report, err := v.api.DecisionReport(v.ctx, client.DecisionReportQuery{Consistency: v.consistency()})
	if err != nil {
		return nil, err
	}
	view := &rulesView{DecisionReport: report, Rules: ruleOffers(report.Offers)}
	if !v.Leaderless {
		err = view.addRulesInForce(v)
	}

	p := &page{Template: "rules", Title: "Standing rules", Data: view}
	if v.Leaderless { // until it can list the rules
		p.Poll = livePoll
	}
	return p, err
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

// prefersFirst reports whether a predicate has a standing rule that puts the source with a hash first.
func prefersFirst(p v1.Predicate, source string) bool {
	preferred := p.Description.Preferred()
	return len(preferred) > 0 && preferred[0].String() == source
}

func acceptRule(v *visit, form url.Values) error {
	known, err := v.api.PredicatesNamed(v.ctx, form["on"])
	if err != nil {
		return err
	}
	lacksRule := func(p v1.Predicate) bool {
		return !prefersFirst(p, form.Get("prefer")) && (p.Description == nil || p.Description.Lens != form.Get("offer"))
	}
	if len(known) > 0 && !slices.ContainsFunc(known, lacksRule) { // as after a first click
		return nil
	}

	report, err := v.api.DecisionReport(v.ctx, client.DecisionReportQuery{})
	if err != nil {
		return err
	}
	if err := checkEffects(form, slices.DeleteFunc(report.Offers, func(o v1.RuleOffer) bool { return o.ID != form.Get("offer") })); err != nil {
		return err
	}

	_, err = v.api.AcceptRule(v.asSeen(), form.Get("offer"), client.DecisionReportQuery{NoPreview: true})
	if errors.Is(err, client.ErrNotOnOffer) {
		return stale("that rule is not on offer any more")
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
