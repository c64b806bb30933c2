package write

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/memory/forgetting"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// retraction is one call of the command.
type retraction struct {
	valueFlags
	request                 v1.ForgetRequest
	source, reason, keyFile string
	undo                    bool
	key                     assertion.PrivateKey
}

// retracted is what the command prints.
type retracted struct {
	Claims      []v1.Assertion   `json:"claims"`
	StillStated []v1.StillStated `json:"still_stated,omitempty"`
	// Texts are the ids of the texts from which the claims were extracted.
	Texts []string `json:"texts,omitempty"`
	// Counts and WhyNot are the node's report on a claim that was named by its hash.
	Counts *bool      `json:"counts,omitempty"`
	WhyNot *v1.WhyNot `json:"why_not,omitempty"`
}

func RetractCommand(a *shell.App) *cobra.Command {
	var r retraction
	cmd := &cobra.Command{
		Use: "retract [SUBJECT|HASH] [PREDICATE] [VALUE]", Short: "Take claims back; the history keeps them",
		Long: `Retract your claims on a question, or only those with one value, or the claim that has a hash. They
leave the answers and stay in the history.

With --source, the command retracts the claims of that source, also imported ones. That needs the
keyring of the import, or an admin API key. To retract all that a source says, see "stemectl source retract".`,
		Example: `  stemectl retract Everest height
  stemectl retract Everest height 8848 --source "old atlas" --reason "measured again"
  stemectl retract 40b0e8ce4901 --undo`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if r.request.Value, err = r.one(); err != nil {
				return err
			}
			_, notHash := assertion.ParseHashPrefix(strings.ToLower(r.request.Subject))
			byHash := notHash == nil && len(args) == 1 && !slices.ContainsFunc([]string{"predicate", "source"}, cmd.Flags().Changed) && r.request.Value == nil
			switch {
			case byHash:
			case r.undo:
				return shell.Usage(errors.New("--undo takes the hash of one claim, which stemectl history shows"))
			case r.request.Subject == "" || r.request.Predicate == "":
				return shell.Usage(errors.New("name a claim: stemectl retract SUBJECT PREDICATE [VALUE], or stemectl retract HASH\n" +
					"for all claims of a source, run stemectl source retract SOURCE --reason TEXT; for an import, stemectl source imports undo IMPORT"))
			case cmd.Flags().Changed("source") && r.source == "":
				return shell.Usage(errors.New("--source is empty: give the name of a source, or leave it out for your own claims"))
			}
			if r.key, err = shell.OwnKey(cmd, r.keyFile); err != nil {
				return err
			}
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*retracted, error) {
				if !byHash {
					return r.question(ctx, c, r.line(cmd)+a.Where())
				}
				hash, err := a.ExpandHash(cmd, v1.HashOfClaim, args[0])
				if err != nil {
					return nil, err
				}
				claim, err := c.Get(ctx, hash, client.Consistency{})
				if err != nil {
					return nil, err
				}
				stored, err := r.send(ctx, c, claim)
				if err != nil {
					return nil, err
				}
				return &retracted{Claims: []v1.Assertion{claim.Assertion}, Counts: stored.Counts, WhyNot: stored.WhyNot}, nil
			}, func(w io.Writer, done *retracted) { r.say(w, done, a.Where()) }, r.print)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&r.request.Subject, "subject", "", "subject of the claims")
	flags.StringVar(&r.request.Predicate, "predicate", "", "predicate of the claims")
	r.add(cmd, "only the claims with this value, in any spelling or unit")
	flags.StringVar(&r.source, "source", "", "the claims of this source, whoever signed them")
	shell.SourceFlag(cmd)
	flags.StringVar(&r.reason, "reason", "", "reason, which is recorded with the change")
	flags.BoolVar(&r.undo, "undo", false, "make a retracted claim count again")
	flags.StringVar(&r.keyFile, "key", "", shell.KeyUsage)
	return cmd
}

// line is the command as it was given, without its source and its signing key.
func (r *retraction) line(cmd *cobra.Command) string {
	line := "stemectl retract"
	for _, arg := range append([]string{r.request.Subject, r.request.Predicate}, r.written...) {
		line += " " + shell.Argument(arg)
	}
	return line + cli.FlagsAsGiven(cmd.Flags(), "type", "reason")
}

// adviseOnSources gives the line of the command for each source that still states a value.
func adviseOnSources(line string, stated []v1.StillStated) string {
	var lines []string
	for _, s := range stated {
		withSource := line + " --source " + shell.Argument(s.Source)
		if !s.AgentID.IsZero() && !slices.Contains(lines, withSource) {
			lines = append(lines, withSource)
		}
	}
	if len(lines) == 0 {
		return "stemectl history lists the claims"
	}
	return "to retract a claim that was imported, or that somebody else has stored, name its source:\n  " + strings.Join(lines, "\n  ")
}

// question retracts the chosen claims on a question. If there are none, the error repeats the command's line.
func (r *retraction) question(ctx context.Context, c *client.Client, line string) (*retracted, error) {
	r.request.AgentID = assertion.AgentOf(r.key)
	plan, err := forgetting.Prepare(ctx, c, "", r.request)
	if err != nil {
		return nil, err
	}
	retract := r.ownClaims
	if r.source != "" {
		retract = r.claimsOfSource
	}
	done := &retracted{Texts: plan.Texts}
	if err := retract(ctx, c, plan, done); err != nil {
		return nil, fmt.Errorf("%w (claims retracted so far: %d; the same command retracts the rest)", err, len(done.Claims))
	}
	if len(done.Claims) > 0 {
		return done, nil
	}
	var others strings.Builder
	printStillStated(&others, done.StillStated, "stemectl answer reopen")
	return nil, fmt.Errorf("%w: nothing was retracted\n%s%s",
		shell.ErrNoClaim, strings.ReplaceAll(others.String(), "\t", ": "), adviseOnSources(line, done.StillStated))
}

// ownClaims carries out the node's plan.
func (r *retraction) ownClaims(ctx context.Context, c *client.Client, plan *forgetting.Plan, done *retracted) error {
	var claims []v1.Assertion
	for _, hash := range plan.Claims {
		claim, err := c.Get(ctx, hash, client.Consistency{})
		if err != nil {
			return err
		}
		claims = append(claims, claim.Assertion)
	}
	sent, err := plan.CarryOut(ctx, c, r.key, r.reason)
	done.Claims, done.StillStated = claims[:sent.Retracted], plan.Others
	return err
}

// claimsOfSource retracts those claims on the question that have the chosen source, whoever has signed them.
func (r *retraction) claimsOfSource(ctx context.Context, c *client.Client, plan *forgetting.Plan, done *retracted) error {
	stated := plan.Others
	for _, hash := range plan.Claims {
		stated = append(stated, v1.StillStated{Hash: hash, AgentID: r.request.AgentID})
	}
	for _, one := range stated {
		if one.AgentID.IsZero() { // a decision
			done.StillStated = append(done.StillStated, one)
			continue
		}
		claim, err := c.Get(ctx, one.Hash, client.Consistency{})
		if err != nil {
			return err
		}
		if claim.SourceHash != client.SourceHash(r.source) {
			one.Subject, one.Predicate, one.Object, one.Source = claim.Subject, claim.Predicate, claim.Object, shell.SourceOf(claim)
			done.StillStated = append(done.StillStated, one)
			continue
		}
		if _, err := r.send(ctx, c, claim); err != nil {
			return err
		}
		done.Claims = append(done.Claims, claim.Assertion)
	}
	return nil
}

// send retracts or restores a claim. An imported one is signed with the key of its source, if that is at hand.
func (r *retraction) send(ctx context.Context, c *client.Client, claim *v1.AssertionDetail) (*v1.AssertResponse, error) {
	if err := checkReason(r.reason); err != nil {
		return nil, err
	}

	key := r.key
	if imported, ok := shell.SourceKey(shell.SourceOf(claim)); ok && r.keyFile == "" && assertion.AgentOf(imported) == claim.Signatures[0].AgentID {
		key = imported
	}

	if r.undo {
		return c.RestoreClaim(ctx, key, claim.Hash, r.reason)
	}
	return c.RetractClaim(ctx, key, claim.Hash, r.reason)
}

func (r *retraction) print(w io.Writer, done *retracted) {
	label := "retracted"
	if r.undo {
		label = "restored"
	}
	for i := range done.Claims {
		claim := &done.Claims[i]
		shell.Row(w, label, fmt.Sprintf("%s: %s %s %s", claim.Hash.Short(), claim.Subject, claim.Predicate, shell.ValueFor(w, &claim.Object)))
	}
	printStillStated(w, done.StillStated, "stemectl answer reopen")
	shell.PrintWhyNot(w, done.WhyNot)
	if len(done.Texts) > 0 {
		shell.Row(w, "still stated", "by the stored texts "+strings.Join(done.Texts, ", "))
	}
}

// printStillStated takes the name of the command that reopens a question.
func printStillStated(w io.Writer, all []v1.StillStated, reopen string) {
	for _, s := range all {
		by := s.Source
		if s.AgentID.IsZero() {
			by = "a decision, until you run " + reopen
		}
		shell.Row(w, "still stated", statedValue(w, s)+" by "+by)
	}
}

func statedValue(w io.Writer, s v1.StillStated) string {
	if s.Denies {
		return "not " + shell.ValueFor(w, &s.Object)
	}
	return shell.ValueFor(w, &s.Object)
}
