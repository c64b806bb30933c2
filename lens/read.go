package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Read makes the Input of a question out of claims that were read for it, by RulesV2.
// The claims are those of the question, filtered, in any order. The caller fills in
// Index, Scanned and Truncated, and what its lens needs.
//
// Of claims that hold for a time only those count that hold at the time at. A claim
// that states a value and one that denies it replace each other, if one agent makes
// them on one source.
func Read(subject, predicate string, claims []*assertion.Claim, at uint64, g Grouping, rules Rules) Input {
	in := Input{Subject: subject, Predicate: predicate, At: at, Stated: claims, Source: FromScan, Grouping: g, Version: RulesV2, Rules: rules}
	how := rules.Counting(predicate, g)
	stating, denying := in.splitDenials(claims)
	join := how.Join
	in.Tally = assertion.Count(subject, predicate, stating, at, how)
	stands := countsFor(in.Tally)
	if len(denying) > 0 {
		denied := append(slices.Clone(in.Tally.Values), unstated(in.Tally, stands, denying)...)
		for i, idx := range join(denied) {
			if i >= len(in.Tally.Values) && idx != i {
				stands[denied[i].Object] = denied[idx].Object
			}
		}
		in.Denied = assertion.Count(subject, predicate, withJoinedValues(denying, stands), at, assertion.Counting{Many: true, Agents: how.Agents, Decay: how.Decay})
	}
	in.counted = withJoinedValues(stating, stands)
	in.Claims = withJoinedValues(assertion.Current(stating, how), stands)
	for _, v := range assertion.Heard(stating, at, how, func(v assertion.ObjectValue) assertion.ObjectValue { return rootOf(stands, v) }) {
		in.voiceClaims = append(in.voiceClaims, voice{v.Claim, v.Agent})
	}
	in.Joined = joinedIn(in.Tally)
	return in
}

// FromCount makes the Input of a question that was counted by RulesV2 without reading
// its claims; how is Rules.Counting.
func FromCount(t *assertion.Tally, g Grouping, rules Rules) Input {
	return Input{Subject: t.Subject, Predicate: t.Predicate, At: t.At, Tally: t, Source: FromAggregates, Grouping: g,
		Version: RulesV2, Rules: rules, Joined: joinedIn(t), Elsewhen: t.Elsewhen}
}

// splitDenials parts the claims that state a value from those that deny one, and counts those
// that hold at other times.
func (in *Input) splitDenials(claims []*assertion.Claim) (stating, denying []*assertion.Claim) {
	type statement struct {
		agent  assertion.AgentID
		source assertion.Hash
		object assertion.ObjectValue
	}
	newest := map[statement]*assertion.Claim{}
	denies := map[*assertion.Claim]bool{}
	for _, c := range claims {
		q := c.Qualifiers()
		if !q.HoldsAt(in.At) {
			in.Elsewhen++
			continue
		}
		stating = append(stating, c)
		if q.Denies {
			denies[c] = true
		}
	}
	if len(denies) == 0 {
		return stating, nil
	}
	for _, c := range stating {
		for i := range c.Signatures {
			s := statement{c.Signatures[i].AgentID, c.SourceHash, c.Object}
			if held := newest[s]; held == nil || assertion.NewerClaim(c, held) {
				newest[s] = c
			}
		}
	}
	// A claim goes if every signer has said the contrary since.
	stating = slices.DeleteFunc(stating, func(c *assertion.Claim) bool {
		overtaken := !slices.ContainsFunc(c.Signatures, func(s assertion.Signature) bool {
			last := newest[statement{s.AgentID, c.SourceHash, c.Object}]
			return denies[last] == denies[c]
		})
		if denies[c] && !overtaken {
			denying = append(denying, c)
		}
		return overtaken || denies[c]
	})
	return stating, denying
}

// countsFor maps the values of a tally that count for others to those.
func countsFor(t *assertion.Tally) map[assertion.ObjectValue]assertion.ObjectValue {
	stands := map[assertion.ObjectValue]assertion.ObjectValue{}
	for object, others := range t.Others {
		for _, other := range others {
			stands[other] = object
		}
	}
	return stands
}

func rootOf(stands map[assertion.ObjectValue]assertion.ObjectValue, v assertion.ObjectValue) assertion.ObjectValue {
	if object, ok := stands[v]; ok {
		return object
	}
	return v
}

// unstated are the values that claims deny and none states, with no support.
func unstated(t *assertion.Tally, stands map[assertion.ObjectValue]assertion.ObjectValue, denying []*assertion.Claim) (values []assertion.ValueTally) {
	known := make(map[assertion.ObjectValue]bool, len(t.Values))
	for i := range t.Values {
		known[t.Values[i].Object] = true
	}
	for _, c := range denying {
		if _, joined := stands[c.Object]; !joined && !known[c.Object] {
			known[c.Object] = true
			values = append(values, assertion.ValueTally{Object: c.Object})
		}
	}
	return values
}

// withJoinedValues returns claims in which each value is replaced by the one that it counts for.
func withJoinedValues(claims []*assertion.Claim, stands map[assertion.ObjectValue]assertion.ObjectValue) []*assertion.Claim {
	if len(stands) == 0 {
		return claims
	}
	out := slices.Clone(claims)
	for i, c := range out {
		if object, ok := stands[c.Object]; ok {
			same := *c
			same.Object = object
			out[i] = &same
		}
	}
	return out
}

// joinedIn lists what counts for what in a tally.
func joinedIn(t *assertion.Tally) (joined []Joined) {
	for i := range t.Values {
		if others := t.Others[t.Values[i].Object]; others != nil {
			joined = append(joined, Joined{Object: t.Values[i].Object, Values: others})
		}
	}
	return joined
}
