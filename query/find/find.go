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
	"github.com/stemedb/stemedb/query/label"
)

// FindRequest asks for the subjects whose answers meet conditions. Its filter has the subject prefix.
type FindRequest struct {
	query.Ask
	Lens lens.Lens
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
	// Patience is how long to look for matches before answering with those found so far; 0 is no limit.
	Patience time.Duration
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
		answers, err := r.AnswersOf(f.Ask, f.Lens, subject, columns)
		if err != nil {
			return v1.FindMatch{}, err
		}
		name, err := label.Of(r, subject)
		return v1.FindMatch{Subject: subject, Label: name, Answers: answers}, err
	})
	if err != nil {
		return nil, err
	}
	out.NextCursor = f.Window.Next(out.Total)
	if out.NextCursor != "" && f.Sort == "" {
		out.NextAfter = out.Matches[len(out.Matches)-1].Subject
	}
	return out, addHints(r, f.Ask, selection.Conditions, columns, out)
}

// selectionOf reads the conditions of a request. Without any, it selects the subjects that have an answer to sort by.
func selectionOf(r query.Reader, f FindRequest) (*Selection, error) {
	selection, err := Select(r, f.Filter, f.Where)
	if err != nil {
		return nil, err
	}

	if len(f.Where) == 0 {
		c, err := newCondition(r, clause{Predicate: f.Sort})
		if err != nil {
			return nil, err
		}
		selection.Conditions = []*Condition{c}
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
	_, description, err := r.PredicateNames(f.Sort)
	if err != nil {
		return nil, err
	}
	hurried, cancel := r.Within(f.Patience)
	defer cancel()
	m := matcher{request: f, selection: selection,
		ranking: NewRanking(ScalesOf(description), f.Descending, f.Window.Offset+f.Window.Limit)}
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
	expired, err := expiredSubjects(r, f, selection.Conditions)
	if err != nil {
		return nil, err
	}
	if expired.count > 0 {
		cut = append(cut, fmt.Sprintf("a question is unanswered for %s, %s", expired, query.WhyExpired))
	}
	out.Total, out.Candidates, out.Truncated, out.Notes = m.ranking.Total, m.tested, len(cut) > 0, cut
	out.Notes = append(out.Notes, selection.Notes()...)
	out.Notes = append(out.Notes, m.ranking.Notes(f.Sort)...)
	return m.ranking.Subjects(), nil
}

// expiredSubjects returns those that cannot be tested or sorted at the time of a request. They need not be among the
// candidates, because the claim that would have made them one may have expired.
func expiredSubjects(r query.Reader, f FindRequest, conditions []*Condition) (subjects nameSample, _ error) {
	last := ""
	err := r.EachExpired(f.Ask, func(q assertion.Question) bool {
		tested := q.Predicate == f.Sort || slices.ContainsFunc(conditions, func(c *Condition) bool { return c.concerns(q.Predicate) })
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
