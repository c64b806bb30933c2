package find

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// Reached has the questions behind one cell of a hop.
type Reached struct {
	Hop       *Hop
	Reference Resolved
	// Targets leaves out those that are known to have no answer.
	Targets []Resolved
}

// Questions returns the reference, and then the targets.
func (p *Reached) Questions() []*Resolved {
	all := []*Resolved{&p.Reference}
	for i := range p.Targets {
		all = append(all, &p.Targets[i])
	}
	return all
}

// Unanswered returns the first question that could not be read, as when its past has expired, or nil. It stands for the whole cell.
func (p *Reached) Unanswered() *Resolved {
	for _, q := range p.Questions() {
		if q.Input.Unanswered {
			return q
		}
	}
	return nil
}

// Verdict is the weakest of the questions.
func (p *Reached) Verdict() lens.AnswerVerdict {
	verdict := lens.Confirmed
	for _, q := range p.Questions() {
		verdict = lens.Weaker(verdict, q.Resolution.Judgement.Verdict)
	}
	return verdict
}

// ValidUntil is the first end of the questions' periods and decisions, or 0 if none has one.
func (p *Reached) ValidUntil() (first uint64) {
	for _, q := range p.Questions() {
		first = query.FirstEnd(first, q.Input.EndOf(q.Resolution.Judgement))
	}
	return first
}

// Rule returns a standing rule that chose a value on the way, the first target's first. A cell with a rule waits for nobody,
// so there is none while any of the questions waits for a decision.
func (p *Reached) Rule(r query.Reader) (rule *v1.StandingRule, _ error) {
	questions := p.Questions()
	for _, q := range slices.Concat(questions[1:], questions[:1]) {
		if q.Resolution.Judgement.Waits() {
			return nil, nil
		}

		own, err := r.RuleOf(&q.Input, q.Resolution.Judgement)
		if err != nil {
			return nil, err
		}
		rule = cmp.Or(rule, own)
	}
	return rule, nil
}

// Via names the questions.
func (p *Reached) Via() *v1.Via {
	via := &v1.Via{Reference: p.Hop.Reference, Verdict: string(p.Reference.Resolution.Judgement.Verdict), Predicate: p.Hop.Predicate}
	for i := range p.Targets {
		via.Targets = append(via.Targets, p.Targets[i].Ask.Filter.Subject)
	}
	return via
}

// Answer returns the cell as an answer of the row's subject for the hop's name, or nil if the cell is empty.
func (p *Reached) Answer(r query.Reader) (*v1.Answer, error) {
	if q := p.Unanswered(); q != nil {
		answer, err := r.AnswerFrom(q.Ask, &q.Input, q.Resolution)
		if err != nil {
			return nil, err
		}

		answer.Subject, answer.Predicate = p.Reference.Ask.Filter.Subject, p.Hop.Name
		return answer, nil
	}
	if len(p.Targets) == 0 {
		return nil, nil
	}

	var answers []*v1.Answer
	for _, q := range p.Questions()[1:] {
		answer, err := r.AnswerFrom(q.Ask, &q.Input, q.Resolution)
		if err != nil {
			return nil, err
		}
		answers = append(answers, answer)
	}
	return p.Join(r, answers)
}

// Join makes one answer of those of the targets.
func (p *Reached) Join(r query.Reader, answers []*v1.Answer) (_ *v1.Answer, err error) {
	out := answers[0]
	if len(answers) > 1 {
		out = joinAnswers(answers)
	}

	out.Subject, out.Predicate, out.Verdict, out.Via = p.Reference.Ask.Filter.Subject, p.Hop.Name, string(p.Verdict()), p.Via()
	out.Truncated, out.ValidUntil = out.Truncated || p.Reference.Input.Truncated, p.ValidUntil()

	way := fmt.Sprintf("%.80q refers to %s (%s).", p.Hop.Reference, quoteSome(out.Via.Targets), out.Via.Verdict)
	if out.Reason != "" {
		way += " " + out.Reason
	}
	out.Reason = way

	out.Rule, err = p.Rule(r)
	return out, err
}

// joinAnswers lists each value of several answers once, with all its sources. It leaves out what holds for only one question.
func joinAnswers(answers []*v1.Answer) *v1.Answer {
	first := answers[0]
	out := &v1.Answer{Lens: first.Lens, Unit: first.Unit, Value: first.Value, Denied: first.Denied, Share: first.Share, Status: first.Status}

	for _, a := range answers {
		out.Shown, out.Against = joinValues(out.Shown, a.Shown), joinValues(out.Against, a.Against)
		out.Findings, out.Truncated = query.WithFindings(out.Findings, a.Findings), out.Truncated || a.Truncated
		out.Unlisted, out.Values, out.Voices = out.Unlisted+a.Unlisted, out.Values+a.Values, out.Voices+a.Voices
		out.Dissent, out.Newest = max(out.Dissent, a.Dissent), max(out.Newest, a.Newest)
		if a.ConflictScore > out.ConflictScore {
			out.ConflictScore, out.Status = a.ConflictScore, a.Status
		}
	}

	for _, v := range out.Shown {
		if !v.Denied && v.Value != out.Value {
			out.Also = append(out.Also, v.Value)
		}
	}
	out.Text = listText(out.Shown)
	return out
}

func joinValues(all, more []v1.AnswerValue) []v1.AnswerValue {
	for _, v := range more {
		at := slices.IndexFunc(all, func(other v1.AnswerValue) bool { return other.Value == v.Value && other.Denied == v.Denied })
		if at < 0 {
			all = append(all, v)
			continue
		}

		all[at].Verdict = weaker(all[at].Verdict, v.Verdict)
		all[at].Findings = query.WithFindings(all[at].Findings, v.Findings)
		for _, source := range v.Sources {
			if !slices.ContainsFunc(all[at].Sources, func(other v1.AnswerSource) bool { return other.Hash == source.Hash }) {
				all[at].Sources = append(all[at].Sources, source)
			}
		}
	}
	return all
}

func listText(shown []v1.AnswerValue) string {
	var values []series.Value
	for _, v := range paging.First(shown, query.MaxWords) {
		values = append(values, series.Value{Text: series.Statement(v.Text, v.Denied)})
	}

	more := ""
	if len(shown) > len(values) {
		more = fmt.Sprintf("%d more", len(shown)-len(values))
	}
	return series.Answer(values, more)
}
