package api

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/spelling"
	"github.com/stemedb/stemedb/lens"
)

func describeSubjectRoute() route {
	return read(planDescribe, route{
		path: "/v1/subjects/:name", access: auth.Read, scope: subjectInPath, endpoint: "describe",
		id: "describeSubject", tag: tagAnswers, summary: "Everything known of an entity",
		description: "Its aliases, the answer for each predicate, narrower subjects, and the questions that have it as a value. " +
			"`limit` and `cursor` page the three lists together. An unknown name gets empty lists and `did_you_mean`.",
		params: append([]paramDoc{{in: inPath, name: "name", schema: nameSchema, required: true, example: "Semaglutide",
			description: "Any name of the entity, percent-encoded."}}, briefParams()...),
		answers: []answerDoc{{http.StatusOK, "What is known.", v1.MediaJSON, "DescribeResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// subjectInPath is the scope of a route whose path names the subject.
func subjectInPath(c *call) error {
	if err := auth.CheckSubject(c.key, norm.NFC.String(c.Param("name"))); err != nil {
		return fault.OutOfScope("name", err.Error(), "name a subject in the scope of the key")
	}
	return nil
}

func planDescribe(c *call) readPlan {
	q := &c.query
	f := assertion.Filter{Subject: norm.NFC.String(c.Param("name"))}
	if f.Subject == "" || !utf8.ValidString(f.Subject) || strings.ContainsRune(f.Subject, 0) {
		q.refuse(fault.Invalid("name", "not the name of a subject", "give a percent-encoded UTF-8 name, or see /v1/directory"))
	}
	q.narrow(&f)
	a, l, w := q.askOf(f), q.lens("consensus"), q.window()
	return func(r reader) (any, error) { return r.describe(a, l, w) }
}

func (r reader) describe(a ask, l lens.Lens, w window) (*v1.DescribeResponse, error) {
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
	answers, err := fillWindow(&w, predicates, func(predicate string) (*v1.Answer, error) { return r.brief(a.about(names[0], predicate), l) })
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
func (r reader) answeredPredicates(a ask, l lens.Lens) (predicates []string, complete bool, err error) {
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
	predicates, err = keep(sortedSet(mainNames), maxNames, func(predicate string) (bool, error) {
		q, err := r.resolveOne(a.about(a.filter.Subject, predicate), l)
		return err == nil && q.resolution.Winner != nil, err
	})
	return predicates, complete, err
}

// onlyHidden reports whether it is certain that the reader sees no claim on an entity under
// exactly this name of a predicate.
func (r reader) onlyHidden(a ask, predicate string) (bool, error) {
	subjects, _, err := r.entity(a)
	if err != nil {
		return false, err
	}
	for _, subject := range subjects {
		f := a.about(subject, predicate).filter
		f.AsOf = nil // a claim that holds for a time may have been made later
		if none, err := r.walk(f, shortScan, func(*assertion.Claim) bool { return false }); err != nil || !none {
			return false, err
		}
	}
	return true, nil
}

// narrowerSubjects returns the subjects with claims below any of an entity's names, sorted.
func (r reader) narrowerSubjects(a ask, names []string) (subjects []string, complete bool, err error) {
	complete = true
	for _, name := range names {
		for _, separator := range []string{":", "/"} {
			below, next, err := r.view.Subjects(name+separator, "", max(1, maxNames-len(subjects)))
			if err != nil {
				return nil, false, err
			}
			isURL := func(subject string) bool { return strings.HasPrefix(subject, name+"://") }
			subjects, complete = append(subjects, slices.DeleteFunc(below, isURL)...), complete && next == ""
		}
	}
	subjects, err = keep(sortedSet(subjects), len(subjects), func(subject string) (bool, error) {
		return r.exists(a.about(subject, "").filter)
	})
	return subjects, complete, err
}

// referrers returns the questions that have a name of the entity among their values.
func (r reader) referrers(a ask, l lens.Lens) (referrers []v1.Referrer, complete bool, err error) {
	isEntity, err := r.newCondition(clause{operator: ":", operand: a.filter.Subject})
	if err != nil {
		return nil, false, err
	}
	f := a.filter
	f.Subject, f.SubjectPrefix = r.scope, r.scope != ""
	found, err := r.lookUpClaimed(f, isEntity)
	if err == nil && !found.complete && len(found.questions) <= v1.MaxFindCandidates {
		found, err = r.scanAllClaimed(f, isEntity)
	}
	if err != nil {
		return nil, false, err
	}
	questions, err := r.distinctQuestions(a, found)
	if err != nil {
		return nil, false, err
	}
	for _, question := range firstN(questions, v1.MaxFindCandidates) {
		q, err := r.resolveOne(a.about(question.Subject, question.Predicate), l)
		if err != nil {
			return nil, false, err
		}
		if holds := isEntity.metBy(q.held); holds || isEntity.metBy(q.lost) {
			referrers = append(referrers, v1.Referrer{Subject: question.Subject, Predicate: question.Predicate,
				Holds: holds, Status: string(q.resolution.Conflict.Status)})
		}
	}
	return referrers, found.complete && len(questions) <= v1.MaxFindCandidates, nil
}

// distinctQuestions returns questions under their main names, sorted and each once.
func (r reader) distinctQuestions(a ask, found claimed) (questions []assertion.Question, err error) {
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
	slices.SortFunc(questions, func(x, y assertion.Question) int {
		return cmp.Or(cmp.Compare(x.Subject, y.Subject), cmp.Compare(x.Predicate, y.Predicate))
	})
	return slices.Compact(questions), nil
}
