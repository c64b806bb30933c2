package read

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func DisputesCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var q client.Query
	var sort string
	var verdicts []string
	var open, outvoted bool
	var wait time.Duration
	var out Output
	cmd := &cobra.Command{
		Use: "disputes [SUBJECT] [PREDICATE]", Aliases: []string{"conflicts", "dispute"}, Short: "List the questions on which sources disagree",
		Example: "  stemectl disputes --open\n  stemectl disputes Everest\n  stemectl disputes --predicate height -o disputes.csv",
		PreRunE: func(cmd *cobra.Command, args []string) (err error) {
			if len(args) == 1 && a.OutputFile(cmd) == "" && namesFile(cmd, args[0]) {
				out.Path = args[0]
				if _, err := os.Stat(out.Path); err == nil && cmd.HasParent() && cmd.CalledAs() != "conflicts" { // a subject may be named like a file
					return shell.Usage(fmt.Errorf("%s is a file: give -o %[1]s to replace it, or --subject %[1]s for the disputes on that subject", shell.Argument(out.Path)))
				}
			} else if err := cli.FillFlags(cmd, args, "subject", "predicate"); err != nil {
				return err
			}
			if err := shell.RefuseEmptySelection(cmd); err != nil {
				return err
			}
			if q, err = f.Query(); err != nil {
				return err
			}
			q.Sort, q.Verdicts, q.OmitSettled, q.Outvoted = sort, verdicts, open, outvoted
			out.Path = cmp.Or(a.OutputFile(cmd), out.Path)
			if out.Path == "" && out.Format == "" && !out.ExactCSV {
				return nil // a list for people
			}
			out.Path = cmp.Or(out.Path, "-")
			return out.Check()
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out.Format != "" {
				c, err := a.Client()
				if err != nil {
					return err
				}
				return writeDisputes(cmd, c, out, q, wait)
			}
			return listDisputes(a, cmd, q, wait)
		},
		PostRun: func(cmd *cobra.Command, _ []string) {
			if out.Format != "" { // a list for people has its own hints
				shell.MentionRules(cmd, a.RecentReport(cmd))
			}
		},
	}
	f.AddQuestions(cmd)
	shell.AddStrictFlag(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&open, "open", false, "leave out the questions that a standing rule decides, and settled ones unless they are challenged")
	flags.StringSliceVar(&verdicts, "verdict", nil, "list only these verdicts, unless a standing rule decides the question; disputed,tied,challenged are those that wait for a decision")
	flags.BoolVar(&outvoted, "outvoted", false, "list only the questions on which a preferred source is outvoted")
	flags.StringVar(&sort, "sort", v1.SortByDissent, "what to order by, highest first: dissent or conflict_score; truth begins where the truth model disagrees")
	shell.TruthWaitFlag(cmd, &wait)
	flags.IntVar(&f.Limit, "limit", 0, "maximum number of entries (1 to 1000; a file has all by default)")
	flags.StringVar(&out.Format, "format", "", "write a row for each question, in a format of \"stemectl table\" such as csv (default: by the extension of the file)")
	out.AddCSVFlag(cmd)
	cmd.AddCommand(recurringCommand(a))
	return a.WritesFile(cmd, Formats()...)
}

// listDisputes prints the disputes for people.
func listDisputes(a *shell.App, cmd *cobra.Command, q client.Query, wait time.Duration) error {
	var report *v1.DecisionReport
	var tests ruleTests
	var open int
	err := shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConflictsResponse, error) {
		var got *v1.ConflictsResponse
		err := shell.AwaitTruth(cmd, wait, func() (_ bool, err error) {
			got, err = c.Conflicts(ctx, q)
			return err == nil && got.Learning, err
		})
		if err != nil {
			return nil, err
		}
		if got.Total == 0 {
			if err := explainEmpty(a, cmd, q); err != nil {
				return nil, err
			}
		}
		open = got.Total
		if a.ForPeople(cmd) && got.Total > 0 && !q.OmitSettled && !q.Outvoted {
			if open, err = countOpen(ctx, c, q); err != nil {
				return nil, err
			}
		}
		report = a.RecentReport(cmd)
		tests, err = testsFor(ctx, c, q, report.Candidates)
		labelIDs(a, cmd, c, got.Questions, disputeLabel)
		labelIDs(a, cmd, c, tests.questions, disputeLabel)
		return got, err
	}, func(w io.Writer, got *v1.ConflictsResponse) {
		conflictTable(w, got, tests, open)
		if q.Predicate != "" && q.OmitSettled && !q.Outvoted && got.Total > 1 {
			shell.Remark(w, "to believe a source on all of them, and in its later editions: stemectl names predicate set PREDICATE --prefer SOURCE",
				"To believe one source on all of them, run: "+shell.Command(w, "names predicate set "+shell.Argument(q.Predicate)+" --prefer SOURCE"))
		}
	})
	if err != nil {
		return err
	}
	if len(tests.questions) > 0 { // the list has said it
		report.Candidates = nil
	}
	shell.MentionRules(cmd, report)
	return nil
}

// countOpen returns how many disputes a query would find with --open.
func countOpen(ctx context.Context, c *client.Client, q client.Query) (int, error) {
	q.OmitSettled, q.Sort, q.Cursor, q.Limit = true, v1.SortByDissent, "", 1
	got, err := c.Conflicts(ctx, q)
	if err != nil {
		return 0, err
	}
	return got.Total, nil
}

// openText follows the count of disputes, unless all of them are open.
func openText(open, total int) string {
	switch {
	case open >= total:
		return ""
	case total == 1:
		return " It is not open, because a decision or a standing rule answers it."
	case open == 0:
		return " None is open, because decisions or standing rules answer them."
	case open == 1:
		return " 1 is open, and decisions or standing rules answer the rest."
	}
	return fmt.Sprintf(" %d are open, and decisions or standing rules answer the rest.", open)
}

// ruleTests are the questions that come first, because they test a candidate for a standing rule.
type ruleTests struct {
	candidate v1.RuleCandidate
	questions []v1.ContestedQuestion
}

// testsFor returns the tests of the best candidate, if a query asks for the head of the open disputes. There are
// none if it selects subjects, verdicts or a source, since the questions may not pass those filters.
func testsFor(ctx context.Context, c *client.Client, q client.Query, candidates []v1.RuleCandidate) (tests ruleTests, _ error) {
	i := slices.IndexFunc(candidates, func(c v1.RuleCandidate) bool { return q.Predicate == "" || q.Predicate == c.Predicate })
	if i < 0 || !q.OmitSettled || len(q.Verdicts) > 0 || q.Outvoted || q.Cursor != "" || q.Subject != "" || q.Source != nil {
		return tests, nil
	}
	tests.candidate = candidates[i]
	for _, e := range tests.candidate.Questions {
		got, err := c.Answer(ctx, client.Query{Subject: e.Subject, Predicate: e.Predicate, Consistency: q.Consistency})
		if err != nil {
			return tests, err
		}
		tests.questions = append(tests.questions, v1.ContestedQuestion{Subject: e.Subject, Predicate: e.Predicate, Label: got.Label, Answer: &got.Answer, Voices: got.Voices})
	}
	return tests, nil
}

// namesFile reports whether the only argument is a file instead of a subject. A job gives nothing else.
func namesFile(cmd *cobra.Command, arg string) bool {
	return !cmd.HasParent() || arg == "-" || slices.Contains(Formats(), extensionOf(arg))
}

func conflictTable(w io.Writer, got *v1.ConflictsResponse, tests ruleTests, open int) {
	questions := slices.Clone(tests.questions)
	for _, q := range got.Questions {
		if !slices.ContainsFunc(tests.questions, func(t v1.ContestedQuestion) bool { return t.Subject == q.Subject && t.Predicate == q.Predicate }) {
			questions = append(questions, q)
		}
	}
	if len(questions) > 0 {
		shell.Headings(w, "SUBJECT", "PREDICATE", shell.Text("ANSWER"), shell.Text("VERDICT"), "DISSENT", shell.Detail("VOICES"), shell.Text("AGAINST"))
	}
	for _, q := range questions {
		a := orEmpty(q.Answer)
		shell.Row(w, subjectCell(w, q.Subject, q.Label), q.Predicate, answerText(a, shell.CellWidth), verdictCell(a), shell.Percent(a.Dissent), q.Voices, rivalsCell(a))
	}
	shell.Remark(w, fmt.Sprintf("%d found", got.Total), foundText(len(questions), got.Total, "dispute")+openText(open, got.Total))
	doubted := "truth model disagrees with the first %d"
	if n := len(tests.questions); n > 0 {
		first := fmt.Sprintf("%d questions", n)
		if n == 1 {
			first = "question"
		}
		shell.Row(w, fmt.Sprintf("Decide the first %s to test the rule %q.", first, tests.candidate.Rule()))
		shell.Row(w, tests.candidate.Reason)
		doubted = "truth model disagrees with %d, which come next"
	}
	if got.Doubted > 0 {
		line := fmt.Sprintf(doubted, got.Doubted)
		shell.Remark(w, "the "+line, "The "+line+".")
	}
	for _, note := range got.Notes {
		shell.Row(w, note)
	}
	shell.More(w, got.NextCursor)
}
