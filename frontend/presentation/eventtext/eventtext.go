package eventtext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// width bounds a value or a reason.
const width = 60

// Cause says what has changed the answer at a step.
func Cause(step *v1.AnswerStep) string {
	switch {
	case step.Cause == v1.CauseHorizon:
		return "the earlier history has expired"
	case step.Cause == v1.CauseAge:
		return "ageing or learnt trust, by then"
	case len(step.Events) == 0 && step.Cause == v1.CausePeriod:
		return "a period began or ended"
	case len(step.Events) == 0:
		return fmt.Sprintf("log entry %d", step.LogIndex)
	}

	events := slices.DeleteFunc(slices.Clone(step.Events), onlyLists)
	if len(events) == 0 {
		events = step.Events
	}

	var causes []string
	for i := range events {
		causes = append(causes, causeOf(step, &events[i]))
	}
	return strings.Join(slices.Compact(causes), "; ")
}

// onlyLists reports whether an event is a list of an import's claims, which adds nothing to its edition or its claim.
func onlyLists(e v1.Event) bool {
	lists := []assertion.ImportAction{assertion.ImportAdded, assertion.ImportRepeated, assertion.ImportGone}
	return e.ImportStep != nil && slices.Contains(lists, e.ImportStep.Action)
}

func causeOf(step *v1.AnswerStep, e *v1.Event) string {
	verb, what := Describe(e)
	c := e.Assertion
	switch {
	case e.SourceStatus != nil:
		source := cmp.Or(step.Sources[e.SourceStatus.Source.String()], e.SourceStatus.Source.Short())
		return verb + " " + because("source "+display.Shorten(source, width), e.SourceStatus.Reason)
	case e.Predicate != nil && !e.Predicate.Removed:
		return verb + " " + what + " " + rulesOf(e.Predicate)
	case e.Settlement != nil && step.Cause == v1.CausePeriod:
		return "the decision on " + series.Decided(e.Settlement.Named(), value) + " ended"
	case c == nil:
		return verb + " " + what
	}

	what = fmt.Sprintf("%s (claim %s)", ClaimValue(c), c.Hash.Short())
	if step.Cause != v1.CausePeriod {
		return verb + " " + what
	}
	return "the period of " + what + either(c.Signed().Qualifiers().HoldsAt(step.At), " began", " ended")
}

// rulesOf says what a description has that most often changes an answer.
func rulesOf(p *assertion.Schema) string {
	var rules []string
	if len(p.Prefer) > 0 {
		rules = append(rules, "prefers "+display.Shorten(strings.Join(p.Prefer, ", "), width))
	}
	if p.Lens != "" {
		rules = append(rules, "lens "+p.Lens)
	}
	if len(rules) == 0 {
		rules = append(rules, "no standing rule")
	}
	if len(p.Aliases) > 0 {
		rules = append(rules, "also called "+display.Shorten(strings.Join(p.Aliases, ", "), width))
	}
	return "(" + strings.Join(rules, ", ") + ")"
}

// Describe tells a person what has happened, in a word, and to what.
func Describe(e *v1.Event) (verb, what string) {
	switch {
	case e.Assertion != nil:
		c := e.Assertion
		verb = "claimed"
		if e.Kind != assertion.KindAssertion.String() {
			verb = "cosigned"
		}
		return verb, fmt.Sprintf("%s %s: %s (claim %s)", c.Subject, c.Predicate, ClaimValue(c), c.Hash.Short())
	case e.Settlement != nil:
		return describeDecision(e.Settlement, e.Authority)
	case e.Supersession != nil:
		return Verb(e.Supersession.Type), because("claim "+e.Supersession.Superseded.Short(), e.Supersession.Reason)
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
		return either(e.Alias.Removed, "unmerged", "merged"), Alias(e.Alias)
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
		verb, what = "settled", what+": "+series.Decided(s.Named(), value)+unixtime.Until(s.ValidUntil)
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
		return "imported", fmt.Sprintf("edition of %s (import %s)", time.Unix(int64(step.Timestamp), 0).UTC().Format(time.DateOnly), id)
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
	return what + ": " + display.Shorten(reason, width)
}

// ClaimValue is the value of a claim, or its denial.
func ClaimValue(c *v1.Assertion) string {
	if c.Signed().Qualifiers().Denies {
		return "not " + value(c.Object)
	}
	return value(c.Object)
}

func value(v assertion.ObjectValue) string { return display.Shorten(display.Value(v), width) }

// Verb says what a supersession has done to its claim.
func Verb(how assertion.SupersessionType) string { return verbs[how] }

var verbs = map[assertion.SupersessionType]string{
	assertion.Retracts: "retracted", assertion.Replaces: "replaced", assertion.Refines: "refined", assertion.Restores: "restored",
}

// Alias names the two ends of an alias.
func Alias(a *assertion.Alias) string {
	if a.Predicate != "" {
		return fmt.Sprintf("%s = %s in %s", a.Name, a.Canonical, a.Predicate)
	}
	return fmt.Sprintf("%s = %s", a.Name, a.Canonical)
}
