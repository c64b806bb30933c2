package read

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

var claimPages = shell.Pages[v1.QueryResponse]{
	Next: func(page *v1.QueryResponse) *string { return &page.NextCursor },
	Append: func(all, page *v1.QueryResponse) {
		all.Assertions = append(all.Assertions, page.Assertions...)
		all.Thinned = joinThinned(all.Thinned, page.Thinned)
	},
}

func QueryCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var all bool
	cmd := &cobra.Command{
		Use: "query", Short: "List claims, or answer one question through a lens", SuggestFor: []string{"claims"},
		Long: `List the claims that match the flags, newest first. With --lens, --subject and --predicate, also
resolve that question to one answer and give the reason for it.`,
		Example: `  stemectl claim list --subject Semaglutide
  stemectl claim list --subject Semaglutide --predicate nausea_rate --lens authority`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			answer, err := claimPages.Read(cmd.Context(), all || a.WantsAll(cmd), q, c.Query)
			if err != nil {
				return err
			}
			if len(answer.Assertions) == 0 {
				if err := explainEmpty(a, cmd, q); err != nil {
					return err
				}
			}
			var head *v1.AnswerResponse
			var signers *shell.AgentNames
			if answer.Resolution != nil {
				if head, err = answerBeside(cmd.Context(), a, c, q); err != nil {
					return err
				}
			}
			if head != nil {
				signers = differingSigners(a, cmd, &head.Answer)
			}
			return a.Show(cmd, answer, func(w io.Writer) {
				if answer.Resolution != nil {
					resolution(w, answer.Resolution, head, signers)
					shell.Row(w)
				}
				if shell.Detailed(w) {
					claimTable(w, answer.Assertions, a.AgentNames(cmd, shell.SignersOf(answer.Assertions...)...))
				} else {
					listClaims(w, answer.Assertions, registeredNames(cmd.Context(), c, answer.Assertions, q.Consistency))
				}
				sayIfEmpty(w, len(answer.Assertions), "No claims were found.")
				sayThinned(w, answer.Thinned)
				shell.More(w, answer.NextCursor)
				didYouMean(w, answer.DidYouMean)
			})
		},
	}
	f.Add(cmd)
	cmd.Flags().StringVar(&f.Lens, "lens", "", "lens that resolves the question (see stemectl answer lenses); needs --subject and --predicate")
	shell.AddCursor(cmd, &f.Cursor)
	cmd.Flags().BoolVar(&all, "all", false, "fetch every page")
	return cmd
}

// resolution prints the answer under a lens, and the lens's own figures.
func resolution(w io.Writer, r *v1.Resolution, head *v1.AnswerResponse, signers *shell.AgentNames) {
	if head != nil {
		PrintVerdict(w, &head.Answer)
	} else {
		printDecision(w, r.Settled)
		if r.Winner != nil {
			shell.Row(w, "winner", r.Winner.Object)
		}
	}
	shell.Row(w, "lens", r.Lens)
	PrintConfidence(w, r.Lens, r.Confidence)
	shell.Row(w, "status", fmt.Sprintf("%s (conflict %.3f, disagreement %.3f)", r.Status, r.ConflictScore, r.Disagreement))
	if head != nil {
		printSources(w, &head.Answer, signers)
		printRelated(w, head)
	}
}

// PrintConfidence prints the confidence of a lens. That of the truth lens is not calibrated, so it is called a score.
func PrintConfidence(w io.Writer, lens string, confidence float64) {
	label := "confidence"
	if strings.HasSuffix(lens, "truth") { // a filter may stand before it
		label = "score"
	}
	shell.Row(w, label, fmt.Sprintf("%.4f", confidence))
}

func claimTable(w io.Writer, claims []v1.Assertion, names shell.AgentNames) {
	shell.Headings(w, "HASH", "SUBJECT", "PREDICATE", "OBJECT", "CONFIDENCE", "CLASS", "STAGE", "DATE", "SIGNERS")
	for i := range claims {
		c := &claims[i]
		signers := names.Signers(c.Signatures)
		if c.SignatureVersion == assertion.SignatureV1 {
			signers += " (v1: object not signed)"
		}
		if c.SignatureValid != nil && !*c.SignatureValid {
			signers = "none (nobody owns the key)"
		}
		shell.Row(w, c.Hash.Short(), shell.Shorten(c.Subject, 40), shell.Shorten(c.Predicate, 40), shell.Shorten(shell.WholeValue(w, c.Object), 40), c.Confidence, c.SourceClass, c.Lifecycle, shell.Day(c.Timestamp), signers)
	}
}
