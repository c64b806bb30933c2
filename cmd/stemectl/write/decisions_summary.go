package write

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// decisionSummary tells a person what settling or reopening has done.
type decisionSummary struct {
	decision *assertion.Settlement
	// before and after are the answers around a reopening, or nil if they are unknown.
	before, after *v1.Answer
}

// answer reads the answer to a question that is reopened, if a person will be told of it.
func (s *decisionSummary) answer(a *shell.App, cmd *cobra.Command, c *client.Client) *v1.Answer {
	if s.decision.Value != nil || !a.ForPeople(cmd) {
		return nil
	}
	got, err := c.Answer(cmd.Context(), client.Query{Subject: s.decision.Subject, Predicate: s.decision.Predicate})
	if err != nil {
		return nil
	}
	return &got.Answer
}

func (s *decisionSummary) say(w io.Writer, stored *v1.AssertResponse) {
	question := questionText(s.decision.Subject, s.decision.Predicate)
	if s.decision.Value != nil {
		values := shell.Decided(s.decision.Named()) + unixtime.Until(s.decision.ValidUntil)
		either(fmt.Sprintf("Settled %s: %s.", question, values), fmt.Sprintf("this decision on %s was recorded already", question))(w, stored)
		return
	}
	switch {
	case s.after != nil && s.after.Settled != nil:
		shell.Say(w, "%s is still settled, by a decision under another name. To find it, use stemectl answer decisions.", question)
	case stored.Status == v1.StatusExists, s.before != nil && s.before.Settled == nil:
		shell.Say(w, "%s was not settled, so its answer stays as it is.", question)
	case s.after == nil:
		shell.Say(w, "Reopened %s.", question)
	case s.after.Verdict == v1.VerdictNone:
		shell.Say(w, "Reopened %s. No claim answers it.", question)
	default:
		shell.Say(w, "Reopened %s. Its answer is now %s (%s).", question, shell.Shorten(s.after.Text, shell.CellWidth), s.after.Verdict)
	}
}

// withoutPairs leaves out the answers on pairs of records, of which a job that matches may have thousands, and counts them.
func withoutPairs[D any](decisions []D, predicateOf func(D) string) (others []D, pairs int) {
	others = slices.DeleteFunc(slices.Clone(decisions), func(d D) bool { return predicateOf(d) == assertion.PairPredicate })
	return others, len(decisions) - len(others)
}

func sayPairs(w io.Writer, pairs int) {
	if pairs > 0 {
		shell.Say(w, "Not listed: %s on pairs of records, which --verbose shows.", table.Count(pairs, "answer"))
	}
}

// decisionsSummary lists the decisions in force. endsBefore is 0 unless they are only those that end by then.
func decisionsSummary(w io.Writer, all []v1.SettledQuestion, endsBefore uint64, labels map[string]string) {
	decisions, pairs := withoutPairs(all, func(d v1.SettledQuestion) string { return d.Predicate })
	switch {
	case len(decisions) > 0:
		printDecisions(w, decisions, labels)
	case endsBefore != 0:
		shell.Say(w, "No decision that is in force ends before %s.", unixtime.BoundText(endsBefore))
	default:
		shell.Say(w, "No question is settled.")
	}
	sayPairs(w, pairs)
}

func historySummary(w io.Writer, all []v1.PastDecision, labels map[string]string) {
	decisions, pairs := withoutPairs(all, func(d v1.PastDecision) string { return d.Predicate })
	if len(decisions) == 0 {
		shell.Say(w, "No decision on a question was found.")
	} else {
		printHistory(w, decisions, labels)
	}
	sayPairs(w, pairs)
}

func labelSummary(l *assertion.Label) summaryFunc {
	question := questionText(l.Subject, l.Predicate)
	if l.Removed {
		return either(question+" has no gold label now.", "the gold label of "+question+" was removed already")
	}
	label := question + " = " + shell.Value(&l.Object)
	return either("Set the gold label "+label+". It counts once trust is computed again.", label+" is a gold label already")
}

func goldSummary(w io.Writer, got *v1.GoldResponse) {
	if len(got.Labels) == 0 {
		shell.Say(w, "There are no gold labels.")
		return
	}
	shell.Row(w, "SUBJECT", "PREDICATE", "RIGHT VALUE", "COUNTS")
	for _, l := range got.Labels {
		counts := "yes"
		if l.LogIndex > got.ComputedIndex {
			counts = "not yet"
		}
		shell.Row(w, l.Subject, l.Predicate, shell.Value(&l.Object), counts)
	}
}
