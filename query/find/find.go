package find

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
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
	if len(f.Where) == 0 {
		f.Where = []string{f.Sort}
	}
	var conditions []*Condition
	var columns []string
	for _, text := range f.Where {
		c, err := ParseCondition(r, text)
		if err != nil {
			return nil, err
		}
		if err := AssumeUnit(r, f.Filter, c); err != nil {
			return nil, err
		}
		conditions, columns = append(conditions, c), query.Union(columns, []string{c.Predicate})
	}
	for _, predicate := range append([]string{f.Sort}, f.Show...) {
		if predicate != "" && !slices.Contains(columns, predicate) {
			columns = append(columns, predicate)
		}
	}
	out := &v1.FindResponse{Lens: f.Lens.Name(), Index: r.Index()}
	subjects, err := matching(r, f, conditions, out)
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
	return out, addHints(r, f.Ask, conditions, columns, out)
}

// matching tests every candidate, counts the matches in out, and returns them in order as far as
// the end of the page.
func matching(r query.Reader, f FindRequest, conditions []*Condition, out *v1.FindResponse) ([]string, error) {
	_, description, err := r.PredicateNames(f.Sort)
	if err != nil {
		return nil, err
	}
	hurried, cancel := r.Within(f.Patience)
	defer cancel()
	m := matcher{Reader: hurried, request: f, conditions: conditions, outweighed: make([]nameSample, len(conditions)), ties: TieCounts{},
		ranking: NewRanking(ScalesOf(description), f.Descending, f.Window.Offset+f.Window.Limit)}
	var cut []string
	switch err := eachCandidate(hurried, f.Ask, conditions, m.test); {
	case errors.Is(err, context.DeadlineExceeded) && r.Ctx.Err() == nil:
		if err := r.Throttle.OutOfTime(); err != nil && m.ranking.Total == 0 {
			return nil, err
		}
		cut = append(cut, fmt.Sprintf("the time limit of %s ended the search", f.Patience.Round(time.Millisecond)))
	case errors.Is(err, errTooManyCandidates):
		cut = append(cut, err.Error())
	case err != nil:
		return nil, err
	}
	if m.partlyRead.count > 0 {
		cut = append(cut, fmt.Sprintf("only the newest %d claims on a question were weighed for %s", v1.MaxScannedClaims, m.partlyRead))
	}
	if m.unanswered.count > 0 {
		cut = append(cut, fmt.Sprintf("a question is unanswered for %s, %s", m.unanswered, query.WhyUnanswered))
	}
	expired, err := expiredSubjects(r, f, conditions)
	if err != nil {
		return nil, err
	}
	if expired.count > 0 {
		cut = append(cut, fmt.Sprintf("a question is unanswered for %s, %s", expired, query.WhyExpired))
	}
	out.Total, out.Candidates, out.Truncated, out.Notes = m.ranking.Total, m.tested, len(cut) > 0, cut
	for i, subjects := range m.outweighed {
		if subjects.count > 0 {
			out.Notes = append(out.Notes, outweighedNote(conditions[i], subjects))
		}
	}
	out.Notes = append(out.Notes, m.ties.Notes(conditions, out.Truncated)...)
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

// matcher tests the candidates of one request.
type matcher struct {
	query.Reader
	request    FindRequest
	conditions []*Condition
	ranking    *Ranking
	tested     int
	// outweighed has for each condition the subjects on which only a losing value meets it.
	outweighed []nameSample
	ties       TieCounts
	// partlyRead are the subjects with a question that has more claims than were read, and unanswered those with one
	// that could not be read at all.
	partlyRead, unanswered nameSample
}

// test adds a subject to the ranking if its answers meet all conditions.
func (m *matcher) test(subject string) error {
	if subject <= m.request.After {
		return nil
	}

	resolved, partly := map[string]Tested{}, false
	resolve := func(predicate string) (q Tested, err error) {
		q, ok := resolved[predicate]
		if !ok && predicate != "" {
			q, err = ToTest(m.Reader, m.request.About(subject, predicate), m.request.Lens)
			resolved[predicate] = q
		}
		switch {
		case partly, q.Expired:
		case q.unanswered:
			m.unanswered.add(subject)
		case q.truncated:
			m.partlyRead.add(subject)
		}
		partly = partly || q.truncated
		return q, err
	}
	var byTie []*Condition
	for i, c := range m.conditions {
		q, err := resolve(c.Predicate)
		if err != nil {
			return err
		}
		if !c.MetBy(q.Held) {
			m.tested++
			if c.MetBy(q.lost) {
				m.outweighed[i].add(subject)
			}
			return nil
		}
		if c.DependsOnTie(q) {
			byTie = append(byTie, c)
		}
	}
	q, err := resolve(m.request.Sort)
	if err == nil {
		m.tested++
		m.ranking.Add(subject, q.Held)
		m.ties.Add(byTie)
	}
	return err
}

// Tested are the values of a question that a condition is tested on.
type Tested struct {
	// Held are the shown values that are neither denied nor unknown, and lost are all others.
	Held, lost []assertion.ObjectValue
	// outcomes has what Held would be if each side of a tie won.
	outcomes              [][]assertion.ObjectValue
	status                lens.Status
	truncated, unanswered bool
	// Expired says that it is unanswered because its past has expired.
	Expired bool
}

func ToTest(r query.Reader, a query.Ask, l lens.Lens) (out Tested, err error) {
	q, resolution, err := r.ResolveValues(a, l)
	if err != nil {
		return out, err
	}
	j := resolution.Judgement
	for i, v := range slices.Concat(j.Shown, j.Rivals, j.Compatible) {
		switch {
		case v.Denied:
		case i < len(j.Shown) && !query.ShowsUnknown(&q.Rules, v.Object):
			out.Held = append(out.Held, v.Object)
		default:
			out.lost = append(out.lost, v.Object)
		}
	}
	out.status, out.truncated, out.unanswered = resolution.Conflict.Status, q.Truncated, q.Unanswered
	out.Expired, out.outcomes = q.Expired != nil, outcomesOfTie(&q.Rules, j.Shown)
	return out, nil
}
