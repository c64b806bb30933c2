package operate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/doctor"
)

// countingWait is how long status waits for the answers to be counted.
const countingWait = 3 * time.Second

// status is what the command prints. A part that the API key may not read is missing.
type status struct {
	Cluster *v1.Cluster          `json:"cluster,omitempty"`
	Answers *v1.VerdictsResponse `json:"answers,omitempty"`
}

func StatusCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show whether the database runs, and what waits for a decision",
		Long: `Show whether the database runs, how much it holds, and how many answers wait for a decision.
"stemectl cluster status" shows each node, and "stemectl cluster doctor" looks for problems.`,
		Example: "  stemectl status",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (s *status, err error) {
				s = &status{}
				if s.Cluster, err = a.Cluster(cmd); err != nil && !forbidden(err) {
					return nil, err
				}
				q := client.Query{Limit: 1, Consistency: client.Consistency{Level: "local"}} // which needs no leader
				if s.Answers, err = c.VerdictsWithin(ctx, q, countingWait); forbidden(err) && s.Cluster != nil {
					err = nil
				}
				return s, err
			}, func(w io.Writer, s *status) { s.say(w, a) }, func(w io.Writer, s *status) { s.print(w, a) })
		},
	}
}

func forbidden(err error) bool {
	refusal, ok := errors.AsType[*client.Error](err)
	return ok && refusal.Status == http.StatusForbidden
}

func isTroubled(c *v1.Cluster) bool {
	return c.Leader == "" || slices.ContainsFunc(c.Members, func(m v1.Member) bool { return m.State != "alive" || doctor.Problem(m) != "" })
}

func (s *status) hasPausedExpiry() bool {
	return s.Cluster != nil && s.Cluster.Expiry == v1.ExpiryPaused
}

func (s *status) print(w io.Writer, a *shell.App) {
	if a.DataDir != "" {
		shell.Row(w, "folder", a.DataDir)
	} else if s.Cluster != nil {
		alive := 0
		for _, m := range s.Cluster.Members {
			if doctor.Answers(m) {
				alive++
			}
		}
		shell.Row(w, "nodes", fmt.Sprintf("%d of %d alive", alive, len(s.Cluster.Members)))
		shell.Row(w, "leader", shell.OrNone(s.Cluster.Leader))
		if isTroubled(s.Cluster) {
			shell.Row(w, "warning", "something is wrong: run stemectl cluster doctor")
		}
	}
	if s.Cluster != nil {
		shell.Row(w, "claims", s.Cluster.AssertionsCount)
	}
	if s.hasPausedExpiry() {
		shell.Row(w, "expiry", "paused: run stemectl cluster expiry show"+a.WhereIn(w))
	}
	switch got := s.Answers; {
	case got == nil:
	case got.Counting:
		shell.Row(w, "answers", "they are being counted; ask again in a moment")
	default:
		shell.Row(w, "subjects", got.Entities)
		shell.Row(w, "answers", got.Counts.Total)
		shell.Row(w, "open disputes", got.Counts.Open)
		if got.Counts.Open > 0 {
			shell.Row(w, "", "stemectl "+shell.DisputesWith(v1.WaitingVerdicts()...)+a.WhereIn(w)+" lists them")
		}
		if got.Outdated {
			shell.Row(w, "counted", shell.Moment(got.CountedAt))
		}
	}
}
