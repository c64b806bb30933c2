package find

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

// DescribeRequest asks for everything that is known of the subject of its filter.
type DescribeRequest struct {
	query.Ask
	Lens   lens.Lens
	Window paging.Window
	// OnReferrers, if not nil, is called if the response lists questions that have the entity as a value.
	OnReferrers func()
}

// Describe returns the aliases of an entity, the answer for each of its predicates, its narrower
// subjects, and the questions that have it as a value.
func Describe(r query.Reader, req DescribeRequest) (*v1.DescribeResponse, error) {
	a, l, w := req.Ask, req.Lens, req.Window
	names, joins, err := r.SubjectNames(a)
	if err != nil {
		return nil, err
	}
	slices.Sort(names[1:])
	predicates, allPredicates, err := AnsweredPredicates(r, a, l)
	if err != nil {
		return nil, err
	}
	narrower, allNarrower, err := narrowerSubjects(r, a, names)
	if err != nil {
		return nil, err
	}
	isEntity, err := newCondition(r, clause{operator: ":", operand: a.Filter.Subject})
	if err != nil {
		return nil, err
	}
	referrers, allReferrers, err := referrers(r, a, l, isEntity)
	if err != nil {
		return nil, err
	}
	expired, err := firstExpired(r, a, isEntity)
	if err != nil {
		return nil, err
	}
	answers, err := paging.FillWindow(&w, predicates, func(predicate string) (*v1.Answer, error) { return r.AnswerOneOfMany(a.About(names[0], predicate), l) })
	if err != nil {
		return nil, err
	}
	out := &v1.DescribeResponse{
		Subject: names[0], Canonical: query.CanonicalName(names, joins), Aliases: names[1:], Lens: l.Name(),
		Answers: paging.Present(answers), Narrower: paging.InWindow(w, narrower), ReferredBy: paging.InWindow(w, referrers),
		Totals:     v1.DescribeTotals{Answers: len(predicates), Narrower: len(narrower), ReferredBy: len(referrers)},
		Truncated:  !allPredicates || !allNarrower || !allReferrers || expired != "",
		Expired:    expired != "",
		NextCursor: w.Next(max(len(predicates), len(narrower), len(referrers))), Index: r.Index(),
	}
	if len(out.ReferredBy) > 0 && req.OnReferrers != nil {
		req.OnReferrers()
	}
	if _, out.Label, err = label.Among(r, names); err != nil {
		return nil, err
	}
	if len(predicates) == 0 {
		out.DidYouMean, err = r.Suggest(a)
	}
	if len(referrers)+len(narrower) > 0 { // the name is in use, so it is not a typing error
		out.DidYouMean = slices.DeleteFunc(out.DidYouMean, func(s v1.Suggestion) bool {
			return spelling.Loose(s.Subject) != spelling.Loose(out.Subject)
		})
	}
	return out, err
}

// AnsweredPredicates returns the main names of the predicates that have an answer, sorted.
func AnsweredPredicates(r query.Reader, a query.Ask, l lens.Lens) (predicates []string, complete bool, err error) {
	if predicates, complete, err = r.StatedPredicates(a); err != nil {
		return nil, false, err
	}
	var mainNames []string
	for _, predicate := range predicates {
		names, _, err := r.PredicateNames(predicate)
		hidden := false
		if err == nil && len(names) > 1 { // the claims under another name must not bring a hidden one to light
			hidden, err = onlyHidden(r, a, predicate)
		}
		if err != nil {
			return nil, false, err
		}
		if !hidden {
			mainNames = append(mainNames, names[0])
		}
	}
	settled, err := r.SettledPredicates(a)
	if err != nil {
		return nil, false, err
	}
	predicates, err = paging.Keep(query.SortedSet(append(mainNames, settled...)), query.MaxNames, func(predicate string) (bool, error) {
		q, resolution, err := r.ResolveOneOfMany(a.About(a.Filter.Subject, predicate), l)
		return err == nil && !q.Lacks(resolution), err
	})
	return predicates, complete, err
}

// onlyHidden reports whether it is certain that the reader sees no claim on an entity under
// exactly this name of a predicate.
func onlyHidden(r query.Reader, a query.Ask, predicate string) (bool, error) {
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return false, err
	}
	for _, subject := range subjects {
		f := a.About(subject, predicate).Filter
		f.Timed = true // a claim that holds for a time may have been made later
		if none, err := r.Walk(f, query.ShortScan, func(*assertion.Claim) bool { return false }); err != nil || !none {
			return false, err
		}
	}
	return true, nil
}

// narrowerSubjects returns the subjects with claims below any of an entity's names, sorted.
func narrowerSubjects(r query.Reader, a query.Ask, names []string) (subjects []string, complete bool, err error) {
	complete = true
	for _, name := range names {
		for _, separator := range []string{":", "/"} {
			below, next, err := r.SubjectsInUse(name+separator, "", max(1, query.MaxNames-len(subjects)))
			if err != nil {
				return nil, false, err
			}
			isURL := func(subject string) bool { return strings.HasPrefix(subject, name+"://") }
			subjects, complete = append(subjects, slices.DeleteFunc(below, isURL)...), complete && next == ""
		}
	}
	subjects, err = paging.Keep(query.SortedSet(subjects), len(subjects), func(subject string) (bool, error) {
		return r.Exists(a.About(subject, "").Filter)
	})
	return subjects, complete, err
}

// referrers returns the questions that have a name of the entity among their values.
func referrers(r query.Reader, a query.Ask, l lens.Lens, isEntity *Condition) (referrers []v1.Referrer, complete bool, err error) {
	questions, complete, err := questionsMeeting(r, a, isEntity)
	if err != nil {
		return nil, false, err
	}

	for _, question := range questions {
		q, err := ToTest(r, a.About(question.Subject, question.Predicate), l)
		if err != nil {
			return nil, false, err
		}
		complete = complete && !q.unanswered
		holds := isEntity.metBy(q.Held) || isEntity.metBy(q.tied)
		if holds || isEntity.metBy(q.lost) {
			referrers = append(referrers, v1.Referrer{Subject: question.Subject, Predicate: question.Predicate,
				Holds: holds, Status: string(q.status)})
		}
	}
	return referrers, complete, nil
}

// questionsMeeting returns up to v1.MaxFindCandidates questions in the reader's scope on which a claim
// or a decision meets a condition.
func questionsMeeting(r query.Reader, a query.Ask, c *Condition) (_ []assertion.Question, complete bool, _ error) {
	f := a.Filter
	f.Subject, f.SubjectPrefix = r.Scope, r.Scope != ""
	found, err := lookUpClaimed(r, f, c)
	if err == nil && !found.complete && len(found.questions) <= v1.MaxFindCandidates {
		found, err = scanAllClaimed(r, f, c)
	}
	if err != nil {
		return nil, false, err
	}
	questions, err := distinctQuestions(r, a, found)
	return paging.First(questions, v1.MaxFindCandidates), found.complete && len(questions) <= v1.MaxFindCandidates, err
}

// distinctQuestions returns questions under their main names, sorted and each once.
func distinctQuestions(r query.Reader, a query.Ask, found candidateQuestions) (questions []assertion.Question, err error) {
	mainName, err := r.MainNames(a)
	if err != nil {
		return nil, err
	}
	predicates := map[string][]string{}
	for q := range found.questions {
		if q.Subject, err = mainName(q.Subject); err != nil {
			return nil, err
		}
		if predicates[q.Predicate] == nil {
			if predicates[q.Predicate], _, err = r.PredicateNames(q.Predicate); err != nil {
				return nil, err
			}
		}
		q.Predicate = predicates[q.Predicate][0]
		questions = append(questions, q)
	}
	slices.SortFunc(questions, assertion.Question.Compare)
	return slices.Compact(questions), nil
}
