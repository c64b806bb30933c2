package lens

import (
	"iter"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// FromClaims makes the Input of a question out of claims that were read for it:
// it counts them and keeps the current ones. The claims are those of the
// question, filtered, in any order; values that g holds equal count as one. The
// caller fills in Index, Scanned and Truncated, and what its lens needs.
func FromClaims(subject, predicate string, claims []*assertion.Claim, at uint64, g Grouping) Input {
	in := Input{Subject: subject, Predicate: predicate, At: at, Stated: claims, Source: FromScan, Grouping: g}
	if g.Any() {
		claims, in.Joined = g.join(claims, assertion.NewTally(subject, predicate, claims, at))
	}
	in.counted = claims
	in.Tally, in.Claims = assertion.NewTally(subject, predicate, claims, at), current(claims)
	return in
}

// Without is the same input without the claims that drops names.
func (in Input) Without(drops func(*assertion.Claim) bool) (out Input, dropped int) {
	kept := slices.DeleteFunc(slices.Clone(in.Stated), drops)
	dropped = len(in.Stated) - len(kept)
	if in.Version >= RulesV3 {
		out = Weigh(in.Subject, in.Predicate, kept, in.At, in.Grouping, in.Rules)
		out.Parameters, out.Votes, out.Trust, out.Truth, out.SupersededEpochs = in.Parameters, in.Votes, in.Trust, in.Truth, in.SupersededEpochs
		out.Aliases, out.Index, out.Source, out.Scanned, out.Truncated = in.Aliases, in.Index, in.Source, in.Scanned, in.Truncated
		return out, dropped
	}
	again := FromClaims(in.Subject, in.Predicate, kept, in.At, in.Grouping)
	if in.Version >= RulesV2 {
		again = Read(in.Subject, in.Predicate, kept, in.At, in.Grouping, in.Rules)
	}
	in.Stated, in.counted, in.Tally, in.Claims, in.Joined = kept, again.counted, again.Tally, again.Claims, again.Joined
	in.voiceClaims, in.Denied, in.Elsewhen = again.voiceClaims, again.Denied, again.Elsewhen
	return in, dropped
}

// remainingConfidence is a claim's confidence after decay.
func (in *Input) remainingConfidence(c *assertion.Claim) float64 {
	return c.Confidence * in.decayFactor(c)
}

// decayFactor is the part of a claim's confidence that remains at its age, from 0 to 1.
func (in *Input) decayFactor(c *assertion.Claim) float64 {
	if in.Version < RulesV2 {
		return c.SourceClass.EffectiveConfidence(1, c.Timestamp, in.At)
	}
	return in.Rules.ageing(in.Version).Of(c).Left(c.SourceClass, 1, c.EffectiveTime(), in.At)
}

// voices yields each voice with the claim that counts for it.
func (in *Input) voices() iter.Seq[voice] {
	if in.Version < RulesV2 {
		return voices(in.Claims)
	}
	if in.voiceClaims == nil && in.Version >= RulesV3 && in.prepared == nil {
		return slices.Values(in.oneOfEachVoice(func(a, b *statement) bool { return in.compareStrength(*a, *b) < 0 }))
	}
	return slices.Values(in.voiceClaims)
}

// current returns the claims that are the newest of at least one of their
// voices, newest first.
func current(claims []*assertion.Claim) []*assertion.Claim {
	sorted := slices.Clone(claims)
	slices.SortFunc(sorted, assertion.NewestFirst)
	kept := sorted[:0]
	for v := range voices(sorted) {
		if len(kept) == 0 || kept[len(kept)-1] != v.claim {
			kept = append(kept, v.claim)
		}
	}
	return kept
}

// voice is a signer with the claim that counts for it.
type voice struct {
	claim *assertion.Claim
	agent assertion.AgentID
}

// voices yields each voice of claims that come newest first, with its newest
// claim. Keys that nobody owns are none. Claims already passed may be overwritten
// meanwhile.
func voices(claims []*assertion.Claim) iter.Seq[voice] {
	type name struct {
		agent  assertion.AgentID
		source assertion.Hash
	}
	return func(yield func(voice) bool) {
		heard := make(map[name]struct{}, len(claims))
		for _, c := range claims {
			for i := range c.Signatures {
				n := name{c.Signatures[i].AgentID, c.SourceHash}
				if _, ok := heard[n]; ok || n.agent.Ownerless() {
					continue
				}
				heard[n] = struct{}{}
				if !yield(voice{c, n.agent}) {
					return
				}
			}
		}
	}
}
