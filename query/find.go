package query

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// FindRequest asks for the subjects whose answers meet conditions. Its filter has the subject prefix.
type FindRequest struct {
	Ask
	Lens lens.Lens
	// Where are conditions such as price<200. Without any, every subject with an answer for Sort matches.
	Where []string
	// Show are further predicates to answer for each match.
	Show []string
	// Sort is the predicate to sort by; "" sorts by subject.
	Sort       string
	Descending bool
	Window     Window
	// Patience is how long to look for matches before answering with those found so far; 0 is no limit.
	Patience time.Duration
}

// Find returns the subjects whose resolved answers meet all conditions.
func (r Reader) Find(f FindRequest) (*v1.FindResponse, error) {
	if len(f.Where) == 0 {
		f.Where = []string{f.Sort}
	}
	var conditions []*condition
	var columns []string
	for _, text := range f.Where {
		c, err := r.parseCondition(text)
		if err != nil {
			return nil, err
		}
		if err := r.assumeUnit(f.Filter, c); err != nil {
			return nil, err
		}
		conditions, columns = append(conditions, c), union(columns, []string{c.predicate})
	}
	for _, predicate := range append([]string{f.Sort}, f.Show...) {
		if predicate != "" && !slices.Contains(columns, predicate) {
			columns = append(columns, predicate)
		}
	}
	out := &v1.FindResponse{Lens: f.Lens.Name(), Index: r.index()}
	subjects, err := r.matching(f, conditions, out)
	if err != nil {
		return nil, err
	}
	out.Matches, err = fillWindow(&f.Window, subjects, func(subject string) (v1.FindMatch, error) {
		answers, err := r.answers(f.Ask, f.Lens, subject, columns)
		return v1.FindMatch{Subject: subject, Answers: answers}, err
	})
	if err != nil {
		return nil, err
	}
	out.NextCursor = f.Window.next(out.Total)
	return out, r.addHints(f.Ask, conditions, columns, out)
}

// matching tests every candidate, counts the matches in out, and returns them in order as far as
// the end of the page.
func (r Reader) matching(f FindRequest, conditions []*condition, out *v1.FindResponse) ([]string, error) {
	_, description, err := r.predicateNames(f.Sort)
	if err != nil {
		return nil, err
	}
	hurried, cancel := r.within(f.Patience)
	defer cancel()
	m := matcher{Reader: hurried, request: f, conditions: conditions, outweighed: make([]someNames, len(conditions)),
		ranking: newRanking(scalesOf(description), f.Descending, f.Window.Offset+f.Window.Limit)}
	var cut []string
	switch err := hurried.eachCandidate(f.Ask, conditions, m.test); {
	case errors.Is(err, context.DeadlineExceeded) && r.ctx.Err() == nil:
		cut = append(cut, fmt.Sprintf("the time limit of %s ended the search", f.Patience.Round(time.Millisecond)))
	case errors.Is(err, errTooManyCandidates):
		cut = append(cut, err.Error())
	case err != nil:
		return nil, err
	}
	if m.partlyRead.count > 0 {
		cut = append(cut, fmt.Sprintf("only the newest %d claims on a question were weighed for %s", scannedForOneOfMany, m.partlyRead))
	}
	out.Total, out.Candidates, out.Truncated, out.Notes = m.ranking.total, m.tested, len(cut) > 0, cut
	for i, subjects := range m.outweighed {
		if subjects.count > 0 {
			out.Notes = append(out.Notes, outweighedNote(conditions[i], subjects))
		}
	}
	out.Notes = append(out.Notes, m.ranking.notes(f.Sort)...)
	return m.ranking.subjects(), nil
}

// matcher tests the candidates of one request.
type matcher struct {
	Reader
	request    FindRequest
	conditions []*condition
	ranking    *ranking
	tested     int
	// outweighed has for each condition the subjects on which only a losing value meets it.
	outweighed []someNames
	// partlyRead are the subjects with a question that has more claims than were read.
	partlyRead someNames
}

// test adds a subject to the ranking if its answers meet all conditions.
func (m *matcher) test(subject string) error {
	resolved, partly := map[string]tested{}, false
	resolve := func(predicate string) (q tested, err error) {
		q, ok := resolved[predicate]
		if !ok && predicate != "" {
			q, err = m.toTest(m.request.about(subject, predicate), m.request.Lens)
			resolved[predicate] = q
		}
		if q.truncated && !partly {
			partly = true
			m.partlyRead.add(subject)
		}
		return q, err
	}
	for i, c := range m.conditions {
		q, err := resolve(c.predicate)
		if err != nil {
			return err
		}
		if !c.metBy(q.held) {
			if m.tested++; c.metBy(q.lost) {
				m.outweighed[i].add(subject)
			}
			return nil
		}
	}
	q, err := resolve(m.request.Sort)
	if err == nil {
		m.tested++
		m.ranking.add(subject, q.held)
	}
	return err
}

// tested are the values of a question that a condition is tested on.
type tested struct {
	// held are the shown values that are neither denied nor unknown, and lost are all others.
	held, lost []assertion.ObjectValue
	status     lens.Status
	truncated  bool
}

func (r Reader) toTest(a Ask, l lens.Lens) (out tested, err error) {
	q, resolution, err := r.resolveOneOfMany(a, l)
	if err != nil {
		return out, err
	}
	j := resolution.Judgement
	for i, v := range slices.Concat(j.Shown, j.Rivals, j.Compatible) {
		switch {
		case v.Denied:
		case i < len(j.Shown) && v.Object != assertion.Reference(lens.UnknownValue):
			out.held = append(out.held, v.Object)
		default:
			out.lost = append(out.lost, v.Object)
		}
	}
	out.status, out.truncated = resolution.Conflict.Status, q.Truncated
	return out, nil
}
