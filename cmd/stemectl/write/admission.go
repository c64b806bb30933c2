package write

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func AdmissionCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "admission AGENT", Short: "Show an agent's quota, proof of work and circuit breaker", SuggestFor: []string{"quota"},
		Example:     "  stemectl keys admission 7d3a91c04be2",
		Annotations: shell.HashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) error {
			agent := shell.Agent(args[0])
			return shell.CallAndTell(a, cmd, (*client.Client).AdmissionStatus, agent, sayAdmission, admissionTable)
		},
	}
}

func admissionTable(w io.Writer, s *v1.AdmissionStatus) {
	shell.Row(w, "trust", s.Trust)
	shell.Row(w, "tier", fmt.Sprintf("%s (quota × %v)", s.Tier, s.Multiplier))
	shell.Row(w, "assertions", s.Assertions)
	work, quota := "none", "not metered"
	if s.Work != nil {
		work = fmt.Sprintf("%d leading zero bits for the next assertion", s.Work.Bits)
	}
	if s.Quota != nil {
		quota = fmt.Sprintf("%d of %d units left until %s", s.Quota.Remaining, s.Quota.Limit, shell.Moment(s.Quota.Reset))
	}
	shell.Row(w, "proof of work", work)
	shell.Row(w, "quota", quota)
	shell.Row(w, "circuit breaker", cmp.Or(s.Breaker, "none"))
}
