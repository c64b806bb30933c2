package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// An amendment is an administrator's correction of a part of what an agent has said (assertion.MetaAmends). It
// belongs to the agent's answer on its source, and goes when the agent gives a new one. It replaces nothing itself.

// answeringAgent returns the agent to whose answer a statement belongs.
func (in *Input) answeringAgent(s *statement) assertion.AgentID {
	amended, amends := s.claim.Amends()
	if !amends || s.list == "" || in.Version < RulesV8 {
		return s.agent
	}
	return s.claim.Keys.Voice(amended)
}

// withoutLapsedAmendments returns the current statements, newest first, without the amendments of answers that
// have been replaced. Those go to in.replaced.
func (in *Input) withoutLapsedAmendments(current []statement) []statement {
	if len(current) < 2 || !slices.ContainsFunc(current, func(s statement) bool { return in.answeringAgent(&s) != s.agent }) {
		return current
	}

	many := in.Rules.many(in.Predicate)
	newestList := map[voiceID]string{}
	kept := make([]statement, 0, len(current))
	for _, s := range current {
		who := voiceID{s.claim.SourceHash, in.answeringAgent(&s)}
		list, answered := newestList[who]
		switch {
		case s.denies, assertion.StandsApart(s.list):
		case who.agent != s.agent && answered && list != s.list:
			in.replaced = append(in.replaced, s)
			continue
		case who.agent == s.agent && !answered && (!many || s.complete):
			newestList[who] = s.list
		}
		kept = append(kept, s)
	}
	return kept
}
