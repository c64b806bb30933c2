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
)

func SettleCommand(a *shell.App) *cobra.Command {
	var s assertion.Settlement
	var object string
	var evidence []string
	cmd := &cobra.Command{
		Use: "settle", Short: "Settle a question with a decision that every answer shows first", SuggestFor: []string{"decide"},
		Example: `  stemectl settle --subject Semaglutide --predicate nausea_rate --object '{"Number":20.3}' \
    --reason "the label applies to our patients"`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.Required(object != "", "a decision needs --object"); err != nil {
				return err
			}
			s.Value = new(assertion.ObjectValue)
			if err := s.Value.UnmarshalJSON([]byte(object)); err != nil {
				return shell.Usage(fmt.Errorf(`--object takes a typed value, such as '{"Number":48}' or '{"Text":"yes"}': %w`, err))
			}
			s.Evidence = shell.Hashes(evidence)
			return storeDecision(a, cmd, &s)
		},
	}
	questionFlags(cmd, &s)
	cmd.Flags().StringVar(&object, "object", "", `the value, as in '{"Number":44.2}' or '{"Text":"yes"}'`)
	cmd.Flags().StringSliceVar(&evidence, "evidence", nil, "hashes of the claims on which the decision is based")
	shell.HashFlag(cmd, v1.HashOfClaim, "evidence")
	return cmd
}

func questionFlags(cmd *cobra.Command, s *assertion.Settlement) {
	cmd.Flags().StringVar(&s.Subject, "subject", "", "subject")
	cmd.Flags().StringVar(&s.Predicate, "predicate", "", "predicate")
	cmd.Flags().StringVar(&s.Reason, "reason", "", "why the question is settled or reopened (required)")
	cmd.Flags().StringVar(&s.By, "by", "", "name of the person responsible; the id of the API key is recorded as well")
	cmd.Flags().String("last-decision", "", `refuse unless the last decision or reopening has this log index, as "stemectl decisions --history" shows it; "none" if there was none`)
}

func storeDecision(a *shell.App, cmd *cobra.Command, s *assertion.Settlement) error {
	if s.Value != nil { // reopening takes the exact names, as removing an alias does
		s.Subject, s.Predicate = strings.TrimSpace(s.Subject), strings.TrimSpace(s.Predicate)
	}
	if err := shell.Required(s.Subject != "" && s.Predicate != "" && s.Reason != "", "a decision needs --subject, --predicate and --reason"); err != nil {
		return err
	}
	if !cmd.Flags().Changed("last-decision") {
		return shell.Call(a, cmd, (*client.Client).Settle, s, shell.PrintStored)
	}
	seen := cmd.Flag("last-decision").Value.String()
	last, err := strconv.ParseUint(seen, 10, 64)
	if err != nil && seen != "none" {
		return shell.Usage(fmt.Errorf(`--last-decision takes a log index or "none", not %q`, seen))
	}
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
		return c.SettleIf(ctx, s, last)
	}, shell.PrintStored)
}
