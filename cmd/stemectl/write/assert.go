package write

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/advice/agreement"
	"github.com/stemedb/stemedb/frontend/memory/restate"
)

func AssertCommand(a *shell.App) *cobra.Command {
	var f claimFlags
	var keyFiles, corrects []string
	var reason string
	var adopt bool
	cmd := &cobra.Command{
		Use: "assert", Short: "Store a claim, signed with your key",
		Long: `Sign a claim and store it. Without --source, you are its source yourself.

A VALUE such as 48, -3.5 or true is a number or a boolean. Anything else is a text, and so is what would
print differently as a number, such as 007 or 1.10. Give --type to choose.

To change the stage of a claim, repeat it with --parent HASH and the new --lifecycle. This needs a
signing key that signed the original, or an admin API key.`,
		Example: `  stemectl assert Everest height 8849 --source "survey of 2020"
  stemectl assert Semaglutide nausea_rate "15.8 %" --source "Ozempic label" --class regulatory \
    --confidence 0.95 --key me.pem`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ownWord := f.file == "" && !cmd.Flags().Changed("source")
			if ownWord {
				f.source = "signer"
			}
			claim, err := f.claim(cmd)
			if err != nil {
				return err
			}
			if len(keyFiles) == 0 && len(claim.Signatures) == 0 {
				keyFiles = []string{""}
			}
			keys := make([]assertion.PrivateKey, len(keyFiles))
			for i, file := range keyFiles {
				if keys[i], err = shell.OwnKey(cmd, file); err != nil {
					return err
				}
			}
			if ownWord {
				f.source += " " + assertion.AgentOf(keys[0]).Short()
			}
			if ownWord && !a.ForPeople(cmd) { // whose summary says it
				fmt.Fprintf(cmd.ErrOrStderr(), "note: the source is %q, which is you; name another with --source\n", f.source)
			}
			if f.file == "" {
				names := client.Names{Subject: claim.Subject, Predicate: claim.Predicate, Source: f.source}
				if err := a.AdoptSpellings(cmd, client.Spelling{Exact: !adopt, Labels: v1.LabelsForWrite}, &names); err != nil {
					return err
				}
				claim.Subject, claim.Predicate, f.source = names.Subject, names.Predicate, names.Source
				claim.SourceHash = client.SourceHash(f.source)
			}
			if err := checkCorrection(keys, corrects, reason); err != nil {
				return err
			}
			again := restate.Never
			if f.file == "" && f.timestamp == "" {
				again = restate.IfOutdated
			}
			summary := &assertSummary{claim: claim, isOwnWord: ownWord, isDated: f.timestamp != "", corrected: shell.Hashes(corrects), where: a.Where()}
			store := func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				if len(corrects) > 0 {
					req := v1.CorrectRequest{Corrects: summary.corrected, Dated: new(again == restate.Never)}
					return correct(ctx, c, req, summary, reason, keys)
				}
				return restate.Store(claim, again, keys, func() (*v1.AssertResponse, error) { return c.AssertWithSource(ctx, claim, summary.source) })
			}
			var answer *v1.Answer
			err = storeAndPrint(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				if f.file == "" {
					summary.source = f.source
				}
				stored, err := store(ctx, c)
				if err != nil {
					return nil, err
				}
				if f.file == "" && a.Output != "json" {
					stored.OwnClaims, summary.rivals = bySource(ctx, c, claim, stored.OwnClaims)
					if len(summary.rivals) > 0 || agreement.MayBeNumber(claim.Object) {
						answer = answerAfter(ctx, c, claim)
						markAgreeing(answer, stored.Hash, summary.rivals)
					}
				}
				return stored, nil
			}, summary.say, func(w io.Writer, stored *v1.AssertResponse) {
				shell.PrintStored(w, stored)
				for _, rival := range summary.rivals {
					shell.Row(w, "differs from", fmt.Sprintf("%s by %s (%s)", shell.ValueFor(w, &rival.value), rival.source, rival.day))
				}
				if len(summary.rivals) > 0 {
					shell.Row(w, "", "each source counts; stemectl ask weighs them, and stemectl retract takes a claim back")
				}
			})
			a.AdviseOnSpellings(cmd, answer, client.Consistency{})
			return err
		},
	}
	f.add(cmd)
	cmd.Flags().BoolVar(&adopt, "adopt", false, shell.AdoptUsage)
	cmd.MarkFlagsMutuallyExclusive("adopt", "file")
	cmd.Flags().StringSliceVar(&corrects, "corrects", nil, "hashes of your earlier claims whose place this one takes, with their date and period")
	shell.HashFlag(cmd, v1.HashOfClaim, "corrects")
	cmd.Flags().StringVar(&reason, "reason", "", "why the earlier claims are replaced (with --corrects)")
	cmd.Flags().StringSliceVar(&keyFiles, "key", nil, shell.KeyUsage+"; repeat it to sign with several")
	return cmd
}

// correct stores the claim of a summary in the place of others, and notes there if it has taken an earlier day from them.
func correct(ctx context.Context, c *client.Client, req v1.CorrectRequest, summary *assertSummary, reason string, keys []assertion.PrivateKey) (*v1.AssertResponse, error) {
	today := shell.Day(summary.claim.Timestamp)
	for _, key := range keys {
		summary.claim.Sign(key, uint64(time.Now().Unix()))
	}

	stored, err := c.CorrectAs(ctx, req, summary.claim, summary.source, reason, keys...)
	summary.isDated = summary.isDated || shell.Day(summary.claim.Timestamp) != today
	return stored, err
}

// rival is a claim with another value from another source, as it is printed.
type rival struct {
	value       assertion.ObjectValue
	source, day string
	hash        assertion.Hash
	// agrees says that the answer counts it as the same value, as within a tolerance.
	agrees bool
}

// bySource parts the signer's other claims into those that cite the claim's source, and descriptions of those
// that the signer has only entered for other sources. One that cannot be read stays among the first.
func bySource(ctx context.Context, c *client.Client, claim *assertion.Assertion, signed []v1.OwnClaim) (own []v1.OwnClaim, rivals []rival) {
	for _, one := range signed {
		if other, err := c.Get(ctx, one.Hash, client.Consistency{}); err == nil && other.SourceHash != claim.SourceHash {
			rivals = append(rivals, rival{value: one.Object, source: shell.Shorten(shell.SourceOf(other), 80), day: shell.Day(one.Timestamp), hash: one.Hash})
		} else {
			own = append(own, one)
		}
	}
	return own, rivals
}

// answerAfter answers the question of a claim that was just stored. The answer is empty if it cannot be read,
// since the write has succeeded all the same.
func answerAfter(ctx context.Context, c *client.Client, claim *assertion.Assertion) *v1.Answer {
	got, err := c.Answer(ctx, client.Query{Subject: claim.Subject, Predicate: claim.Predicate})
	if err != nil {
		return new(v1.Answer)
	}
	return &got.Answer
}

// markAgreeing marks the rivals that the answer counts for the same value as the claim with a hash. If the answer
// does not list that claim, they all stay rivals.
func markAgreeing(answer *v1.Answer, hash assertion.Hash, rivals []rival) {
	for _, value := range slices.Concat(answer.Shown, answer.Against, answer.Compatible) {
		backing := map[assertion.Hash]bool{}
		for _, source := range value.Sources {
			backing[source.Claim] = true
		}
		for i := range rivals {
			if backing[hash] && backing[rivals[i].hash] {
				rivals[i].agrees = true
			}
		}
	}
}

// checkCorrection refuses --corrects without a key to sign with, or with a reason that cannot be signed.
func checkCorrection(keys []assertion.PrivateKey, hashes []string, reason string) error {
	if len(hashes) == 0 {
		return nil
	}
	if err := shell.Required(len(keys) > 0, "--corrects needs --key"); err != nil {
		return err
	}
	return checkReason(reason)
}

// checkReason makes a reason that no supersession can carry an error of usage.
func checkReason(reason string) error {
	s := assertion.Supersession{Reason: reason}
	if err := s.Normalize(); err != nil {
		return shell.Usage(err)
	}
	return nil
}
