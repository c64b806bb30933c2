package read

import (
	"cmp"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/internal/bookkeeping"
)

// describeEvent tells a person what has happened, in a word, and to what.
func describeEvent(e *v1.Event) (verb, what string) {
	switch {
	case e.Assertion != nil:
		c := e.Assertion
		verb = "claimed"
		if e.Kind != assertion.KindAssertion.String() {
			verb = "cosigned"
		}
		return verb, fmt.Sprintf("%s %s: %s (claim %s)", c.Subject, c.Predicate, claimValue(c), c.Hash.Short())
	case e.Settlement != nil:
		return describeDecision(e.Settlement, e.Authority)
	case e.Supersession != nil:
		return supersessionEvents[e.Supersession.Type], because("claim "+e.Supersession.Superseded.Short(), e.Supersession.Reason)
	case e.Restoration != nil:
		return "restored", because("claim "+e.Restoration.Superseded.Short(), e.Restoration.Reason)
	case e.Vote != nil:
		return "voted", fmt.Sprintf("%g on claim %s", e.Vote.Weight, e.Vote.AssertionHash.Short())
	case e.Decision != nil:
		return either(e.Decision.Approved, "approved", "rejected"), because("quarantined claim "+e.Decision.Claim.Short(), e.Decision.Reason)
	case e.ImportStep != nil:
		return describeImportStep(e.ImportStep)
	case e.Source != nil:
		return "registered", "source " + cmp.Or(e.Source.Title, e.Source.URI, e.Source.Hash.Short())
	case e.SourceStatus != nil:
		return either(e.SourceStatus.Retracted, "retracted", "reinstated"), because("source "+e.SourceStatus.Source.Short(), e.SourceStatus.Reason)
	case e.Predicate != nil && e.Predicate.Removed:
		return "removed", "description of " + e.Predicate.Name
	case e.Predicate != nil:
		return "described", "predicate " + e.Predicate.Name
	case e.Alias != nil:
		return either(e.Alias.Removed, "unmerged", "merged"), eventText(e)
	case e.Label != nil:
		return either(e.Label.Removed, "removed", "set"), fmt.Sprintf("gold label of %s %s", e.Label.Subject, e.Label.Predicate)
	case e.Erasure != nil:
		return "erased", fmt.Sprintf("%s (erasure %s)", table.Count(len(e.Erasure.Claims), "claim"), e.Erasure.ID)
	case e.Tombstone != nil:
		return "erased", fmt.Sprintf("%s %s", e.Tombstone.Of, e.Tombstone.Hash.Short())
	case e.Epoch != nil:
		return "began", "epoch " + e.Epoch.Name
	case e.Endorsement != nil:
		return "endorsed", fmt.Sprintf("agent %s, by %s", e.Endorsement.Endorsed.Short(), e.Endorsement.AgentID.Short())
	case e.Succession != nil:
		return "rotated", fmt.Sprintf("signing key %s to %s", e.Succession.AgentID.Short(), e.Succession.Successor.Short())
	case e.Revocation != nil:
		return "revoked", "signing key " + e.Revocation.AgentID.Short()
	case e.NodeKey != nil:
		return "registered", "key of the node " + e.NodeKey.NodeID
	case e.Computed != nil:
		return "computed", strings.ReplaceAll(e.Kind, "_", " ")
	}
	return "changed", strings.ReplaceAll(e.Kind, "_", " ")
}

func describeDecision(s *assertion.Settlement, authority string) (verb, what string) {
	verb, what = "reopened", s.Subject+" "+s.Predicate
	if s.Value != nil {
		verb, what = "settled", what+": "+shell.Decided(s.Named())
	}
	by := v1.Attribution(s.By, authority)
	if by != "" {
		what += " (" + by + ")"
	}
	return verb, what
}

func describeImportStep(step *assertion.ImportStep) (verb, what string) {
	id, claims := step.Import.Short(), table.Count(len(step.Hashes), "claim")
	switch action := fmt.Sprint(step.Action); action {
	case "edition":
		return "imported", fmt.Sprintf("edition of %s (import %s)", shell.Day(step.Timestamp), id)
	case "undo":
		return "undone", "import " + id
	case "gone":
		return "retracted", fmt.Sprintf("%s (import %s)", claims, id)
	default:
		return action, fmt.Sprintf("%s (import %s)", claims, id)
	}
}

func either(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

func because(what, reason string) string {
	if reason == "" {
		return what
	}
	return what + ": " + shell.Shorten(reason, 60)
}

// claimValue is the value of a claim, or its denial.
func claimValue(c *v1.Assertion) string {
	if c.Signed().Qualifiers().Denies {
		return "not " + shell.Value(&c.Object)
	}
	return shell.Value(&c.Object)
}

// isBookkeeping reports whether an event is one of StemeDB's own notes, which a person gets only with --verbose:
// a claim of an internal source, or a step that only holds the settings of an import or marks its end.
func isBookkeeping(e *v1.Event) bool {
	if step := e.ImportStep; step != nil {
		return step.Action == assertion.ImportAdded && len(step.Hashes) == 0
	}
	if e.Source != nil {
		return bookkeeping.IsSource(e.Source.Title)
	}
	return e.Assertion != nil && assertion.IsMatching(e.Assertion.Predicate)
}
