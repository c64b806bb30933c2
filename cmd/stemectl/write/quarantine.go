package write

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
)

func QuarantineCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "quarantine", Short: "Review the claims that the content defence keeps out of answers", SuggestFor: []string{"review"},
		Example: `  stemectl claim quarantine list
  stemectl claim quarantine approve 40b0e8ce4901 --reason "quotes an attack, but is harmless"`,
	}
	cmd.AddCommand(quarantineListCommand(a),
		reviewCommand(a, "approve", "approved", "Approve a quarantined claim, so that answers include it", (*client.Client).ApproveClaim),
		reviewCommand(a, "reject", "rejected", "Reject a quarantined claim, so that it stays out of answers", (*client.Client).RejectClaim))
	return cmd
}

func quarantineListCommand(a *shell.App) *cobra.Command {
	var state, cursor string
	var limit int
	cmd := &cobra.Command{
		Use: "list", Short: "List the quarantined claims",
		Example: `  stemectl claim quarantine list
  stemectl claim quarantine list --state rejected`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var review assertion.Review
			if err := review.UnmarshalText([]byte(state)); err != nil || review == assertion.NotQuarantined {
				return shell.Usage(fmt.Errorf("--state %q: use pending, approved or rejected", state))
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.QuarantineResponse, error) {
				pages := shell.PagesOf(func(p *v1.QuarantineResponse) (*[]v1.QuarantinedClaim, *string) { return &p.Claims, &p.NextCursor })
				return pages.Read(ctx, a.WantsAll(cmd), client.Query{Cursor: cursor, Limit: limit}, func(ctx context.Context, page client.Query) (*v1.QuarantineResponse, error) {
					return c.Quarantine(ctx, review, page.Cursor, page.Limit)
				})
			}, func(w io.Writer, got *v1.QuarantineResponse) {
				var agents []assertion.AgentID
				for i := range got.Claims {
					agents = append(agents, shell.SignersOf(got.Claims[i].Assertion)...)
				}
				names := a.AgentNames(cmd, agents...)
				if a.Brief(cmd) {
					quarantineSummary(w, got, state, names)
				} else {
					quarantineTable(w, got, names)
				}
			})
		},
	}
	cmd.Flags().StringVar(&state, "state", "pending", "state of the review: pending, approved or rejected")
	shell.AddCursor(cmd, &cursor)
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number of claims (default: the node's)")
	return cmd
}

func quarantineTable(w io.Writer, got *v1.QuarantineResponse, names shell.AgentNames) {
	shell.Row(w, "HASH", "SUBJECT", "PREDICATE", "VALUE", "SIGNERS", "FINDINGS", "REVIEW")
	for i := range got.Claims {
		c := &got.Claims[i]
		shell.Row(w, c.Hash, c.Subject, c.Predicate, c.Object, names.Signers(c.Signatures), shell.FindingList(c.Findings), lastReview(c))
	}
	shell.Row(w, "pending in all", got.Pending)
	if got.NextCursor != "" {
		shell.Row(w, "more with", "--cursor "+got.NextCursor)
	}
}

func lastReview(c *v1.QuarantinedClaim) string {
	if n := len(c.Decisions); n > 0 {
		return c.Review + " by " + c.Decisions[n-1].Reviewer
	}
	return "–"
}

func reviewCommand(a *shell.App, verb, participle, short string, review func(c *client.Client, ctx context.Context, claim assertion.Hash, reason string) (*v1.DecisionResponse, error)) *cobra.Command {
	var reason, ofImport string
	cmd := &cobra.Command{
		Use: verb + " [HASH]", Short: short,
		Example: "  stemectl claim quarantine " + verb + ` 40b0e8ce4901 --reason "checked against the source"
  stemectl claim quarantine ` + verb + ` --import 5f0c91ab27d3 --reason "read all of them"`,
		Annotations: shell.HashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.Required((len(args) == 0) != (ofImport == ""), "give either the HASH of a claim or --import"); err != nil {
				return err
			}
			if err := shell.NeedReason(cmd, &reason, "--reason is missing: a review must record its reason"); err != nil {
				return err
			}
			if ofImport != "" {
				return reviewImport(a, cmd, ofImport, participle, func(c *client.Client, ctx context.Context, claim assertion.Hash) (*v1.DecisionResponse, error) {
					return review(c, ifUnchanged(ctx, cmd), claim, reason)
				})
			}
			hash := shell.Hash(args[0])
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DecisionResponse, error) {
				return review(c, ifUnchanged(ctx, cmd), hash, reason)
			}, sayReview, func(w io.Writer, got *v1.DecisionResponse) {
				shell.Row(w, got.Hash, got.Review)
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the review (required)")
	cmd.Flags().StringVar(&ofImport, "import", "", "review all pending claims of the import with this id")
	addUnchangedSince(cmd, "somebody has reviewed the claim")
	return cmd
}

// reviewImport reviews each claim of an import that waits for it.
func reviewImport(a *shell.App, cmd *cobra.Command, id, participle string, review func(*client.Client, context.Context, assertion.Hash) (*v1.DecisionResponse, error)) error {
	type result struct {
		Reviewed int `json:"reviewed"`
	}
	return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*result, error) {
		made, err := read.FindImport(ctx, c, id)
		if err != nil {
			return nil, err
		}
		waiting, err := importer.Quarantined(ctx, c, made.ID)
		if err != nil {
			return nil, err
		}
		for i, claim := range waiting {
			if _, err := review(c, ctx, claim); err != nil {
				return nil, fmt.Errorf("%w (%d of %d claims were reviewed; running the command again does the rest)", err, i, len(waiting))
			}
		}
		return &result{len(waiting)}, nil
	}, func(w io.Writer, got *result) { sayImportReview(w, participle, got.Reviewed) },
		func(w io.Writer, got *result) { shell.Row(w, "reviewed claims", got.Reviewed) })
}
