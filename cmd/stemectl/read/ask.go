package read

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/prooffile"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func AskCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var proofFile string
	var since bool
	cmd := &cobra.Command{
		Use: "ask [SUBJECT] [PREDICATE...]", Short: "Answer a question, or show all about a subject",
		Long: `Answer one question. The output has the answer, a verdict on how well it is supported, the reason
for it, and the sources for and against it.

The verdict is confirmed, single_source, leading, disputed or tied. After a decision it is settled or
challenged, and without any claim it is none.

On a terminal, the sources have their signers if those differ, and the name that a claim has cited if
a title hides it. A note says if ageing decides the answer.

Without a predicate, the command shows all about the subject. If there is no such subject, it searches
for those words. More than two arguments are taken together in the same way.

The subject may be the label of a row of matched records. If several rows have it, the command lists them.`,
		Example: `  stemectl ask Everest height
  stemectl ask Everest
  stemectl ask Semaglutide nausea_rate --lens authority --as-of 2021-03-01
  stemectl ask Semaglutide nausea_rate --proof nausea.html`,
		RunE: func(cmd *cobra.Command, args []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			if len(args) > 2 {
				q.Subject, q.Predicate = strings.Join(args, " "), ""
			} else if q.Subject == "" || q.Predicate == "" && cmd.Flags().Changed("predicate") {
				return shell.Usage(errors.New("the subject and the predicate must not be empty: stemectl ask SUBJECT [PREDICATE]; stemectl table has all answers"))
			}
			if q.Predicate == "" {
				if err := shell.Required(proofFile == "" && !q.Receipt, "--proof and --receipt are for one question: stemectl ask SUBJECT PREDICATE"); err != nil {
					return err
				}
				if err := shell.Required(!since, "--show-since needs a predicate here; for all of a subject, use stemectl table --show-since --subject SUBJECT"); err != nil {
					return err
				}
				return askAbout(a, cmd, q)
			}
			var shared v1.Spelling
			var printed *v1.Answer
			var quarantined bool
			err = shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (got *v1.AnswerResponse, err error) {
				q.Receipt = q.Receipt || proofFile != ""
				asked := q
				asked.Since = since
				got, shared, err = answerOrLabel(ctx, cmd, c, asked)
				if err == nil && got.Verdict == v1.VerdictNone {
					quarantined, err = explainNoAnswer(a, cmd, c, q, got)
				}
				if err == nil && proofFile != "" && len(shared.Rows) > 0 {
					err = errors.New(shared.Note)
				}
				if err == nil && proofFile != "" {
					err = saveProof(ctx, c, got, proofFile)
				}
				if err == nil && got.Verdict != v1.VerdictNone {
					labelID(a, cmd, c, got.Subject, &got.Label)
				}
				return got, err
			}, func(w io.Writer, got *v1.AnswerResponse) {
				if len(shared.Rows) > 0 {
					printLabelledRows(w, shared)
					return
				}
				if got.Label != "" {
					shell.Row(w, "row", rowlabel.Text(got.Subject, got.Label))
				}
				if quarantined && a.ForPeople(cmd) && proofFile == "" {
					shell.Row(w, "answer", "none: quarantine keeps a claim out")
					shell.Row(w, "verdict", got.Verdict)
					return
				}
				printed = &got.Answer
				PrintVerdict(w, &got.Answer)
				printSources(w, &got.Answer, differingSigners(a, cmd, &got.Answer))
				printRelated(w, got)
				didYouMean(w, got.DidYouMean)
				if proofFile != "" {
					shell.Row(w, "proof", proofFile)
				}
			})
			a.AdviseOnSpellings(cmd, printed, q.Consistency)
			a.AdviseOnAgeing(cmd, q, printed)
			return err
		},
	}
	f.AddExcept(cmd, "limit", "explain")
	shell.AddStrictFlag(cmd)
	cmd.Flags().Lookup("subject").Usage, cmd.Flags().Lookup("predicate").Usage = "subject of the question", "predicate of the question"
	shell.AddCursor(cmd, &f.Cursor)
	cmd.Flags().StringVar(&f.Lens, "lens", "", shell.LensUsage)
	cmd.Flags().StringVar(&proofFile, "proof", "", "also write a proof of the answer to this HTML file, for people to read and print (see stemectl answer verify-receipt)")
	cmd.Flags().BoolVar(&since, "show-since", false, "also say since when the answer has had its value")
	return cli.FlagArguments(cmd, "subject", "predicate")
}

// explainNoAnswer adds to an answer without claims what the answer itself does not say.
func explainNoAnswer(a *shell.App, cmd *cobra.Command, c *client.Client, q client.Query, got *v1.AnswerResponse) (quarantined bool, _ error) {
	answered := q
	answered.Subject = got.Subject
	quarantined = nameCheck{a, cmd, c, q.Consistency}.noteQuarantine(cmd.Context(), answered)
	if quarantined || len(got.DidYouMean) > 0 || got.Label != "" {
		return quarantined, nil
	}

	return false, explainEmpty(a, cmd, q)
}

// askAbout shows all about a subject, or searches for its words if there is no such subject.
func askAbout(a *shell.App, cmd *cobra.Command, q client.Query) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	name := q.Subject
	q.Subject = ""
	search := client.Search{Text: name, ByValue: a.Output != "json", Source: q.Source, Agent: q.Agent, SourceClass: q.SourceClass, Consistency: q.Consistency}
	// A search knows only today's answers, so it would ignore a past state, a lens and most filters.
	searchable := true
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		searchable = searchable && (!flag.Changed || slices.Contains(searchedWith, flag.Name))
	})
	got, err := describe(a, cmd, c, name, q)
	if err == nil && rowlabel.MayHideRow(got.Answers...) {
		warnOfHiddenRows(cmd, c, name)
	}
	if errors.Is(err, client.Code(v1.CodeOutOfScope)) || err == nil && got.Totals.Answers == 0 {
		switch found := findLabel(cmd, c, name); {
		case found.Changed:
			got, err = describe(a, cmd, c, found.Use, q)
		case len(found.Rows) > 0 && err != nil:
			return errors.New(found.Note)
		case len(found.Rows) > 0:
			got.DidYouMean = suggestRows(found.Rows, "")
			return a.Show(cmd, got, func(w io.Writer) { printLabelledRows(w, found) })
		}
	}
	isUnknown := err == nil && got.Totals.Answers+got.Totals.Narrower+len(got.Aliases) == 0
	if isUnknown || errors.Is(err, client.Code(v1.CodeOutOfScope)) {
		if err := checkDatedQuestion(a, cmd); err != nil {
			return err
		}
	}
	if isUnknown {
		about := q
		about.Subject = name
		if (nameCheck{a, cmd, c, q.Consistency}).noteQuarantine(cmd.Context(), about) {
			searchable = false // the subject exists, so its name is no text to search for
		}
	}
	if isUnknown && cmd.Flags().NArg() > 0 && mayRefuse(a, cmd) { // a script gets the search's note
		advice := nameCheck{a, cmd, c, q.Consistency}.asCondition(cmd.Context(), name)
		if advice != "" {
			return shell.Usage(errors.New(advice))
		}
	}
	switch {
	case searchable && errors.Is(err, client.Code(v1.CodeOutOfScope)): // words do not begin with the prefix of an API key
	case err != nil:
		return err
	case !searchable || !isUnknown:
		labelID(a, cmd, c, got.Canonical, &got.Label)
		return a.Show(cmd, got, func(w io.Writer) {
			for i := range got.ReferredBy {
				got.ReferredBy[i].Status = "" // which is not in the words of verdicts
			}
			entityTable(w, got)
		})
	}
	if a.ForPeople(cmd) {
		shell.Say(cmd.ErrOrStderr(), "There is no subject %.80q, so these are the results of a search for those words.", name)
	} else {
		fmt.Fprintf(cmd.ErrOrStderr(), "there is no subject %.80q, so this is stemectl search for those words\n", name)
	}
	return showSearch(a, cmd, search)
}

// DateWord matches an argument that is surely meant as a date.
var DateWord = regexp.MustCompile(`^(19|20)\d\d(-\d\d){0,2}$|^(today|yesterday)$`)

var (
	// beforeDate matches the words between a predicate and the date of a question.
	beforeDate  = regexp.MustCompile(`^(?i)(in|on|at|for|as of)?$`)
	preposition = regexp.MustCompile(`^(?i)(in|on|at|for|as|of|by|from|to|since|until|till|before|after|during|around|about)$`)
)

// checkDatedQuestion is for arguments that name no subject, and look like a question with a date. A search for
// them would answer for today, so a person gets the right line instead, and a program gets it as a note.
func checkDatedQuestion(a *shell.App, cmd *cobra.Command) error {
	args := cmd.Flags().Args()
	last := len(args) - 1
	if last < 2 || !DateWord.MatchString(args[last]) || preposition.MatchString(args[1]) || !beforeDate.MatchString(strings.Join(args[2:last], " ")) {
		return nil
	}
	question := shell.Argument(args[0]) + " " + shell.Argument(args[1])
	advice := fmt.Sprintf("for the answer at that time, or to search for these words, run\n  stemectl ask %s --as-of %s%s\n  stemectl search %[1]s %[2]s%[3]s",
		question, args[last], a.Where())
	return refuseOrNote(a, cmd, advice)
}

// searchedWith are the flags of ask that a search obeys.
var searchedWith = []string{"subject", "predicate", "source", "source-hash", "agent", "class", "consistency", "max-stale", "min-index", "cluster-id"}

func saveProof(ctx context.Context, c *client.Client, answer *v1.AnswerResponse, path string) error {
	file, err := prooffile.Make(ctx, c, answer)
	if err != nil {
		return err
	}
	return atomicfile.WriteOutputBytes(ctx, path, atomicfile.WriteDocument, file)
}

// answerBeside returns the answer that heads the table of another read of the same question. It is
// nil if the output is JSON, or on an error.
func answerBeside(ctx context.Context, a *shell.App, c *client.Client, q client.Query) (*v1.AnswerResponse, error) {
	if a.Output == "json" {
		return nil, nil
	}
	q.Limit, q.Cursor, q.Explain, q.Receipt = 0, "", false, false
	return c.Answer(ctx, q)
}
