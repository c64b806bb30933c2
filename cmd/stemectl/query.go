package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func queryCommand(a *app) *cobra.Command {
	var f selectFlags
	var lens, cursor string
	var all bool
	cmd := &cobra.Command{
		Use: "query", Short: "List claims, or answer one question through a lens", SuggestFor: []string{"claims"},
		Long: `List the claims that match the flags, newest first. With --lens, --subject and --predicate, also
resolve that question to one answer and give the reason for it.`,
		Example: `  stemectl query --subject Semaglutide
  stemectl query --subject Semaglutide --predicate nausea_rate --lens authority`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.query()
			if err != nil {
				return err
			}
			q.Lens, q.Cursor = lens, cursor
			c, err := a.client()
			if err != nil {
				return err
			}
			answer, err := c.Query(cmd.Context(), q)
			if err != nil {
				return err
			}
			for next := answer.NextCursor; all && next != ""; {
				q.Cursor = next
				page, err := c.Query(cmd.Context(), q)
				if err != nil {
					return err
				}
				answer.Assertions = append(answer.Assertions, page.Assertions...)
				next = page.NextCursor
				answer.NextCursor = next
			}
			var head *v1.AnswerResponse
			if r := answer.Resolution; r != nil {
				if head, err = a.answerBeside(cmd.Context(), c, q, r.Verdict); err != nil {
					return err
				}
			}
			return a.show(cmd, answer, func(w io.Writer) {
				if answer.Resolution != nil {
					resolution(w, answer.Resolution, head)
					row(w)
				}
				claimTable(w, answer.Assertions, a.agentNames(cmd, signersOf(answer.Assertions...)...))
				if answer.NextCursor != "" {
					row(w, "more: --cursor "+answer.NextCursor)
				}
				didYouMean(w, answer.DidYouMean)
			})
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&lens, "lens", "", "lens that resolves the question (see stemectl lenses); needs --subject and --predicate")
	cmd.Flags().StringVar(&cursor, "cursor", "", "continue from the cursor that the previous page printed")
	cmd.Flags().BoolVar(&all, "all", false, "fetch every page")
	return cmd
}

// resolution prints the answer under a lens, and the lens's own figures.
func resolution(w io.Writer, r *v1.Resolution, head *v1.AnswerResponse) {
	if head != nil {
		printVerdict(w, &head.Answer)
	} else if printDecision(w, r.Settled); r.Winner != nil {
		row(w, "winner", r.Winner.Object)
	}
	row(w, "lens", r.Lens)
	row(w, "confidence", fmt.Sprintf("%.4f", r.Confidence))
	row(w, "status", fmt.Sprintf("%s (conflict %.3f, disagreement %.3f)", r.Status, r.ConflictScore, r.Disagreement))
	if head != nil {
		printSources(w, &head.Answer)
		printRelated(w, head)
	}
}

func claimTable(w io.Writer, claims []v1.Assertion, names agentNames) {
	row(w, "HASH", "SUBJECT", "PREDICATE", "OBJECT", "CONFIDENCE", "CLASS", "STAGE", "DATE", "SIGNERS")
	for i := range claims {
		c := &claims[i]
		signers := names.signers(c.Signatures)
		if c.SignatureVersion == assertion.SignatureV1 {
			signers += " (v1: object not signed)"
		}
		if c.SignatureValid != nil && !*c.SignatureValid {
			signers = "none (nobody owns the key)"
		}
		row(w, brief(c.Hash), shorten(c.Subject, 40), shorten(c.Predicate, 40), shorten(c.Object.String(), 40), c.Confidence, c.SourceClass, c.Lifecycle, day(c.Timestamp), signers)
	}
}
