package index

import (
	"github.com/stemedb/stemedb/assertion"
)

// activeEdition is what writes need to know of an edition that is not undone.
type activeEdition struct {
	at    assertion.Position
	id    assertion.Hash // of its import
	agent assertion.AgentID
	team  string
	// takeover is where an administrator last gave the source to the agent, or zero.
	takeover assertion.Position
}

// restsOn reports whether an edition was compared with the claims of a step. Undoing that step would then leave
// the edition incomplete.
func (e *activeEdition) restsOn(step *recordedStep, keys *assertion.KeyHistory) bool {
	return e.id != step.Entry.Import &&
		(step.Commit.Compare(e.takeover) < 0 || step.Commit.Compare(e.at) < 0 && keys.Inherits(e.agent, step.Entry.AgentID))
}

// inherits reports whether a signer owns a claim because it has taken over the claim's source. That matters for
// the claims that stay exactly the same, of which the new signer is only a co-signer.
func (e *activeEdition) inherits(signer assertion.AgentID, c *assertion.Claim) bool {
	return e != nil && c.Keys.Inherits(signer, e.agent) && c.Commit.Compare(e.takeover) < 0 && c.HasVoice(signer)
}

// visibilityRule decides whether a claim is withdrawn or restored, and returns nil to leave it as it is. last is
// the claim's latest change. It is nil if there is none, or if a supersession has come since.
type visibilityRule func(c *assertion.Claim, last *visibilityChange) *visibilityChange

// visibilityRuleOf returns the rule that a step applies to the claims which the step of lists. The two are the
// same step, unless the first is an undo.
func visibilityRuleOf(step, of recordedStep) visibilityRule {
	e, at := step.Entry, newSeq(step.Commit.Position)
	return func(c *assertion.Claim, last *visibilityChange) *visibilityChange {
		withdrawn := last != nil && last.hides // what was retracted by hand stays so
		switch {
		case e.Action == assertion.ImportRestored && withdrawn && last.from > c.Timestamp:
			return &visibilityChange{at, false, e.Timestamp}
		case e.Action == assertion.ImportRestored, e.Action == assertion.ImportUndo && of.Entry.Action == assertion.ImportEdition:
			if withdrawn {
				return &visibilityChange{at, false, last.from}
			}
			return nil
		case c.Superseded:
			return nil
		case e.Action == assertion.ImportEdition:
			return &visibilityChange{at, true, e.Timestamp}
		case of.Entry.Action == assertion.ImportRestored && last != nil:
			return &visibilityChange{at, true, last.from}
		}
		return &visibilityChange{at, true, c.Timestamp}
	}
}
