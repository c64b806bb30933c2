package write

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func SigningKeysCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "signing-keys", Short: "Rotate and revoke the signing keys of agents",
		Example: `  stemectl keys signing-keys rotate old.pem new.pem
  stemectl keys signing-keys revoke 7d3a91c04be2 --since 2026-03-01T09:00:00Z --dry-run`,
	}
	cmd.AddCommand(listSigningKeysCommand(a), rotateSigningKeyCommand(a), revokeSigningKeyCommand(a), nameSuccessorCommand(a))
	return cmd
}

func listSigningKeysCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "list [AGENT]", Short: "List the keys that were rotated or revoked, or all keys of one agent",
		Example: "  stemectl keys signing-keys list", Annotations: shell.HashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) error {
			var agent *assertion.AgentID
			if len(args) > 0 {
				agent = new(shell.Agent(args[0]))
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SigningKeysResponse, error) {
				keys, err := c.SigningKeys(ctx, agent, client.Consistency{})
				return &v1.SigningKeysResponse{Keys: append([]v1.SigningKey{}, keys...)}, err
			}, signingKeysTable(a, cmd))
		},
	}
}

func signingKeysTable(a *shell.App, cmd *cobra.Command) func(io.Writer, *v1.SigningKeysResponse) {
	return func(w io.Writer, got *v1.SigningKeysResponse) {
		if len(got.Keys) == 0 && a.ForPeople(cmd) {
			shell.Say(w, "No rotated or revoked signing key was found.")
			return
		}
		var agents []assertion.AgentID
		for _, key := range got.Keys {
			agents = append(agents, key.AgentID)
		}
		names := a.AgentNames(cmd, agents...)
		shell.Row(w, "KEY", "STATE", "SUCCESSOR", "REVOCATION")
		for _, key := range got.Keys {
			successor := "–"
			if key.Successor != nil {
				successor = key.Successor.AgentID.Short()
			}
			shell.Row(w, key.AgentID.Short()+names.After(key.AgentID), key.State, successor, revocationText(key))
		}
	}
}

func revocationText(key v1.SigningKey) string {
	switch r := key.Revocation; {
	case r == nil:
		return "–"
	case r.AgentID != key.AgentID:
		return fmt.Sprintf("with %s, whose succession is void", r.AgentID.Short())
	case r.Imported:
		return "imported, with a list of what is void"
	default:
		return "void after position " + r.After
	}
}

func rotateSigningKeyCommand(a *shell.App) *cobra.Command {
	var keep bool
	cmd := &cobra.Command{
		Use: "rotate OLD NEW", Short: "Name the successor of your own key, and revoke the old one from now on",
		Long: `Name the successor of your own key, and revoke the old one from now on.

OLD and NEW are files with signing keys; NEW is created if it does not exist. The new key inherits the
agent's name, its trust and the right to correct its claims. All that the old key signed stays in effect.`,
		Example: "  stemectl keys signing-keys rotate old.pem new.pem",
		RunE: func(cmd *cobra.Command, args []string) error {
			old, err := client.LoadKey(args[0])
			if err != nil {
				return err
			}
			next, err := client.LoadKey(args[1])
			if errors.Is(err, fs.ErrNotExist) {
				if next, err = client.GenerateKey(); err == nil {
					err = client.SaveKey(args[1], next)
				}
			}
			if err != nil {
				return err
			}
			return changeKeys(a, cmd, false, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				return rotate(ctx, c, old, next, keep)
			}, func(w io.Writer, stored *v1.AssertResponse) {
				sayRotatedSigningKey(w, stored, assertion.AgentOf(old), assertion.AgentOf(next), args[1], keep)
			}, func(w io.Writer, _ *v1.AssertResponse) {
				shell.Row(w, "old key", fmt.Sprintf("%s (%s)", assertion.AgentOf(old), map[bool]string{false: "revoked", true: "may still write"}[keep]))
				shell.Row(w, "successor", fmt.Sprintf("%s (%s)", assertion.AgentOf(next), args[1]))
			})
		},
	}
	cmd.Flags().BoolVar(&keep, "keep", false, "let the old key go on writing, until you revoke it")
	return cmd
}

// changeKeys makes a change of keys and shows the result. Unless it is a dry run, it first follows
// the recount that the change has begun, and shows its progress. The change is in effect by then, so
// it is no error if the recount cannot be followed.
func changeKeys[T any](a *shell.App, cmd *cobra.Command, dryRun bool, change func(context.Context, *client.Client) (*T, error), summary, details func(io.Writer, *T)) error {
	return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*T, error) {
		answer, err := change(ctx, c)
		if err != nil || dryRun {
			return answer, err
		}
		meter, begun := shell.NewMeter(cmd.ErrOrStderr()), false
		err = c.AwaitRecount(ctx, func(r v1.Recount) {
			begun = true
			meter.Show("The change is in effect. The cluster has counted %d claims again so far.", r.Claims)
		})
		meter.EndLine()
		if err != nil && begun {
			cmd.PrintErrln("note: the cluster finishes the counting by itself, but this command has stopped following it:", err)
		}
		return answer, nil
	}, summary, details)
}

// rotate can be repeated after it was interrupted, since the cluster knows the succession again.
func rotate(ctx context.Context, c *client.Client, old, next assertion.PrivateKey, keep bool) (*v1.AssertResponse, error) {
	succession := &assertion.Succession{Timestamp: uint64(time.Now().Unix())}
	succession.Sign(old, next)
	answer, err := c.Succeed(ctx, succession)
	if err != nil || keep {
		return answer, err
	}
	revocation := &assertion.Revocation{Timestamp: succession.Timestamp}
	revocation.Sign(old)
	if answer, err = c.RevokeOwnKey(ctx, revocation); err != nil {
		return nil, fmt.Errorf("the successor is named, but the old key is not revoked; repeat the command: %w", err)
	}
	return answer, nil
}

func revokeSigningKeyCommand(a *shell.App) *cobra.Command {
	var req v1.RevokeRequest
	var keyFile, from, since string
	cmd := &cobra.Command{
		Use: "revoke [AGENT]", Short: "Revoke a signing key, or correct the point from which it is revoked",
		Long: `Revoke a signing key, or correct the point from which it is revoked.

With --key, a key revokes itself from now on. With AGENT, an administrator revokes it, and may choose an
earlier point. Everything that the key signed after the point is void, including successions and what those
successors signed, and what it retracted comes back. Repeat the command with another point to correct it.`,
		Example: `  stemectl keys signing-keys revoke 7d3a91c04be2 --from 3f9a1c2b7d4e --dry-run
  stemectl keys signing-keys revoke --key me.pem`,
		Annotations: shell.HashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.Required((len(args) == 0) != (keyFile == ""), "give either the id of an agent, or your own key with --key"); err != nil {
				return err
			}
			if keyFile != "" {
				return revokeOwnKey(a, cmd, keyFile)
			}
			req.AgentID, req.From = shell.Agent(args[0]), shell.OptionalHash(from)
			if err := shell.Required(from != "" || !cmd.Flags().Changed("from"), "--from needs the hash of a record"); err != nil {
				return err
			}
			if cmd.Flags().Changed("since") {
				at, err := shell.PastTime("since", since)
				req.Since = &at
				if err != nil {
					return err
				}
			}
			if err := shell.Required(req.After != "" || !cmd.Flags().Changed("after"), "--after needs a position in the log"); err != nil {
				return err
			}
			return changeKeys(a, cmd, req.DryRun, func(ctx context.Context, c *client.Client) (*v1.KeyChangeResponse, error) {
				return c.RevokeSigningKey(ctx, req)
			}, keyChangeSummary(revokedText), keyChangeDetails(a, cmd))
		},
	}
	cmd.Flags().StringVar(&keyFile, "key", "", "file with the signing key that revokes itself")
	cmd.Flags().StringVar(&from, "from", "", "hash of the first void record; any but a claim needs all 64 digits")
	cmd.Flags().StringVar(&req.After, "after", "", "last position in the log that is not void, as INDEX.OFFSET or INDEX")
	cmd.Flags().StringVar(&since, "since", "", "void what was committed at or after this time: "+shell.TimeForms)
	cmd.Flags().BoolVar(&req.DryRun, "dry-run", false, "show which records and answers would change, and change nothing")
	cmd.MarkFlagsMutuallyExclusive("key", "from", "after", "since")
	cmd.MarkFlagsMutuallyExclusive("key", "dry-run")
	shell.HashFlag(cmd, v1.HashOfClaim, "from")
	return cmd
}

func revokeOwnKey(a *shell.App, cmd *cobra.Command, file string) error {
	key, err := client.LoadKey(file)
	if err != nil {
		return err
	}
	revocation := &assertion.Revocation{Timestamp: uint64(time.Now().Unix())}
	revocation.Sign(key)
	return storeEntry(a, cmd, (*client.Client).RevokeOwnKey, revocation, ownRevocationSummary(assertion.AgentOf(key)))
}

func nameSuccessorCommand(a *shell.App) *cobra.Command {
	var req v1.NameSuccessorRequest
	cmd := &cobra.Command{
		Use: "succeed AGENT SUCCESSOR", Short: "Name the successor of a lost or revoked key, as an administrator",
		Long: `Name the successor of a lost or revoked key, as an administrator.

SUCCESSOR is the full agent id that "stemectl keys generate" prints. This does not revoke the old key.`,
		Example: "  stemectl keys signing-keys succeed 7d3a91c04be2 \"$NEW_AGENT_ID\"", Annotations: shell.HashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			req.AgentID = shell.Agent(args[0])
			if req.Successor, err = assertion.ParseAgentID(args[1]); err != nil {
				return shell.Usage(err)
			}
			return changeKeys(a, cmd, req.DryRun, func(ctx context.Context, c *client.Client) (*v1.KeyChangeResponse, error) {
				return c.NameSuccessor(ctx, req)
			}, keyChangeSummary(succeededText), keyChangeDetails(a, cmd))
		},
	}
	cmd.Flags().BoolVar(&req.DryRun, "dry-run", false, "show which records and answers would change, and change nothing")
	return cmd
}

func keyRows(w io.Writer, key v1.SigningKey) {
	shell.Row(w, "state", key.State)
	if key.Revocation != nil {
		shell.Row(w, "revocation", revocationText(key))
	}
	if key.Predecessor != nil {
		shell.Row(w, "succeeds", key.Predecessor.AgentID)
	}
	if key.Successor != nil {
		shell.Row(w, "successor", key.Successor.AgentID)
	}
}

// keyChangeDetails leaves out the preview for a person, whose summary has it.
func keyChangeDetails(a *shell.App, cmd *cobra.Command) func(io.Writer, *v1.KeyChangeResponse) {
	if !a.ForPeople(cmd) {
		return keyChangeTable
	}
	return func(w io.Writer, got *v1.KeyChangeResponse) {
		shell.Row(w, "key", got.Key.AgentID)
		keyRows(w, got.Key)
	}
}

func keyChangeTable(w io.Writer, got *v1.KeyChangeResponse) {
	shell.Row(w, "key", got.Key.AgentID)
	keyRows(w, got.Key)
	if !got.Changed {
		shell.Row(w, "note", "the cluster holds this already")
	}
	p := got.Preview
	if p == nil {
		return
	}
	shell.Row(w, "records", fmt.Sprintf("%d would be void, %d would count again", p.Voided, p.Reinstated))
	answers := fmt.Sprintf("%d would change, %d would not", len(p.Answers), p.Unchanged)
	if p.Truncated {
		answers += ", and the rest were not compared"
	}
	shell.Row(w, "answers", answers)
	printPreview(w, p)
}

// printPreview lists the records and the answers that a change of keys would affect.
func printPreview(w io.Writer, p *v1.KeyChangePreview) {
	if len(p.Records) > 0 {
		fmt.Fprintln(w)
		shell.Row(w, "POSITION", "COMMITTED", "KIND", "HASH", "WOULD")
	}
	for _, r := range p.Records {
		shell.Row(w, r.Position, shell.Moment(r.CommittedAt), r.Kind, r.Hash.Short(), map[bool]string{true: "be void", false: "count again"}[r.Void])
	}
	if more := p.Voided + p.Reinstated - len(p.Records); more > 0 {
		fmt.Fprintf(w, "and %d more\n", more)
	}
	if len(p.Answers) > 0 {
		fmt.Fprintln(w)
		shell.Row(w, "SUBJECT", "PREDICATE", "NOW", "AFTERWARDS")
	}
	text := func(answer *v1.Answer) string {
		if answer.Verdict == v1.VerdictNone {
			return "no answer"
		}
		return fmt.Sprintf("%s (%s)", shell.Shorten(answer.Text, 40), answer.Verdict)
	}
	for i := range p.Answers {
		change := &p.Answers[i]
		shell.Row(w, change.Before.Subject, change.Before.Predicate, text(&change.Before), text(&change.After))
	}
	if p.Truncated {
		fmt.Fprintln(w, "There are too many questions to compare them all, so more answers may change.")
	}
	fmt.Fprintln(w, "\nThis was a dry run, and nothing was changed.")
}
