package find

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// Selection has the conditions of one request. Every list with conditions takes its candidates from it, and
// lets it test them. Only Test may be called from several goroutines.
type Selection struct {
	Conditions []*Condition
	// outweighed has for each condition the subjects on which only a value that is not the answer meets it.
	outweighed map[*Condition]nameSample
}

// Select reads the conditions on the subjects of a filter.
func Select(r query.Reader, f assertion.Filter, where []string) (*Selection, error) {
	s := &Selection{outweighed: map[*Condition]nameSample{}}
	for _, text := range where {
		c, err := parseCondition(r, text)
		if err != nil {
			return nil, err
		}
		if err := assumeUnit(r, f, c); err != nil {
			return nil, err
		}
		s.Conditions = append(s.Conditions, c)
	}
	return s, nil
}

// Narrows reports whether a subject needs some answer to be selected. It does not if every condition is negated.
func (s *Selection) Narrows() bool {
	return slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return !c.negated })
}

func (s *Selection) positive() []*Condition {
	return slices.DeleteFunc(slices.Clone(s.Conditions), func(c *Condition) bool { return c.negated })
}

// ReadAheadPlan is what a pass is likely to read in order to test an entity, and to sort it by a predicate, which may be "".
func (s *Selection) ReadAheadPlan(a query.Ask, sortedBy string) pass.ReadAheadPlan {
	plan := pass.ReadAheadPlan{Ask: a}
	for _, c := range s.Conditions {
		plan.Predicates = append(plan.Predicates, c.Predicate)
	}
	if sortedBy != "" {
		plan.Predicates = append(plan.Predicates, sortedBy)
	}
	return plan
}

// Match is what the conditions make of one subject.
type Match struct {
	Met bool
	// Untested says that it may meet them, but a question could not be answered.
	Untested bool
	// outweighed are the conditions that it fails, if other values than the answers would meet them all.
	outweighed []*Condition
}

// Test tests a subject, given a function that resolves its questions. A subject that plainly fails one condition
// has no other effect, so the result does not depend on whether it was a candidate.
func (s *Selection) Test(subject string, resolve func(predicate string) (Tested, error)) (m Match, _ error) {
	var refusal error
	for _, c := range s.Conditions {
		q, err := resolve(c.Predicate)
		if err != nil {
			return Match{}, err
		}

		held := q.Held
		if c.operator == "~" {
			held = q.spelt
		}

		date := c.undecidedBy(held)
		switch {
		case q.unanswered:
			m.Untested = true
		case date != "":
			refusal = fault.Invalid("where", fmt.Sprintf("%.80q cannot be tested on %.80q of %.80q, which does not say whether its day or its month comes first", c.clause, date, subject),
				"state the order in the schema with: "+cli.PredicateCommand(c.Predicate, "--type date --date-order dmy")+" (or mdy)")
		case c.metBy(held) != c.negated:
		case !c.negated && c.metBy(q.lost):
			m.outweighed = append(m.outweighed, c)
		default:
			return Match{}, nil
		}
	}

	if len(m.outweighed) > 0 {
		return Match{outweighed: m.outweighed}, nil
	}
	return Match{Met: !m.Untested && refusal == nil, Untested: m.Untested}, refusal
}

// Record keeps what Notes needs to know of a subject.
func (s *Selection) Record(subject string, m Match) {
	for _, c := range m.outweighed {
		subjects := s.outweighed[c]
		subjects.add(subject)
		s.outweighed[c] = subjects
	}
}

// Notes names the recorded subjects that another value than the answer would have selected, and the units that were assumed.
func (s *Selection) Notes() (notes []string) {
	for _, c := range s.Conditions {
		if subjects := s.outweighed[c]; subjects.count > 0 {
			notes = append(notes, outweighedNote(c, subjects))
		}
		if c.note != "" {
			notes = append(notes, c.note)
		}
	}
	return notes
}

// Tested are the values of a question that a condition is tested on.
type Tested struct {
	// Held are the values of its cell that are neither denied nor unknown, and spelt is how the cell writes them.
	Held, spelt []assertion.ObjectValue
	// lost are the other values that are not denied, and tied are those of them that lose only by their place in a tie.
	lost, tied []assertion.ObjectValue
	status     lens.Status
	unanswered bool
	// Truncated says that not all of its claims were weighed, and Expired that it is unanswered because its past has expired.
	Truncated, Expired bool
}

// ToTest resolves a question that selects or sorts.
func ToTest(r query.Reader, a query.Ask, l lens.Lens) (out Tested, err error) {
	q, resolution, err := r.ResolveValues(a, l)
	if err != nil {
		return out, err
	}

	j := resolution.Judgement
	if err := r.ApplySpellings(&q, j); err != nil {
		return out, err
	}

	inCell := len(q.Taken(j))
	for i, v := range slices.Concat(j.Shown, j.Rivals, j.Compatible) {
		switch {
		case v.Denied:
		case i >= len(j.Shown) || query.ShowsUnknown(&q.Rules, v.Object):
			out.lost = append(out.lost, v.Object)
		case i >= inCell:
			out.lost, out.tied = append(out.lost, v.Object), append(out.tied, v.Object)
		default:
			out.Held, out.spelt = append(out.Held, v.Object), append(out.spelt, renamed(v.Object, q.Rules.Spelling))
		}
	}

	out.status, out.Truncated, out.unanswered, out.Expired = resolution.Conflict.Status, q.Truncated, q.Unanswered, q.Expired != nil
	return out, nil
}

// renamed returns a text or a reference under the name that a function gives it, unless that or the function is empty.
func renamed(value assertion.ObjectValue, rename func(string) string) assertion.ObjectValue {
	name, isName := value.Text()
	if !isName {
		name, isName = value.Reference()
	}
	if !isName || rename == nil {
		return value
	}

	if other := rename(name); other != "" {
		return assertion.Text(other)
	}
	return value
}
