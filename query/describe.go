package query

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/spelling"
	"github.com/stemedb/stemedb/lens"
)

// DescribeRequest asks for everything that is known of the subject of its filter.
type DescribeRequest struct {
	Ask
	Lens   lens.Lens
	Window Window
}

// Describe returns the aliases of an entity, the answer for each of its predicates, its narrower
// subjects, and the questions that have it as a value.
func (r Reader) Describe(req DescribeRequest) (*v1.DescribeResponse, error) {
	a, l, w := req.Ask, req.Lens, req.Window
	names, joins, err := r.entity(a)
	if err != nil {
		return nil, err
	}
	slices.Sort(names[1:])
	predicates, allPredicates, err := r.answeredPredicates(a, l)
	if err != nil {
		return nil, err
	}
	narrower, allNarrower, err := r.narrowerSubjects(a, names)
	if err != nil {
		return nil, err
	}
	referrers, allReferrers, err := r.referrers(a, l)
	if err != nil {
		return nil, err
	}
	answers, err := fillWindow(&w, predicates, func(predicate string) (*v1.Answer, error) { return r.answer(a.about(names[0], predicate), l) })
	if err != nil {
		return nil, err
	}
	out := &v1.DescribeResponse{
		Subject: names[0], Canonical: canonicalName(names, joins), Aliases: names[1:], Lens: l.Name(),
		Answers: dereferenced(answers), Narrower: inWindow(w, narrower), ReferredBy: inWindow(w, referrers),
		Totals:     v1.DescribeTotals{Answers: len(predicates), Narrower: len(narrower), ReferredBy: len(referrers)},
		Truncated:  !allPredicates || !allNarrower || !allReferrers,
		NextCursor: w.next(max(len(predicates), len(narrower), len(referrers))), Index: r.index(),
	}
	if len(predicates) == 0 {
		out.DidYouMean, err = r.suggest(a)
	}
	if len(referrers)+len(narrower) > 0 { // the name is in use, so it is not a typing error
		out.DidYouMean = slices.DeleteFunc(out.DidYouMean, func(s v1.Suggestion) bool {
			return spelling.Loose(s.Subject) != spelling.Loose(out.Subject)
		})
	}
	return out, err
}

// answeredPredicates returns the main names of the predicates that have an answer, sorted.
func (r Reader) answeredPredicates(a Ask, l lens.Lens) (predicates []string, complete bool, err error) {
	if predicates, complete, err = r.statedPredicates(a); err != nil {
		return nil, false, err
	}
	var mainNames []string
	for _, predicate := range predicates {
		names, _, err := r.predicateNames(predicate)
		hidden := false
		if err == nil && len(names) > 1 { // the claims under another name must not bring a hidden one to light
			hidden, err = r.onlyHidden(a, predicate)
		}
		if err != nil {
			return nil, false, err
		}
		if !hidden {
			mainNames = append(mainNames, names[0])
		}
	}
	settled, err := r.settledPredicates(a)
	if err != nil {
		return nil, false, err
	}
	predicates, err = keep(sortedSet(append(mainNames, settled...)), maxNames, func(predicate string) (bool, error) {
		_, resolution, err := r.resolveOneOfMany(a.about(a.Filter.Subject, predicate), l)
		return err == nil && resolution.Judgement.Verdict != lens.Unclaimed, err
	})
	return predicates, complete, err
}

// settledPredicates returns the main names of the predicates on which an entity has a decision.
// That answers a question even if no claim does.
func (r Reader) settledPredicates(a Ask) (predicates []string, err error) {
	subjects, _, err := r.entity(a)
	if err != nil {
		return nil, err
	}
	for _, subject := range subjects {
		ever, err := r.view.HasSettlements(subject)
		if err != nil {
			return nil, err
		}
		for after := (assertion.Question{Subject: subject}); ever && len(predicates) < maxNames; {
			next, err := r.view.Settlements(after, until(a.Filter.AsOf), 1)
			if err != nil {
				return nil, err
			}
			if len(next) == 0 || next[0].Entry.Subject != subject {
				break
			}
			after.Predicate = next[0].Entry.Predicate
			names, _, err := r.predicateNames(after.Predicate)
			if err != nil {
				return nil, err
			}
			predicates = append(predicates, names[0])
		}
	}
	return predicates, nil
}

// onlyHidden reports whether it is certain that the reader sees no claim on an entity under
// exactly this name of a predicate.
func (r Reader) onlyHidden(a Ask, predicate string) (bool, error) {
	subjects, _, err := r.entity(a)
	if err != nil {
		return false, err
	}
	for _, subject := range subjects {
		f := a.about(subject, predicate).Filter
		f.Timed = true // a claim that holds for a time may have been made later
		if none, err := r.walk(f, shortScan, func(*assertion.Claim) bool { return false }); err != nil || !none {
			return false, err
		}
	}
	return true, nil
}

// narrowerSubjects returns the subjects with claims below any of an entity's names, sorted.
func (r Reader) narrowerSubjects(a Ask, names []string) (subjects []string, complete bool, err error) {
	complete = true
	for _, name := range names {
		for _, separator := range []string{":", "/"} {
			below, next, err := r.subjects(name+separator, "", max(1, maxNames-len(subjects)))
			if err != nil {
				return nil, false, err
			}
			isURL := func(subject string) bool { return strings.HasPrefix(subject, name+"://") }
			subjects, complete = append(subjects, slices.DeleteFunc(below, isURL)...), complete && next == ""
		}
	}
	subjects, err = keep(sortedSet(subjects), len(subjects), func(subject string) (bool, error) {
		return r.exists(a.about(subject, "").Filter)
	})
	return subjects, complete, err
}

// referrers returns the questions that have a name of the entity among their values.
func (r Reader) referrers(a Ask, l lens.Lens) (referrers []v1.Referrer, complete bool, err error) {
	isEntity, err := r.newCondition(clause{operator: ":", operand: a.Filter.Subject})
	if err != nil {
		return nil, false, err
	}
	questions, complete, err := r.questionsMeeting(a, isEntity)
	if err != nil {
		return nil, false, err
	}
	for _, question := range questions {
		q, err := r.toTest(a.about(question.Subject, question.Predicate), l)
		if err != nil {
			return nil, false, err
		}
		if holds := isEntity.metBy(q.held); holds || isEntity.metBy(q.lost) {
			referrers = append(referrers, v1.Referrer{Subject: question.Subject, Predicate: question.Predicate,
				Holds: holds, Status: string(q.status)})
		}
	}
	return referrers, complete, nil
}

// questionsMeeting returns up to v1.MaxFindCandidates questions in the reader's scope on which a claim
// or a decision meets a condition.
func (r Reader) questionsMeeting(a Ask, c *condition) (_ []assertion.Question, complete bool, _ error) {
	f := a.Filter
	f.Subject, f.SubjectPrefix = r.scope, r.scope != ""
	found, err := r.lookUpClaimed(f, c)
	if err == nil && !found.complete && len(found.questions) <= v1.MaxFindCandidates {
		found, err = r.scanAllClaimed(f, c)
	}
	if err != nil {
		return nil, false, err
	}
	questions, err := r.distinctQuestions(a, found)
	return firstN(questions, v1.MaxFindCandidates), found.complete && len(questions) <= v1.MaxFindCandidates, err
}

// distinctQuestions returns questions under their main names, sorted and each once.
func (r Reader) distinctQuestions(a Ask, found claimed) (questions []assertion.Question, err error) {
	mainName, err := r.mainNames(a)
	if err != nil {
		return nil, err
	}
	predicates := map[string][]string{}
	for q := range found.questions {
		if q.Subject, err = mainName(q.Subject); err != nil {
			return nil, err
		}
		if predicates[q.Predicate] == nil {
			if predicates[q.Predicate], _, err = r.predicateNames(q.Predicate); err != nil {
				return nil, err
			}
		}
		q.Predicate = predicates[q.Predicate][0]
		questions = append(questions, q)
	}
	slices.SortFunc(questions, assertion.Question.Compare)
	return slices.Compact(questions), nil
}
