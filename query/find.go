package query

import (
	"slices"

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
	subjects, complete, err := r.candidates(f.Ask, conditions)
	if err != nil {
		return nil, err
	}
	out := &v1.FindResponse{Lens: f.Lens.Name(), Candidates: len(subjects), Truncated: !complete, Index: r.index()}
	for _, c := range conditions {
		if subjects, err = r.meeting(f, c, subjects, out); err != nil {
			return nil, err
		}
	}
	if err := r.sortMatches(f, subjects, out); err != nil {
		return nil, err
	}
	out.Matches, err = fillWindow(&f.Window, subjects, func(subject string) (v1.FindMatch, error) {
		answers, err := r.answers(f.Ask, f.Lens, subject, columns)
		return v1.FindMatch{Subject: subject, Answers: answers}, err
	})
	if err != nil {
		return nil, err
	}
	out.Total, out.NextCursor = len(subjects), f.Window.next(len(subjects))
	return out, r.addHints(f.Ask, conditions, columns, out)
}

// meeting returns the subjects whose answer meets a condition, and notes in out those on
// which only a losing value does.
func (r Reader) meeting(f FindRequest, c *condition, subjects []string, out *v1.FindResponse) ([]string, error) {
	var outweighed []string
	met, err := keep(subjects, len(subjects), func(subject string) (bool, error) {
		q, err := r.toTest(f.Ask.about(subject, c.predicate), f.Lens)
		if err != nil {
			return false, err
		}
		out.Truncated = out.Truncated || q.truncated
		ok := c.metBy(q.held)
		if !ok && c.metBy(q.lost) {
			outweighed = append(outweighed, subject)
		}
		return ok, nil
	})
	if len(outweighed) > 0 {
		out.Notes = append(out.Notes, outweighedNote(c, outweighed))
	}
	return met, err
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
