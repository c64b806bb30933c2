package write

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/settling"
)

func SettleCommand(a *shell.App) *cobra.Command {
	var s assertion.Settlement
	var accepted, denied, evidence []string
	var force bool
	cmd := &cobra.Command{
		Use: "settle", Short: "Settle a question with a decision that every answer shows first", SuggestFor: []string{"decide"},
		Long: `Settle a question. The values that you give are the whole answer. If the predicate is described as
having many values, you accept or deny only those that you name: earlier decisions on other values stay,
and the rest is judged by the evidence. Several values and denials need command format 6.`,
		Example: `  stemectl settle --subject Semaglutide --predicate nausea_rate --object '{"Number":20.3}' \
    --reason "the label applies to our patients"
  stemectl settle --subject "Plum pie" --predicate contains --object '{"Text":"egg"}' --deny '{"Text":"nuts"}' \
    --reason "asked the baker"`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.Required(len(accepted)+len(denied) > 0, "a decision needs --object or --deny"); err != nil {
				return err
			}
			var values []assertion.DecidedValue
			for i, text := range append(accepted, denied...) {
				values = append(values, assertion.DecidedValue{Denied: i >= len(accepted)})
				if err := values[i].Value.UnmarshalJSON([]byte(text)); err != nil {
					flag := "--object"
					if values[i].Denied {
						flag = "--deny"
					}
					return shell.Usage(fmt.Errorf(`%s takes a typed value, such as '{"Number":48}' or '{"Text":"yes"}': %w`, flag, err))
				}
			}
			s.SetValues(values)
			s.Evidence = shell.Hashes(evidence)
			return storeDecision(a, cmd, &s, !force)
		},
	}
	questionFlags(cmd, &s)
	cmd.Flags().StringArrayVar(&accepted, "object", nil, `the value, as in '{"Number":44.2}' or '{"Text":"yes"}'; repeat it for a list`)
	cmd.Flags().StringArrayVar(&denied, "deny", nil, "a value that does not hold, written like --object; may be repeated")
	cmd.Flags().BoolVar(&force, "force", false, "settle even if the predicate is unknown or a value has the wrong type")
	cmd.Flags().StringSliceVar(&evidence, "evidence", nil, "hashes of the claims on which the decision is based")
	shell.HashFlag(cmd, v1.HashOfClaim, "evidence")
	return cmd
}

// checkDecision refuses a decision that looks like a typing error, and warns if its question is new.
func checkDecision(ctx context.Context, cmd *cobra.Command, c *client.Client, s *assertion.Settlement) error {
	now, err := c.Answer(ctx, client.Query{Subject: s.Subject, Predicate: s.Predicate})
	if err != nil {
		return err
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
	caution, err := settling.Caution(ctx, c, s, now)
	if caution != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", caution)
	}
	return err
}

func questionFlags(cmd *cobra.Command, s *assertion.Settlement) {
	cmd.Flags().StringVar(&s.Subject, "subject", "", "subject")
	cmd.Flags().StringVar(&s.Predicate, "predicate", "", "predicate")
	cmd.Flags().StringVar(&s.Reason, "reason", "", "why the question is settled or reopened (required)")
	cmd.Flags().StringVar(&s.By, "by", "", "name of the person responsible; the id of the API key is recorded as well")
	cmd.Flags().String("last-decision", "", `refuse unless the last decision or reopening has this log index, as "stemectl decisions --history" shows it; "none" if there was none`)
}

func storeDecision(a *shell.App, cmd *cobra.Command, s *assertion.Settlement, check bool) error {
	if s.Value != nil { // reopening takes the exact names, as removing an alias does
		s.Subject, s.Predicate = strings.TrimSpace(s.Subject), strings.TrimSpace(s.Predicate)
	}
	if err := shell.Required(s.Subject != "" && s.Predicate != "" && s.Reason != "", "a decision needs --subject, --predicate and --reason"); err != nil {
		return err
	}
	seen, conditional := cmd.Flag("last-decision").Value.String(), cmd.Flags().Changed("last-decision")
	last, err := strconv.ParseUint(seen, 10, 64)
	if conditional && err != nil && seen != "none" {
		return shell.Usage(fmt.Errorf(`--last-decision takes a log index or "none", not %q`, seen))
	}
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
		if check {
			if err := checkDecision(ctx, cmd, c, s); err != nil {
				return nil, err
			}
		}
		if conditional {
			return c.SettleIf(ctx, s, last)
		}
		return c.Settle(ctx, s)
	}, shell.PrintStored)
}
