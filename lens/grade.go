package lens

import "github.com/stemedb/stemedb/assertion"

// Grade says whether an agent has answered a question rightly.
type Grade struct {
	Agent assertion.AgentID
	Right bool
}

// Grades compares each agent's newest answer at a time with the value that is known to be right. The
// claims are those of one question, in any order. An agent that has neither given nor contradicted
// the value gets no grade.
func (r *Rules) Grades(predicate string, claims []*assertion.Claim, at uint64, right assertion.ObjectValue) (grades []Grade) {
	in := Input{Predicate: predicate, At: at, Stated: claims, Version: r.version(), Rules: *r}
	var agents []assertion.AgentID
	byAgent := map[assertion.AgentID][]statement{}
	for _, s := range in.unreplaced(in.statementsInPeriod()) {
		if byAgent[s.agent] == nil {
			agents = append(agents, s.agent)
		}
		byAgent[s.agent] = append(byAgent[s.agent], s)
	}
	g := grader{right: right, values: in.relations(), join: r.joiner(Grouping{}, in.Version), equal: map[assertion.ObjectValue]bool{right: true}}
	for _, agent := range agents {
		if isRight, graded := g.grade(byAgent[agent]); graded {
			grades = append(grades, Grade{agent, isRight})
		}
	}
	return grades
}

// grader compares values with the right one.
type grader struct {
	right  assertion.ObjectValue
	values relations
	join   func([]assertion.ValueTally) []int
	equal  map[assertion.ObjectValue]bool
}

// isRight joins a value with the right one alone, so that no grade depends on what others say.
func (g *grader) isRight(value assertion.ObjectValue) bool {
	equal, known := g.equal[value]
	if !known {
		to := g.join([]assertion.ValueTally{{Object: g.right}, {Object: value}})
		equal = to[0] == to[1]
		g.equal[value] = equal
	}
	return equal
}

// grade judges the statements of one agent, newest first. Its answer is the newest value with the
// rest of its list, or every value if the predicate has many.
func (g *grader) grade(statements []statement) (right, graded bool) {
	var newest *statement
	compatible := false
	for i := range statements {
		s := &statements[i]
		if newest == nil && !s.denies {
			newest = s
		}
		listed := newest != nil && s.list != "" && s.list == newest.list && s.claim.SourceHash == newest.claim.SourceHash
		switch {
		case newest != nil && s != newest && !listed && !g.values.many:
		case g.isRight(s.value):
			return !s.denies, true
		case s.denies && g.values.contains(s.value, g.right):
			return false, true
		case !s.denies && !g.values.exclude(s.value, g.right):
			compatible = true
		}
	}
	return false, newest != nil && !compatible
}
