package receipt

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// rulesV9Format is the cluster version from which on every node can verify a receipt of lens.RulesV9. No decision has
// an end before it.
const rulesV9Format uint16 = 12

// versionOf returns that of a new receipt. Programs of 0.10 cannot verify lens.RulesV9, so a receipt has it only if its
// proof has to show the end of a decision or a standing rule. The judgement may be nil.
func versionOf(in *lens.Input, j *lens.Judgement, s State) int {
	if in.Version != lens.RulesV8 || s.Format < rulesV9Format {
		return max(in.Version, Version)
	}

	ends := in.Rules.Decision != nil && s.Settled != nil && s.Settled.ValidUntil != 0
	ruled := j != nil && (j.Preferred != nil || RuleLens(in.Rules.Description, j) != "")
	if ends || ruled {
		return lens.RulesV9
	}
	return lens.RulesV8
}

// RuleLens returns the lens that a standing rule has chosen, if that has given the answer. The schema may be nil.
// Proofs show the result, so it must stay the same for the receipts that people have kept.
func RuleLens(schema *assertion.Schema, j *lens.Judgement) string {
	decided := j.Verdict == lens.Settled || j.Verdict == lens.Challenged
	if schema == nil || schema.Lens == assertion.DefaultLens || decided || j.Preferred != nil || len(j.Shown) == 0 {
		return ""
	}
	return schema.Lens
}
