package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// maxNarrower bounds the narrower subjects that an answer lists.
const maxNarrower = 20

// annotate adds what the routes of version 0.2 say in addition to the lens's values.
func (r Reader) annotate(a Ask, q *QuestionInput, j *lens.Judgement, out *v1.Beside) (err error) {
	out.Verdict, out.Dissent, out.Settled = string(j.Verdict), j.Dissent, q.Settled
	if d := q.Rules.Description; d != nil {
		out.Unit = d.Unit
	}
	if out.Rule, err = r.RuleOf(q, j); err != nil {
		return err
	}
	out.Narrower, out.NarrowerTruncated, err = r.narrower(a, q)
	return err
}

// narrower returns how the subjects below any name of a question's subject answer it.
func (r Reader) narrower(a Ask, q *QuestionInput) (answers []v1.NarrowerAnswer, truncated bool, err error) {
	var below []string
	subjects := q.Aliases
	if subjects == nil {
		subjects = []string{a.Filter.Subject}
	}
	for _, subject := range subjects {
		for _, predicate := range assertion.PredicateNames(q.Predicate, q.Rules.Description) {
			found, more, err := r.View.Narrower(subject, predicate, a.Filter.AsOf != nil, maxNarrower)
			if err != nil {
				return nil, false, err
			}
			below, truncated = append(below, found...), truncated || more
		}
	}
	answered := slices.Clone(subjects)
	for _, subject := range SortedSet(below) {
		if slices.Contains(answered, subject) { // under another of its names
			continue
		}
		if len(answers) == maxNarrower {
			return answers, true, nil
		}
		each := Ask{Filter: a.Filter, Aliases: a.Aliases, Decay: a.Decay, AgentVoices: a.AgentVoices, Grouping: a.Grouping, Scan: ShortScan}
		narrower, resolution, err := r.ResolveOneOfMany(each.About(subject, a.Filter.Predicate), ParsedDefaultLens)
		if err != nil {
			return nil, false, err
		}
		answered = append(answered, narrower.Aliases...)
		if narrower.Truncated { // a part of the claims answers nothing
			truncated = true
		} else if j := resolution.Judgement; len(j.Shown) > 0 {
			answers = append(answers, v1.NarrowerAnswer{Subject: subject, Text: narrower.Rules.Text(j, MaxWords), Verdict: string(j.Verdict),
				Leading: j.Shown[0].Object, Share: j.Shown[0].Share, ConflictScore: resolution.Conflict.Score, Status: string(resolution.Conflict.Status)})
		}
	}
	return answers, truncated, nil
}
