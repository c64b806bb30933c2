package writecheck

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// standing returns the denials of a statement's signers, and those of their announced periods that the source will
// still say when their time has come. relevant and said are as for compare.
func (j *judge) standing(h *history, s *statement, relevant []*claim, said []voice) (standing []voice, _ error) {
	for _, v := range said {
		if v.qualifiers.Denies && slices.Contains(s.agents, v.agent) {
			standing = append(standing, v)
		}
	}

	var announced, timed []*claim
	for _, c := range h.claims {
		if !s.follows(c) || !c.qualifiers.Timed() {
			continue
		}
		timed = append(timed, c)
		own := slices.ContainsFunc(c.agents, func(agent assertion.AgentID) bool { return slices.Contains(s.agents, agent) })
		if own && period(c.qualifiers)[0] > int64(max(s.at, j.r.At)) {
			announced = append(announced, c)
		}
	}
	if len(announced) == 0 {
		return standing, nil
	}

	var claims []*assertion.Claim
	for _, c := range slices.Concat(timed, relevant) {
		if !slices.Contains(claims, c.Claim) {
			claims = append(claims, c.Claim)
		}
	}
	rules, err := j.r.WithEditions(h.rules, claims, s.asOf)
	if err != nil {
		return nil, err
	}

	for _, c := range announced {
		for _, at := range chancesOf(c, timed) {
			if len(standing) >= v1.MaxOwnClaims || j.weighedForStanding > maxWeighed {
				return standing, nil
			}
			j.weighedForStanding += len(claims)
			then := lens.Said(c.Predicate, claims, at, rules)
			i := slices.IndexFunc(then, func(v assertion.Voice) bool { return v.Claim == c.Claim && slices.Contains(s.agents, v.Agent) })
			if i >= 0 {
				standing = append(standing, voice{c, then[i].Agent})
				break
			}
		}
	}
	return standing, nil
}

// chancesOf returns the times at which an announced claim may begin to count: its start, and the ends of the other
// periods that fall into its own.
func chancesOf(c *claim, timed []*claim) []uint64 {
	bounds := period(c.qualifiers)
	times := []uint64{uint64(bounds[0])}
	for _, other := range timed {
		end := period(other.qualifiers)[1]
		if bounds[0] < end && end < bounds[1] {
			times = append(times, uint64(end))
		}
	}
	return times
}
