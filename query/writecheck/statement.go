package writecheck

import (
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// claim is a claim with what its metadata say.
type claim struct {
	*assertion.Claim
	qualifiers assertion.Qualifiers
	list       string
	complete   bool
	// agents are its signers, each by the first key of its line.
	agents []assertion.AgentID
}

func parse(c *assertion.Claim) *claim {
	parsed := &claim{Claim: c, qualifiers: c.Qualifiers(), list: c.List()}
	parsed.complete = !parsed.qualifiers.Denies && c.Complete()
	for i := range c.Signatures {
		if agent, counts := c.Voice(i); counts {
			parsed.agents = append(parsed.agents, agent)
		}
	}
	return parsed
}

func (c *claim) newerThan(other *claim) bool { return assertion.NewerClaim(c.Claim, other.Claim) }

// period returns the start and the end of a period, also if it is open.
func period(q assertion.Qualifiers) [2]int64 {
	bounds := [2]int64{math.MinInt64, math.MaxInt64}
	if q.From != nil {
		bounds[0] = *q.From
	}
	if q.Until != nil {
		bounds[1] = *q.Until
	}
	return bounds
}

func isEmpty(q assertion.Qualifiers) bool {
	return q.From != nil && q.Until != nil && *q.From >= *q.Until
}

// statement is a value, a denial or a list that a request has written.
type statement struct {
	lines  []int
	claims []*claim
	// oldest is the oldest of its claims, which all have the same marks and period.
	oldest *claim
	// agents are those who have signed it in this request.
	agents []assertion.AgentID
	// position is its place in the log. Later commits do not bear on it.
	position assertion.Position
	// at is the time for which it is judged: that of its period which is nearest to now.
	at uint64
	// asOf is the latest timestamp of a claim without a period that an answer for that time reads.
	asOf uint64
	// withdrawn says that the request has taken it out of the answers.
	withdrawn bool
}

func newStatement(c *claim, agents []assertion.AgentID, now uint64) *statement {
	s := &statement{claims: []*claim{c}, oldest: c, agents: agents, asOf: math.MaxUint64}
	bounds := period(c.qualifiers)
	s.at = uint64(max(min(int64(now), bounds[1]-1), bounds[0], 0))
	if s.at < now {
		s.asOf = s.at
	}
	return s
}

// continuesWith reports whether a claim of the same request is another value of the statement's list.
func (s *statement) continuesWith(c *claim, agents []assertion.AgentID) bool {
	first := s.oldest
	if c.list == "" || c.list != first.list || c.qualifiers.Denies || first.qualifiers.Denies || c.complete != first.complete {
		return false
	}
	return slices.Equal(agents, s.agents) && period(c.qualifiers) == period(first.qualifiers) && (!c.complete || c.Timestamp == first.Timestamp)
}

// replacesOthers reports whether the statement is meant to be all the values that its source gives.
func (s *statement) replacesOthers(many bool) bool {
	c := s.oldest
	return !c.qualifiers.Denies && !assertion.StandsApart(c.list) && (!many || c.complete || c.list != "")
}

// follows reports whether a claim was committed by the statement's place in the log.
func (s *statement) follows(c *claim) bool { return c.Commit.Compare(s.position) <= 0 }

// sees reports whether an answer for the statement's place and time reads a claim.
func (s *statement) sees(c *claim) bool {
	return s.follows(c) && c.qualifiers.HoldsAt(s.at) && (c.qualifiers.Timed() || c.Timestamp <= s.asOf)
}

// statementsOf groups the lines of a cell into statements. It notes the results of those that answers leave out.
func (j *judge) statementsOf(lines []pendingLine) (statements []*statement, _ error) {
	var last *statement
	for _, line := range lines {
		c, err := j.claimOf(line.number)
		if errors.Is(err, cluster.ErrNotFound) { // a later commit has erased it
			continue
		}
		if err != nil {
			return nil, err
		}
		if why := whyHidden(c); why != nil {
			j.note(line.number, Result{WhyNot: why})
			continue
		}
		if period(c.qualifiers)[1] <= 0 { // no answer is for a time before 1970
			continue
		}

		agents := assertion.Signers(j.write.Lines[line.number].Claim)
		for i := range agents {
			agents[i] = c.Keys.Voice(agents[i])
		}
		if last != nil && last.continuesWith(c, agents) {
			last.claims = append(last.claims, c)
		} else {
			last = newStatement(c, agents, j.r.At)
			statements = append(statements, last)
		}
		last.lines = append(last.lines, line.number)
		if last.oldest.newerThan(c) {
			last.oldest = c
		}
	}

	j.place(statements)
	return statements, nil
}

// place gives each statement the position of its last line. The log has no record of a line that was
// stored before, so it is placed just before the next new claim of its cell, or else at the end of the write.
func (j *judge) place(statements []*statement) {
	next := assertion.EndOf(j.write.Index)
	for _, s := range slices.Backward(statements) {
		s.position = next
		for i, c := range slices.Backward(s.claims) {
			if j.write.Lines[s.lines[i]].Status != v1.StatusCreated {
				continue
			}
			if i == len(s.claims)-1 {
				s.position = c.Commit.Position
			}
			next = before(c.Commit.Position)
		}
	}
}

func before(p assertion.Position) assertion.Position {
	if p.Offset == 0 {
		return assertion.EndOf(p.Index - 1)
	}
	return assertion.Position{Index: p.Index, Offset: p.Offset - 1}
}

// claimOf returns the claim of a line as the write has left it.
func (j *judge) claimOf(number int) (*claim, error) {
	line := j.write.Lines[number]
	if j.applied() {
		c, err := claimAt(j.r, line.Hash, j.write.Index)
		if err != nil {
			return nil, err
		}
		if line.Status == v1.StatusCreated { // whatever later records have done to it
			c.Stage, c.Superseded = c.Lifecycle, false
		}
		return c, nil
	}

	retracted, err := j.r.View.SourceRetracted(line.Claim)
	if err != nil {
		return nil, err
	}
	commit := assertion.Commit{Position: assertion.Position{Index: j.write.Index, Offset: uint16(number)}, At: j.r.At}
	c := &assertion.Claim{Assertion: *line.Claim, Hash: line.Hash, Commit: commit, Stage: line.Claim.Lifecycle, SourceRetracted: retracted}
	c.SignatureCommits = slices.Repeat([]assertion.Commit{commit}, len(c.Signatures))
	c.JudgeBy(j.r.View.Keys())
	return parse(c), nil
}

// claimAt returns a copy of a stored claim, without the effect of retractions and restorations after a log index.
func claimAt(r query.Reader, hash assertion.Hash, index uint64) (*claim, error) {
	stored, err := r.View.Get(hash)
	if err != nil {
		return nil, err
	}
	c := parse(new(*stored))
	if r.Index() == index || !c.Superseded && c.Commit.Index == index {
		return c, nil
	}

	supersessions, err := r.View.Supersessions(hash)
	if err != nil {
		return nil, err
	}
	c.Superseded = false
	for _, s := range supersessions {
		if s.Commit.Index <= index && s.Entry.Type != assertion.Refines {
			c.Superseded = s.Entry.Type.Hides()
		}
	}
	return c, nil
}
