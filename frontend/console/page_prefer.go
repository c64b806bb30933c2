package console

import (
	"cmp"
	"net/url"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/series"
)

// rulesAtOnce bounds the predicates for which one preview offers a standing rule.
const rulesAtOnce = 40

var leftOutTexts = map[string]string{
	v1.LeftOutSilent:  "the source gives none of the values in dispute",
	v1.LeftOutSeveral: "the source gives several values, or the answer is a list",
	v1.LeftOutDenial:  "the source only denies a value",
	v1.LeftOutDecided: "there is a decision already, which is challenged",
	v1.LeftOutLarge:   "there are too many claims to tell what the source gives",
}

// preferView is the preview of settling many disputes on what one source gives.
type preferView struct {
	Filter            deskFilter
	Desk              string
	Prefer            assertion.Hash
	Source            string
	Total, Unexamined int
	// Predicates are those on which a standing rule is offered, and InForce those that have it already.
	Predicates, InForce []string
	// Rules are the offers for the first of them. RuleChanges adds up their previews, which RulesCut says are incomplete.
	Rules       []ruleOffer
	RuleChanges int
	RulesCut    bool
	// Challenged counts the disputes that have a decision, which no rule overturns.
	Challenged int
	// Changes counts the proposals that would change the answer.
	Changes   int
	Proposals []proposalRow
	LeftOut   []leftOutGroup
}

type proposalRow struct {
	v1.Proposal
	Question question
	// Key stands for the decision in the form, so that only what was shown is decided.
	Key string
}

type leftOutGroup struct {
	Why           string
	Count, Hidden int
	Questions     []question
}

func (v *visit) preview() (*preferView, error) {
	prefer, err := assertion.ParseHash(v.Param("prefer"))
	if err != nil {
		return nil, badRequest("Choose the source to prefer at the review desk.")
	}
	filter := v.deskFilter()
	found, err := v.api.DecisionPreview(v.ctx, filter.query(v), prefer)
	if err != nil {
		return nil, err
	}
	view := &preferView{Filter: filter, Desk: filter.address(), Prefer: prefer, Total: found.Total, Unexamined: found.Unexamined}
	if filter.Predicate != "" {
		view.Predicates = []string{filter.Predicate}
	}
	for _, p := range found.Proposals {
		d := p.Decision
		if filter.Predicate == "" && !slices.Contains(view.Predicates, d.Predicate) {
			view.Predicates = append(view.Predicates, d.Predicate)
		}
		key := decisionKey(d.Subject, d.Predicate, d.Value)
		if len(p.Over) > 1 {
			for i := range p.Over {
				p.Over[i] = series.Item(p.Over[i])
			}
		}
		view.Proposals = append(view.Proposals, proposalRow{p, question{d.Subject, d.Predicate}, key})
		if p.Changes {
			view.Changes++
		}
	}
	for _, left := range found.LeftOut {
		group := leftOutGroup{Why: cmp.Or(leftOutTexts[left.Why], left.Why), Count: left.Count, Hidden: left.Count - len(left.Questions)}
		for _, q := range left.Questions {
			group.Questions = append(group.Questions, question(q))
		}
		view.LeftOut = append(view.LeftOut, group)
		if left.Why == v1.LeftOutDecided {
			view.Challenged = left.Count
		}
	}
	return view, nil
}

// setAsideRulesInForce moves the predicates that prefer the source already from Predicates to InForce.
func (view *preferView) setAsideRulesInForce(v *visit) error {
	if v.Leaderless || len(view.Predicates) == 0 {
		return nil
	}

	asked := first(rulesAtOnce, view.Predicates)
	known, err := v.api.PredicatesNamed(v.ctx, asked)
	if err != nil {
		return err
	}

	for _, p := range known {
		if prefersFirst(p, view.Prefer.String()) {
			view.InForce = append(view.InForce, p.Name)
		}
	}
	view.Predicates = slices.DeleteFunc(view.Predicates, func(name string) bool { return slices.Contains(view.InForce, name) })
	return nil
}

// previewRules finds what standing rules would change. They hold for all subjects, whatever the filters select.
func (view *preferView) previewRules(v *visit) error {
	if !v.Describer() {
		return nil
	}

	if err := view.setAsideRulesInForce(v); err != nil {
		return err
	}
	if len(view.Predicates) == 0 {
		return nil
	}

	report, err := v.api.PreviewRule(v.ctx, view.Prefer, first(rulesAtOnce, view.Predicates), v.consistency())
	if err != nil {
		return err
	}

	view.Rules = ruleOffers(report.Offers)
	for _, rule := range view.Rules {
		view.RuleChanges += rule.Changes()
		view.RulesCut = view.RulesCut || rule.Preview.Truncated
	}
	return nil
}

func preferPage(v *visit) (*page, error) {
	view, err := v.preview()
	if err != nil {
		return nil, err
	}
	if err := view.previewRules(v); err != nil {
		return nil, err
	}

	view.Source = view.Prefer.Short()
	if claims, err := v.api.Query(v.scanning(), client.Query{Subject: v.scope(), NoAliases: true, Source: &view.Prefer, Limit: 1, Consistency: v.consistency()}); err == nil && len(claims.Assertions) > 0 {
		view.Source = v.sourceTitle(&claims.Assertions[0])
	}
	return &page{Template: "prefer", Title: "Prefer " + clip(60, view.Source), Data: view}, nil
}

// preferAlways puts a source first among those that each ticked predicate prefers.
func preferAlways(v *visit, form url.Values) error {
	source, err := assertion.ParseHash(form.Get("prefer"))
	if err != nil || len(form["on"]) == 0 {
		return badRequest("Choose a source, and tick at least one predicate.")
	}

	known, err := v.api.PredicatesNamed(v.ctx, first(rulesAtOnce, form["on"]))
	if err != nil {
		return err
	}
	var names []string
	known = slices.DeleteFunc(known, func(p v1.Predicate) bool { return prefersFirst(p, source.String()) })
	for _, p := range known {
		names = append(names, p.Name)
	}
	if len(names) == 0 { // as after a first click
		return nil
	}

	if err := v.checkPreviewedRules(form, source, names); err != nil {
		return err
	}

	for i, p := range known {
		d := assertion.DescriptionOf(p.Name, p.Description)
		d.PreferFirst(source, form.Get("name"))
		_, err := v.api.SetRules(v.asSeen(), p.Name, d.Prefer, "")
		if err != nil && i > 0 {
			problem := explain(err)
			return &refusal{problem.Status, "The rule is saved only for " + series.Join(names[:i], "and") + ", because " + problem.Detail}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkPreviewedRules is checkEffects for the ticked predicates. The rules of one preview share its limit, so it asks
// for all that the page has shown.
func (v *visit) checkPreviewedRules(form url.Values, source assertion.Hash, ticked []string) error {
	var previewed []string
	for _, shown := range first(rulesAtOnce, shownRules(form)) {
		previewed = append(previewed, shown.name)
	}
	if len(previewed) == 0 {
		return nil
	}

	report, err := v.api.PreviewRule(v.ctx, source, previewed, v.consistency())
	if err != nil {
		return err
	}
	return checkEffects(form, slices.DeleteFunc(report.Offers, func(o v1.RuleOffer) bool { return !slices.Contains(ticked, o.Predicate) }))
}

// preferSource makes those decisions of a preview that are ticked and that it would still propose.
func preferSource(v *visit, form url.Values) (*decided, error) {
	ticked := map[string]bool{}
	for _, key := range form["decide"] {
		ticked[key] = true
	}
	if len(ticked) == 0 {
		return nil, badRequest("Tick at least one question.")
	}
	v.params = form
	view, err := v.preview()
	if err != nil {
		return nil, err
	}
	all := &assertion.Settlements{Reason: reason(form), By: v.decider()}
	for _, p := range view.Proposals {
		if ticked[p.Key] {
			all.Decisions = append(all.Decisions, p.Decision)
		}
	}
	var done *decided
	if len(all.Decisions) > 0 {
		results, err := v.api.SettleAll(v.asSeen(), all)
		if err != nil {
			return nil, err
		}
		done = decidedOf(results)
	}
	if done == nil {
		return v.decidedBefore(all, ticked)
	}
	done.left += len(ticked) - len(all.Decisions)
	return done, nil
}

func decisionKey(subject, predicate string, value *assertion.ObjectValue) string {
	return digest(subject, predicate, valueKey(*value))
}

// decidedBefore finds the decisions that a first click on the same form has made.
func (v *visit) decidedBefore(all *assertion.Settlements, ticked map[string]bool) (*decided, error) {
	recent, err := v.api.DecisionHistory(v.ctx, client.HistoryQuery{By: all.By, Grouped: true, Query: client.Query{Subject: v.scope()}})
	if err != nil {
		return nil, err
	}

	for _, d := range recent.Decisions {
		same := d.Value != nil && d.By == all.By && d.Reason == all.Reason && ticked[decisionKey(d.Subject, d.Predicate, d.Value)]
		if same && d.Last && v.unseen(d.LogIndex) {
			return &decided{question: question{d.Subject, d.Predicate}, logIndex: d.LogIndex, left: len(ticked) - max(d.Together, 1)}, nil
		}
	}
	return nil, stale("all these questions were decided or have changed since the preview")
}
