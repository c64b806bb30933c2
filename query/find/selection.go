package find

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// Selection has the conditions of one request. Every list with conditions takes its candidates from it, and
// lets it test them. Only Test may be called from several goroutines.
type Selection struct {
	*Columns
	Conditions []*Condition
	// outweighed has for each condition the subjects on which only a value that is not the answer meets it.
	outweighed map[*Condition]outweighedSubjects
}

// Select reads the conditions of a request, and the columns that it shows and sorts by.
func Select(r query.Reader, f FindRequest) (*Selection, error) {
	s := &Selection{Columns: NewColumns(f), outweighed: map[*Condition]outweighedSubjects{}}
	inUse := withHops(func(predicate string) (bool, error) { return isInUse(r, predicate) }, schemasIn(r))
	for _, text := range f.Where {
		written, used, err := parseClause(text, inUse)
		if err == nil && (!used || strings.Contains(written.Predicate, hopMark)) {
			_, err = s.addClause(r, "where", written)
		}
		if err == nil {
			err = s.addCondition(r, written)
		}
		if err != nil {
			return nil, err
		}
	}

	for _, name := range f.Show {
		if err := s.Add(r, "show", name); err != nil {
			return nil, err
		}
	}
	return s, s.Add(r, "sort", f.Sort)
}

// addCondition adds one on a column that has been added.
func (s *Selection) addCondition(r query.Reader, written clause) error {
	hop, tested := s.Hop(written.Predicate), written
	if hop != nil {
		tested.Predicate = hop.Predicate
	}

	c, err := newCondition(r, tested)
	if err == nil && hop != nil {
		c.reference, err = newReferenceCondition(r, hop, c)
	}
	if err != nil {
		return err
	}

	c.Predicate = written.Predicate
	if err := c.checkOperand(r); err != nil {
		return err
	}
	if err := s.findUnits(r, c); err != nil {
		return err
	}

	s.Conditions = append(s.Conditions, c)
	return nil
}

// findUnits gives a bare operand the units of its column. All conditions on a column share them, and so their readings.
func (s *Selection) findUnits(r query.Reader, c *Condition) error {
	a := s.askFor(r, c)
	if takes, err := takesUnits(r, a, c); !takes || err != nil {
		return err
	}

	for _, earlier := range s.Conditions {
		if earlier.Predicate == c.Predicate && earlier.surveyed {
			c.takeUnits(earlier.unitSurvey)
			return nil
		}
	}

	survey, err := surveyUnits(r, a, s.request.Lens, c)
	c.takeUnits(survey)
	return err
}

// askFor selects the subjects that have the values of a condition. The targets of a hop may lie outside the request's prefix.
func (s *Selection) askFor(r query.Reader, c *Condition) query.Ask {
	if c.reference != nil {
		return inWholeScope(r, s.request.Ask)
	}
	return s.request.Ask
}

// NewRanking returns one that sorts by the request's Sort, and keeps so many matches.
func (s *Selection) NewRanking(r query.Reader, most int) (*Ranking, error) {
	description, err := s.Schema(r, s.request.Sort)
	if err != nil {
		return nil, err
	}

	ranking := NewRanking(scalesOf(description), s.request.Descending, most)
	ranking.order, err = orderOf(r, description)
	return ranking, err
}

// Narrows reports whether a subject needs some answer to be selected. It does not if every condition is negated.
func (s *Selection) Narrows() bool {
	return slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return !c.negated })
}

// positive returns the conditions that every candidate meets. Those of hops come last, since they cost the most to look up.
func (s *Selection) positive() []*Condition {
	var plain, ofHops []*Condition
	for _, c := range s.Conditions {
		switch {
		case c.negated:
		case c.reference != nil:
			ofHops = append(ofHops, c.reference)
		default:
			plain = append(plain, c)
		}
	}
	return append(plain, ofHops...)
}

// ReadAheadPlan is what a pass is likely to read in order to test an entity, and to sort it by a column, which may be "".
func (s *Selection) ReadAheadPlan(a query.Ask, sortedBy string) pass.ReadAheadPlan {
	plan := pass.ReadAheadPlan{Ask: a}
	for _, c := range s.Conditions {
		plan.Predicates = append(plan.Predicates, s.OnRow(c.Predicate))
	}
	if sortedBy != "" {
		plan.Predicates = append(plan.Predicates, s.OnRow(sortedBy))
	}
	return plan
}

// Match is what the conditions make of one subject.
type Match struct {
	Met bool
	// Untested says that it may meet them, but a question could not be answered.
	Untested bool
	// outweighed are the conditions that it fails, if other values than the answers would meet them all.
	outweighed []outweighed
}

// outweighed is a condition that only a value other than the answer meets.
type outweighed struct {
	condition *Condition
	by        winner
}

// winner says what has beaten a value that would meet a condition.
type winner uint8

const (
	noWinner winner = iota // there is no such value
	aDecision
	aRival
)

// Test tests a subject, given a function that resolves its questions. A subject that plainly fails one condition
// has no other effect, so the result does not depend on whether it was a candidate.
func (s *Selection) Test(subject string, resolve func(predicate string) (Tested, error)) (m Match, _ error) {
	var doubts []undecided
	for _, c := range s.Conditions {
		q, err := resolve(c.Predicate)
		if err != nil {
			return Match{}, err
		}

		o, lostTo := c.judgeCell(&q)
		if c.negated {
			o = o.negated()
		}

		switch {
		case q.unanswered:
			m.Untested = true
		case o.holds():
		case o.undecided():
			doubts = append(doubts, undecided{c, o})
		case !c.negated && lostTo != noWinner:
			m.outweighed = append(m.outweighed, outweighed{c, lostTo})
		default:
			return Match{}, nil
		}
	}

	switch {
	case failsEveryReading(doubts):
		return Match{}, nil
	case len(m.outweighed) > 0:
		return Match{outweighed: m.outweighed}, nil
	case len(doubts) > 0:
		return m, doubts[0].condition.refusal(doubts[0].outcome)
	}
	return Match{Met: !m.Untested, Untested: m.Untested}, nil
}

// undecided is a condition whose readings disagree on a subject.
type undecided struct {
	condition *Condition
	outcome   outcome
}

// failsEveryReading reports whether no reading of some column meets all conditions on it.
func failsEveryReading(doubts []undecided) bool {
	for _, one := range doubts {
		may := everyReading
		for _, other := range doubts {
			if other.condition.Predicate == one.condition.Predicate {
				may &= other.outcome.may
			}
		}
		if may == 0 {
			return true
		}
	}
	return false
}

// judgeCell tests a cell, apart from the condition's negation. That of a hop meets it if any target does. If it plainly
// fails, lostTo says whether a value that is not the answer would meet it.
func (c *Condition) judgeCell(q *Tested) (o outcome, lostTo winner) {
	for _, target := range q.targets {
		one, by := c.judgeCell(target)
		o, lostTo = o.or(one), max(lostTo, by)
	}
	if len(q.targets) > 0 {
		return o, lostTo
	}

	held := q.Held
	if c.operator == "~" {
		held = q.spelt
	}

	o = c.judge(held)
	o.subject = q.subject

	switch {
	case o.may != 0 || !c.metBy(q.lost):
		return o, noWinner
	case q.Verdict == lens.Settled || q.Verdict == lens.Challenged:
		return o, aDecision
	}
	return o, aRival
}

// Record keeps what Notes needs to know of a subject.
func (s *Selection) Record(subject string, m Match) {
	for _, o := range m.outweighed {
		subjects := s.outweighed[o.condition]
		subjects.add(subject)
		subjects.byRival = subjects.byRival || o.by == aRival
		s.outweighed[o.condition] = subjects
	}
}

// Notes names the likely typing errors, and the recorded subjects that another value than the answer would have selected.
func (s *Selection) Notes() []string {
	notes := slices.Clone(s.typos)
	for _, c := range s.Conditions {
		if subjects := s.outweighed[c]; subjects.count > 0 {
			notes = append(notes, outweighedNote(c, subjects))
		}
	}
	return notes
}

// Tested are the values of a question that a condition is tested on, or those of the cell of a hop.
type Tested struct {
	subject string
	// Held are the values of its cell that are neither denied nor unknown, and spelt is how the cell writes them.
	Held, spelt []assertion.ObjectValue
	// lost are the other values that are not denied, and tied are those of them that lose only by their place in a tie.
	lost, tied []assertion.ObjectValue
	// targets are those of a hop that have an answer. They take the place of spelt, lost and tied.
	targets []*Tested
	status  lens.Status
	// Verdict is that of the cell, and Waits says that it waits for a decision.
	Verdict           lens.AnswerVerdict
	Waits, unanswered bool
	// Truncated says that not all of its claims were weighed, and Expired that it is unanswered because its past has expired.
	Truncated, Expired bool
	// targetExpired says that the expired past is that of a hop's target.
	targetExpired bool
}

// ToTest resolves a question that selects or sorts.
func ToTest(r query.Reader, a query.Ask, l lens.Lens) (_ Tested, err error) {
	q := Resolved{Ask: a}
	q.Input, q.Resolution, err = r.ResolveValues(a, l)
	if err != nil {
		return Tested{}, err
	}
	return testedOf(r, &q)
}

// stateOf is testedOf without the values.
func stateOf(q *Resolved) Tested {
	j := q.Resolution.Judgement
	return Tested{subject: q.Ask.Filter.Subject, status: q.Resolution.Conflict.Status, Verdict: j.Verdict, Waits: j.Waits(),
		unanswered: q.Input.Unanswered, Truncated: q.Input.Truncated, Expired: q.Input.Expired != nil}
}

func testedOf(r query.Reader, resolved *Resolved) (Tested, error) {
	q, j := &resolved.Input, resolved.Resolution.Judgement
	if err := r.ApplySpellings(q, j); err != nil {
		return Tested{}, err
	}

	out := stateOf(resolved)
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
