package write

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/advice/settling"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

func SettleCommand(a *shell.App) *cobra.Command {
	var s assertion.Settlement
	var f valueFlags
	var denied, evidence []string
	var force bool
	cmd := &cobra.Command{
		Use: "settle", Short: "Decide the answer to a question, and say why",
		Long: `Settle a question with a decision, which every answer shows first until you run "stemectl answer reopen".

The values that you give are the whole answer. If the predicate's schema allows
many values, you accept or deny only those that you name: earlier decisions on other values stay,
and the rest is judged by the evidence.

With --valid-until, the question is open again from that time on. A decision on a list cannot end.`,
		Example: `  stemectl settle Everest height 8849 --reason "the newest survey"
  stemectl settle "Plum pie" contains --value egg --value flour --deny nuts --reason "asked the baker"
  stemectl settle finding/42 status accepted --valid-until 2035-03-01 --reason "fixed with the next release"`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			accepted, err := f.all()
			if err != nil {
				return err
			}
			refused, err := f.readObjects("--deny", denied)
			if err != nil {
				return err
			}
			if err := shell.Required(len(accepted)+len(refused) > 0, "a decision needs a value or --deny: stemectl settle SUBJECT PREDICATE VALUE --reason TEXT"); err != nil {
				return err
			}
			var values []assertion.DecidedValue
			for i, value := range slices.Concat(accepted, refused) {
				values = append(values, assertion.DecidedValue{Value: value, Denied: i >= len(accepted)})
			}
			s.ValidUntil, err = shell.DecisionEnd(cmd, "valid-until")
			if err != nil {
				return err
			}
			s.SetValues(values)
			s.Evidence = shell.Hashes(evidence)
			return storeDecision(a, cmd, &s, !force)
		},
	}
	questionFlags(cmd, &s)
	f.add(cmd, "the value that holds; repeat it for a list")
	cmd.Flags().StringArrayVar(&denied, "deny", nil, "a value that does not hold; may be repeated")
	cmd.Flags().String("valid-until", "", "end of the time for which the decision holds, exclusive")
	cmd.Flags().BoolVar(&force, "force", false, "settle even if the predicate is unknown or a value has the wrong type")
	cmd.Flags().StringSliceVar(&evidence, "evidence", nil, "hashes of the claims on which the decision is based")
	shell.HashFlag(cmd, v1.HashOfClaim, "evidence")
	return cmd
}

// checkDecision refuses a decision that looks like a typing error, and warns if its question or a value is new.
func checkDecision(ctx context.Context, cmd *cobra.Command, c *client.Client, s *assertion.Settlement) error {
	now, err := c.Answer(ctx, client.Query{Subject: s.Subject, Predicate: s.Predicate})
	if err != nil {
		return err
	}
	if rowlabel.WorthFinding(now, nil) || rowlabel.MayHideRow(now.Answer) {
		found, err := rowlabel.Find(ctx, c, s.Subject, v1.LabelsForWrite)
		if err != nil {
			return err
		}
		if len(found.Rows) > 0 {
			return fmt.Errorf("nothing was stored: %s; add --force if you mean a subject of its own", found.Note)
		}
		if found.Note != "" {
			fmt.Fprintln(cmd.ErrOrStderr(), "warning:", found.Note)
		}
	}
	objection, err := settling.Objection(ctx, c, s, now)
	if objection != "" {
		return fmt.Errorf("nothing was stored: %s; add --force to settle it anyway", objection)
	}
	if err != nil {
		return err
	}
	if now.Verdict == v1.VerdictNone {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: no claim answers this question%s\n", settling.DidYouMean(now))
	}
	unstated, err := settling.Unstated(ctx, c, s, now)
	if err != nil {
		return err
	}
	if unstated != "" {
		fmt.Fprintf(cmd.ErrOrStderr(), "note: %s; if that is a slip, settle again or reopen\n", unstated)
	}
	caution, err := settling.Caution(ctx, c, s, now)
	if caution != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", caution)
	}
	return err
}

func questionFlags(cmd *cobra.Command, s *assertion.Settlement) {
	cmd.Flags().StringVar(&s.Subject, "subject", "", "subject of the question")
	cmd.Flags().StringVar(&s.Predicate, "predicate", "", "predicate of the question")
	cmd.Flags().StringVar(&s.Reason, "reason", "", "why the question is settled or reopened (required)")
	cmd.Flags().StringVar(&s.By, "by", "", "name of the person responsible; the id of the API key is recorded as well")
	cmd.Flags().String("last-decision", "", `refuse unless the last decision or reopening has this log index, as "stemectl answer decisions --history" shows it; "none" if there was none`)
	addUnchangedSince(cmd, "the question's values, verdict or decision have changed")
}

func storeDecision(a *shell.App, cmd *cobra.Command, s *assertion.Settlement, check bool) error {
	if s.Value != nil { // reopening takes the exact names, as removing an alias does
		s.Subject, s.Predicate = strings.TrimSpace(s.Subject), strings.TrimSpace(s.Predicate)
	}
	arguments := strings.NewReplacer("[", "", "]", "").Replace(strings.TrimPrefix(cmd.Use, cmd.Name()))
	missing := fmt.Sprintf("a decision needs a question and a reason: %s%s --reason TEXT", cmd.CommandPath(), arguments)
	if err := shell.Required(s.Subject != "" && s.Predicate != "", missing); err != nil {
		return err
	}
	if err := shell.NeedReason(cmd, &s.Reason, missing); err != nil {
		return err
	}
	seen, conditional := cmd.Flag("last-decision").Value.String(), cmd.Flags().Changed("last-decision")
	last, err := strconv.ParseUint(seen, 10, 64)
	if conditional && err != nil && seen != "none" {
		return shell.Usage(fmt.Errorf(`--last-decision takes a log index or "none", not %q`, seen))
	}
	summary := &decisionSummary{decision: s}
	return store(a, cmd, func(ctx context.Context, c *client.Client) (stored *v1.AssertResponse, err error) {
		if check {
			if err := checkDecision(ctx, cmd, c, s); err != nil {
				return nil, err
			}
		}
		summary.before = summary.answer(a, cmd, c)
		ctx = ifUnchanged(ctx, cmd)
		if conditional {
			stored, err = c.SettleIf(ctx, s, last)
		} else {
			stored, err = c.Settle(ctx, s)
		}
		if err != nil {
			return nil, err
		}
		summary.after = summary.answer(a, cmd, c)
		return stored, nil
	}, summary.say)
}
