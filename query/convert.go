package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

func fromResolution(r *lens.Resolution, limit int) *v1.Resolution {
	out := &v1.Resolution{
		Lens: r.Explanation.Lens, RunnersUp: fromCandidates(r.RunnersUp, limit), Confidence: r.Confidence,
		ConflictScore: r.Conflict.Score, Disagreement: r.Conflict.Disagreement, Status: string(r.Conflict.Status),
		Explanation: fromExplanation(r.Explanation), Beside: v1.Beside{Aged: r.Conflict.Aged},
	}
	if r.Winner != nil {
		winner := fromCandidate(r.Winner)
		out.Winner = &winner
	}
	return out
}

func fromCandidates(all []lens.Candidate, limit int) []v1.Candidate {
	out := make([]v1.Candidate, min(len(all), limit))
	for i := range out {
		out[i] = fromCandidate(&all[i])
	}
	return out
}

func fromCandidate(c *lens.Candidate) v1.Candidate {
	return v1.Candidate{Object: c.Object, Score: c.Score, Share: c.Share, Support: c.Support, Voices: c.Voices,
		Newest: c.Newest, Tiers: fromTiers(c.Tiers), Claim: c.Claim, Backing: backingOf(c)}
}

func backingOf(c *lens.Candidate) v1.Backing {
	b := v1.Backing{Holds: c.Holds, Undecayed: c.Stated, Keys: c.Keys, Others: c.Others}
	if c.Denied.Voices > 0 {
		b.Denied = &v1.Denial{Voices: c.Denied.Voices, Support: c.Denied.Support}
	}
	return b
}

func fromTiers(all []lens.TierSupport) []v1.TierSupport {
	out := make([]v1.TierSupport, len(all))
	for i, t := range all {
		out[i] = v1.TierSupport{SourceClass: t.Class, Tier: t.Class.Tier(), Weight: t.Class.Weight(),
			Voices: t.Voices, Confidence: t.Confidence, Support: t.Support}
	}
	return out
}

func fromExplanation(e lens.Explanation) v1.Explanation {
	return v1.Explanation{
		Lens: e.Lens, Parameters: e.Parameters, Rule: e.Rule, Decision: e.Decision, TieBreak: e.TieBreak,
		Values: e.Values, Voices: e.Voices, At: e.At, Index: e.Index,
		Source: string(e.Source), Scanned: e.Scanned, Truncated: e.Truncated,
		Decay: e.Decay, Many: e.Many, Elsewhen: e.Elsewhen, Aliases: e.Aliases, Joined: fromJoined(e.Joined), TrustHash: e.TrustHash,
		TruthHash: e.TruthHash, Method: e.Method, MethodChoice: e.MethodChoice,
		Weights: fromWeights(e.Weights), Unlisted: e.Unlisted,
	}
}

func fromJoined(all []lens.Joined) []v1.JoinedValues {
	out := make([]v1.JoinedValues, len(all))
	for i, j := range all {
		out[i] = v1.JoinedValues{Object: j.Object, Values: j.Values}
	}
	return out
}

func fromWeights(all []lens.VoiceWeight) []v1.VoiceWeight {
	out := make([]v1.VoiceWeight, len(all))
	for i, w := range all {
		out[i] = v1.VoiceWeight{
			Claim: w.Claim, AgentID: w.Agent, SourceHash: w.Source, Object: w.Object, SourceClass: w.Class, Timestamp: w.Timestamp,
			Confidence: w.Confidence, Decay: w.Decay, Effective: w.Effective, Weight: w.Class.Weight(), Support: w.Support,
		}
		if w.Counted != w.Object {
			out[i].Counted = &w.Counted
		}
		if w.Votes != nil {
			out[i].VoteWeight = &w.Votes.Weight
		}
		if w.Trust != nil {
			out[i].Trust, out[i].TrustBasis = &w.Trust.Value, w.Trust.Basis
		}
		if w.Truth != nil {
			out[i].Reliability, out[i].ReliabilityBasis, out[i].Independence = &w.Truth.Reliability, w.Truth.Basis, &w.Truth.Independence
		}
	}
	return out
}
