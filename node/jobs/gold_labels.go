package jobs

import (
	"cmp"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/trust"
)

// maxJudged bounds the claims on one question that are compared with a gold label.
const maxJudged = 100_000

type label = assertion.Recorded[*assertion.Label]

// goldVerdicts judges agents by the gold labels. Of several labels on one question under different
// names, the newest counts.
func goldVerdicts(view *index.View) (verdicts []trust.Verdict, err error) {
	labels, err := view.Labels()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(labels, func(a, b label) int { return b.Commit.Compare(a.Commit.Position) })
	labelled := map[assertion.Question]bool{}
	for _, l := range labels {
		rules, err := rulesOf(view, l.Entry.Predicate)
		if err != nil {
			return nil, err
		}
		q := rules.Question(l.Entry.Subject, l.Entry.Predicate)
		if labelled[q] {
			continue
		}
		labelled[q] = true
		claims, err := claimsBefore(view, l, rules.Description)
		if err != nil {
			return nil, err
		}
		for _, g := range rules.Grades(q.Predicate, claims, l.Commit.At, l.Entry.Object) {
			verdicts = append(verdicts, trust.Verdict{Agent: g.Agent, Predicate: q.Predicate, Right: g.Right, At: l.Commit.At})
		}
	}
	return verdicts, nil
}

// claimsBefore returns the claims on a label's question, under all names that it has now, as they
// were known and signed when the label was committed. So a claim that was retracted after it
// turned out wrong still counts.
func claimsBefore(view *index.View, l label, description *assertion.Schema) (claims []*assertion.Claim, err error) {
	questions, err := namesOf(view, l.Entry.Subject, l.Entry.Predicate, description)
	if err != nil {
		return nil, err
	}
	view.KeepKeys() // an agent is not judged by what a thief said
	view.KnownAt(l.Commit.At)
	defer view.KnownAt(math.MaxUint64)
	if claims, _, err = claimsOn(view, questions, maxJudged); err != nil {
		return nil, err
	}
	for i, c := range claims {
		earlier := *c
		earlier.Signatures, earlier.SignatureCommits = nil, nil
		for n, commit := range c.SignatureCommits {
			if commit.Compare(l.Commit.Position) < 0 {
				earlier.Signatures, earlier.SignatureCommits = append(earlier.Signatures, c.Signatures[n]), append(earlier.SignatureCommits, commit)
			}
		}
		claims[i] = &earlier
	}
	return claims, nil
}

// namesOf returns a question under all names of its subject and predicate.
func namesOf(view *index.View, subject, predicate string, description *assertion.Schema) (questions []assertion.Question, err error) {
	subjects, _, err := view.Aliases(subject)
	predicates := assertion.PredicateNames(predicate, description)
	for _, subject := range subjects {
		for _, predicate := range predicates {
			questions = append(questions, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	return questions, err
}

// claimsOn returns up to most claims on some questions, and whether there may be more.
func claimsOn(view *index.View, questions []assertion.Question, most int) (claims []*assertion.Claim, cut bool, err error) {
	for _, q := range questions {
		more, _, truncated, err := view.Claims(assertion.Filter{Subject: q.Subject, Predicate: q.Predicate}, most-len(claims), most)
		if err != nil {
			return nil, false, err
		}
		claims, cut = append(claims, more...), cut || truncated
	}
	return claims, cut, nil
}

// rulesOf says how answers read a predicate.
func rulesOf(view *index.View, predicate string) (rules lens.Rules, err error) {
	described, err := view.Predicate(predicate)
	if described != nil {
		rules.Description = described.Entry
	}
	aliased, unread := view.HasAliases()
	if aliased {
		predicates := assertion.PredicateNames(predicate, rules.Description)
		rules.Alias = func(value string) string { return view.CommonValue(predicates, value) }
		rules.SubjectAlias = view.CommonName
	}
	return rules, cmp.Or(err, unread)
}

// ruleAspects are the aspects that may turn old claims into rivals, or rivals into one value or one voice.
const ruleAspects = effects.Names | effects.Keys

// changedSince reports whether a record after a log index may have changed one of some aspects.
func changedSince(view *index.View, since uint64, aspects effects.Aspect) (bool, error) {
	events, _, err := view.Records(assertion.EndOf(since), 1, aspects.Kinds()...)
	return len(events) > 0, err
}
