package find

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/history"
	"github.com/stemedb/stemedb/query/label"
)

// FindRequest asks for the subjects whose answers meet conditions. Its filter has the subject prefix.
type FindRequest struct {
	query.Ask
	Lens lens.Lens
	// Where, Show and Sort may name a Hop in place of a predicate.
	//
	// Where are conditions such as price<200. Without any, every subject with an answer for Sort matches.
	Where []string
	// Show are further predicates to answer for each match.
	Show []string
	// Sort is the predicate to sort by; "" sorts by subject.
	Sort       string
	Descending bool
	// After, unless it is empty, leaves out the subjects up to this name. It is for a request without Sort.
	After  string
	Window paging.Window
	// Since asks since when each answer has held.
	Since bool
	// Patience is how long to look for matches before answering with those found so far; 0 is no limit.
	Patience time.Duration
	// Lenient turns the refusal of a likely typing error into a note.
	Lenient bool
	// OnHop, unless it is nil, is called before any row is read if the request may reach subjects outside its prefix.
	OnHop func()
}

// Find returns the subjects whose resolved answers meet all conditions.
func Find(r query.Reader, f FindRequest) (*v1.FindResponse, error) {
	selection, err := selectionOf(r, f)
	if err != nil {
		return nil, err
	}

	var columns []string
	for _, c := range selection.Conditions {
		columns = query.Union(columns, []string{c.Predicate})
	}
	for _, predicate := range append([]string{f.Sort}, f.Show...) {
		if predicate != "" && !slices.Contains(columns, predicate) {
			columns = append(columns, predicate)
		}
	}
	out := &v1.FindResponse{Lens: f.Lens.Name(), Index: r.Index()}
	subjects, err := matching(r, f, selection, out)
	if err != nil {
		return nil, err
	}
	out.Matches, err = paging.FillWindow(&f.Window, subjects, func(subject string) (v1.FindMatch, error) {
		answers, err := answersOf(r, selection.Columns, subject, columns)
		if err != nil {
			return v1.FindMatch{}, err
		}
		name, err := label.Of(r, subject)
		return v1.FindMatch{Subject: subject, Label: name, Answers: answers}, err
	})
	if err != nil {
		return nil, err
	}
	if err := addSince(r, selection.Columns, out.Matches); err != nil {
		return nil, err
	}

	out.NextCursor = f.Window.Next(out.Total)
	if out.NextCursor != "" && f.Sort == "" {
		out.NextAfter = out.Matches[len(out.Matches)-1].Subject
	}
	return out, addHints(r, selection, columns, out)
}

// answersOf returns the answers of a subject for some columns, without those that have none.
func answersOf(r query.Reader, columns *Columns, subject string, names []string) ([]v1.Answer, error) {
	a, l := columns.request.Ask, columns.request.Lens
	firstHop := slices.IndexFunc(names, func(name string) bool { return columns.Hop(name) != nil })
	if firstHop < 0 {
		return r.AnswersOf(a, l, subject, names)
	}

	answers, err := r.AnswersOf(a, l, subject, names[:firstHop])
	if err != nil {
		return nil, err
	}

	a.WithSources = true
	reached, err := columns.Hop(names[firstHop]).Reach(r, a, l, r.ResolveOneOfMany, subject)
	if err != nil {
		return nil, err
	}
	answer, err := reached.Answer(r)
	if err == nil && answer != nil {
		answers, err = append(answers, *answer), r.Meter.Keep(paging.JSONSize(answer))
	}
	if err != nil {
		return nil, err
	}

	rest, err := answersOf(r, columns, subject, names[firstHop+1:])
	return append(answers, rest...), err
}

// addSince says since when the answers of some matches have held, if the request asks for that.
func addSince(r query.Reader, columns *Columns, matches []v1.FindMatch) error {
	f := columns.request
	if !f.Since {
		return nil
	}

	var since history.Since
	for _, match := range matches {
		for i := range match.Answers {
			a := &match.Answers[i]
			if a.Verdict == v1.VerdictNone {
				continue
			}

			if err := columns.WantSince(r, &since, &a.Held, a.Subject, a.Predicate); err != nil {
				return err
			}
		}
	}
	return since.Fill(r, f.Ask, f.Lens)
}

// selectionOf reads the conditions of a request. Without any, it selects the subjects that have an answer to sort by.
func selectionOf(r query.Reader, f FindRequest) (*Selection, error) {
	selection, err := Select(r, f)
	if err != nil {
		return nil, err
	}

	if len(f.Where) == 0 {
		if err := selection.addCondition(r, clause{Predicate: f.Sort}); err != nil {
			return nil, err
		}
	}

	if !selection.Narrows() {
		return nil, fault.Invalid("where", fmt.Sprintf("%.80q only leaves subjects out, and no condition says among which to look", f.Where[0]),
			"add a condition without !, such as a predicate that they all have, or filter a table instead")
	}
	return selection, nil
}

// matching tests every candidate, counts the matches in out, and returns them in order as far as
// the end of the page.
func matching(r query.Reader, f FindRequest, selection *Selection, out *v1.FindResponse) ([]string, error) {
	ranking, err := selection.NewRanking(r, f.Window.Offset+f.Window.Limit)
	if err != nil {
		return nil, err
	}
	hurried, cancel := r.Within(f.Patience)
	defer cancel()
	m := matcher{request: f, selection: selection, ranking: ranking}
	var cut []string
	switch err := m.testAll(hurried); {
	case errors.Is(err, context.DeadlineExceeded) && r.Ctx.Err() == nil:
		if err := r.Throttle.OutOfTime(); err != nil && m.ranking.Total == 0 {
			return nil, err
		}
		cut = append(cut, fmt.Sprintf("the time limit of %s ended the search", f.Patience.Round(time.Millisecond)))
	case err != nil:
		return nil, err
	case m.tooMany:
		cut = append(cut, errTooManyCandidates.Error())
	}
	if m.partlyRead.count > 0 {
		cut = append(cut, fmt.Sprintf("only the newest %d claims on a question were weighed for %s", v1.MaxScannedClaims, m.partlyRead))
	}
	if m.unanswered.count > 0 {
		cut = append(cut, fmt.Sprintf("a question is unanswered for %s, %s", m.unanswered, query.WhyUnanswered))
	}
	expired, err := expiredSubjects(r, f, selection)
	if err != nil {
		return nil, err
	}
	if expired.count > 0 {
		cut = append(cut, fmt.Sprintf("a question is unanswered for %s, %s", expired, query.WhyExpired))
	}
	if m.expiredTarget.count > 0 {
		cut = append(cut, fmt.Sprintf("a question is unanswered for a subject referred to by %s, %s", m.expiredTarget, query.WhyExpired))
	}
	out.Total, out.Candidates, out.Truncated, out.Notes = m.ranking.Total, m.tested, len(cut) > 0, cut
	out.Notes = append(out.Notes, selection.Notes()...)
	out.Notes = append(out.Notes, m.ranking.Notes(f.Sort)...)
	return m.ranking.Subjects(), nil
}

// expiredSubjects returns those that cannot be tested or sorted at the time of a request. They need not be among the
// candidates, because the claim that would have made them one may have expired.
func expiredSubjects(r query.Reader, f FindRequest, s *Selection) (subjects nameSample, _ error) {
	last := ""
	err := r.EachExpired(f.Ask, func(q assertion.Question) bool {
		tested := q.Predicate == s.OnRow(f.Sort) || slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return c.onRow().concerns(q.Predicate) })
		if tested && q.Subject != last {
			subjects.add(q.Subject)
			last = q.Subject
		}
		return true
	})
	return subjects, err
}

// firstExpired returns a subject in the reader's scope that cannot be tested for a condition at the time of an Ask, or
// "" if there is none.
func firstExpired(r query.Reader, a query.Ask, c *Condition) (subject string, _ error) {
	a.Filter.Subject = r.Scope
	err := r.EachExpired(a, func(q assertion.Question) bool {
		if c.concerns(q.Predicate) {
			subject = q.Subject
		}
		return subject == ""
	})
	return subject, err
}
