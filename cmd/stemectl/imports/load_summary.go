package imports

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/table"
)

// loadSummary tells a person what a load has done.
type loadSummary struct {
	*job.Report
	// guesses counts the notes on how the columns of the changed files were read.
	guesses int
}

// show prints what has changed, writes the outputs, and ends with what is left to do. A failure of the outputs
// does not stop that.
func (s *loadSummary) show(a *shell.App, cmd *cobra.Command, c *client.Client, writeOutputs func() error) error {
	screen := a.Screen(cmd)
	s.printChanges(screen)
	err := screen.Flush()
	if err != nil {
		return err
	}
	unwritten := writeOutputs()
	s.printWarnings(screen)
	if !s.DryRun {
		s.printOpenWork(screen, s.countWaitingPairs(cmd, c), countOpenDisputes(cmd, c))
	}
	s.printOutcome(screen)
	err = screen.Flush()
	if unwritten != nil {
		return unwritten
	}
	return err
}

// countOpenDisputes returns 0 and warns if the node cannot tell, since the load itself has succeeded.
func countOpenDisputes(cmd *cobra.Command, c *client.Client) int {
	done := shell.NewMeter(cmd.ErrOrStderr()).During("counting the disputes")
	open, err := c.Conflicts(cmd.Context(), client.Query{OmitSettled: true, Limit: 1})
	done()
	if errors.Is(err, client.Code(v1.CodeForbidden)) { // a write-only API key is not told
		return 0
	}
	if err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: the open disputes could not be counted: %v\n", err)
		return 0
	}
	return open.Total
}

// countWaitingPairs returns 0 unless this job has pairs that wait. It then counts those of all jobs, since they share a queue.
func (s *loadSummary) countWaitingPairs(cmd *cobra.Command, c *client.Client) int {
	if s.Matches == nil || s.Matches.Waiting == 0 {
		return 0
	}

	queue, err := rows.Waiting(cmd.Context(), c)
	if err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: the doubtful pairs of other jobs could not be counted: %v\n", err)
		return s.Matches.Waiting
	}
	return len(queue.Pairs)
}

func (s *loadSummary) printChanges(w io.Writer) {
	shell.Headings(w, "SOURCE", "ADDED", "CHANGED", "REMOVED", "UNCHANGED", "EDITION")
	for i := range s.Sources {
		source := &s.Sources[i]
		e := source.Edition
		shell.Row(w, source.Name, e.Added, e.Changed, e.Removed, e.Unchanged, editionText(w, source))
	}
	if len(s.Sources) > 0 {
		shell.Row(w)
	}
	printSharesOfSources(w, s.Sources)
	s.printDefinitions(w)
	if m := s.Matches; m != nil {
		summarizeMatches(w, m)
	}
	sayChangedAnswers(w, s.Answers)
}

// printDefinitions says in a line which descriptions and aliases have changed.
func (s *loadSummary) printDefinitions(w io.Writer) {
	var described []string
	for _, change := range s.Predicates {
		described = append(described, change.After.Name)
	}
	var changes counts
	if len(described) > briefRemarks {
		changes.add("the schemas of %s", len(described), "predicate")
	} else if len(described) > 0 {
		changes = counts{"the schema of " + table.List(described)}
	}
	if added, removed := len(s.Aliases.Added), len(s.Aliases.Removed); added+removed > 0 {
		changes = append(changes, fmt.Sprintf("the aliases (%d added, %d removed)", added, removed))
	}
	switch {
	case len(changes) == 0:
	case s.DryRun:
		shell.Say(w, "The load would update %s.", changes.String())
	default:
		shell.Say(w, "Updated %s.", changes.String())
	}
}

func summarizeMatches(w io.Writer, r *rows.Report) {
	var changes counts
	changes.addNumber("%d joined", len(r.Joined))
	changes.addNumber("%d parted", len(r.Parted))
	changes.add("%s followed to a new id", len(r.Followed), "record")
	line := fmt.Sprintf("Matched %s into %s", table.Count(r.Records, "record"), table.Count(r.Rows, "row"))
	if len(changes) > 0 {
		line += " (" + changes.String() + ")"
	}
	shell.Say(w, "%s.", line)
	printDropped(w, r.Changes)
}

func (s *loadSummary) printWarnings(w io.Writer) {
	printJobWarnings(w, s.Report)
	printAliasWarnings(w, &s.Aliases)
	for i := range s.Sources {
		printUnchangedSource(w, &s.Sources[i])
	}
	printLeftovers(w, &s.Leftovers)
	sayCount(w, "Add --verbose to see %s on how the columns were read.", s.guesses, "note")
}

func (s *loadSummary) printOpenWork(w io.Writer, pairs, disputes int) {
	if m := s.Matches; m != nil {
		if pairs > 0 {
			shell.Say(w, "To review %s of records: %s", table.Count(pairs, "doubtful pair"), shell.Command(w, "names pairs"))
		}
		printStillToCome(w, m.More)
	}
	var open counts
	open.add("%s", disputes-s.Challenged, "open dispute")
	open.add("%s", s.Challenged, "challenged decision")
	if len(open) > 0 {
		shell.Say(w, "To review %s: %s", open.String(), shell.Command(w, "disputes --open"))
	}
}

func (s *loadSummary) printOutcome(w io.Writer) {
	switch {
	case !s.Changed && s.Leftovers.Count() > 0:
		shell.Say(w, "Nothing was changed.")
	case !s.Changed && hasRefusals(s.Report):
		shell.Say(w, "Nothing has changed, but the refused rows and cells are still missing. Correct them, or the job.")
	case !s.Changed:
		shell.Say(w, "Nothing has changed: the database is as the job describes it.")
	case s.DryRun:
		shell.Say(w, "This was a dry run, so nothing was stored. Add --verbose to see the changes.")
	default:
		sayHowToUndo(w, "load", s.Import)
	}
}

func hasRefusals(r *job.Report) bool {
	return slices.ContainsFunc(r.Sources, func(s job.SourceReport) bool { return s.Refused > 0 })
}
