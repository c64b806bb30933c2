package shell

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// TruthWaitFlag adds the flag that bounds AwaitTruth.
func TruthWaitFlag(cmd *cobra.Command, wait *time.Duration) {
	cmd.Flags().DurationVar(wait, "wait", 30*time.Second, "how long to wait for the truth model, if it is needed and still being learnt")
}

// AwaitTruth repeats a read while that reports that the truth model is being learnt, for at most some time.
func AwaitTruth(cmd *cobra.Command, wait time.Duration, read func() (learning bool, err error)) error {
	waiting, stop := context.WithTimeout(cmd.Context(), wait)
	defer stop()
	for first := true; ; first = false {
		if learning, err := read(); err != nil || !learning || wait <= 0 {
			return err
		}
		if first {
			fmt.Fprintf(cmd.ErrOrStderr(), "waiting up to %s for the truth model to be learnt from the newest claims\n", wait)
		}
		if timing.Sleep(waiting, time.Second) != nil {
			return cmd.Context().Err()
		}
	}
}

// RecentReport returns the offers and the candidates that hints point to. The report is empty if the output
// is JSON or the node cannot tell, because a command works without hints.
func (a *App) RecentReport(cmd *cobra.Command) *v1.DecisionReport {
	none := new(v1.DecisionReport)
	if a.Output == "json" {
		return none
	}
	c, err := a.Client()
	if err != nil {
		return none
	}
	defer c.Close()
	report, err := c.RecentDecisionReport(cmd.Context(), client.Consistency{})
	if err != nil {
		return none
	}
	return report
}

// MentionRules points to the best standing rule that a report offers, or else to its best candidate.
func MentionRules(cmd *cobra.Command, report *v1.DecisionReport) {
	switch {
	case len(report.Offers) > 0:
		Row(cmd.ErrOrStderr(), fmt.Sprintf("The decisions suggest a standing rule: %s. To preview it, run: stemectl answer decisions report", report.Offers[0].Rule()))
	case len(report.Candidates) > 0:
		Row(cmd.ErrOrStderr(), fmt.Sprintf("A few more decisions would test a standing rule: %s. To see which, run: stemectl answer decisions report", report.Candidates[0].Rule()))
	}
}
