package shell

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/timing"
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

// MentionOffers points to the best standing rule that is on offer. It is only a hint, so it says nothing
// if the node cannot tell.
func (a *App) MentionOffers(cmd *cobra.Command) {
	if a.Output == "json" {
		return
	}
	c, err := a.Client()
	if err != nil {
		return
	}
	defer c.Close()
	if offer, _ := c.BestOffer(cmd.Context(), client.Consistency{}); offer != nil {
		Row(cmd.ErrOrStderr(), fmt.Sprintf("The decisions suggest a standing rule: %s. To preview it, run: stemectl decisions report", offer.Rule()))
	}
}
