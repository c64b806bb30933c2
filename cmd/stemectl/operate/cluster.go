package operate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func ClusterCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "cluster", Short: "Inspect the cluster and change its members", SuggestFor: []string{"node", "nodes"},
		Long: `Inspect the cluster and change its members. To drain a node for maintenance, stop it: it hands
over leadership and finishes its requests. To retire it for good, remove it first.`,
		Example: `  stemectl cluster status
  stemectl cluster transfer node2`,
	}
	cli.AddGroup(cmd, "Inspect the cluster", clusterStatusCommand(a), membersCommand(a), autopilotCommand(a), clusterWaitCommand(a), nodeKeysCommand(a))
	cli.AddGroup(cmd, "Change the cluster", changeCommands(a)...)
	return cmd
}

func clusterStatusCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show the leader, the members and how far each has caught up",
		Example: "  stemectl cluster status",
		RunE: func(cmd *cobra.Command, _ []string) error {
			answer, err := a.Cluster(cmd)
			if err != nil {
				return err
			}
			defer noteOutage(cmd, answer)
			return a.Show(cmd, answer, func(w io.Writer) {
				if a.Brief(cmd) {
					sayCluster(w, answer)
				} else {
					clusterTable(w, answer, a.ForPeople(cmd))
				}
			})
		},
	}
}

// noteOutage says if the cluster cannot take writes, which its tables only imply.
func noteOutage(cmd *cobra.Command, c *v1.Cluster) {
	if live, voters, need := doctor.Quorum(c); voters > 0 && live < need && !doctor.IsSingle(c) {
		cmd.PrintErrf("note: the quorum is lost as %s sees it: %d of %d voters answer, and %d must. Writes and linearizable reads fail, even if the live nodes have converged. "+
			"Ask the other nodes, in case only this one is cut off. Then start the missing voters, or see docs/runbooks/quorum-lost.md\n", c.Node, live, voters, need)
	} else if c.Leader == "" {
		cmd.PrintErrf("note: %s knows no leader, so it cannot take writes. If that lasts longer than an election, run stemectl cluster doctor\n", c.Node)
	}
}

func clusterTable(w io.Writer, c *v1.Cluster, forPeople bool) {
	shell.Row(w, "cluster", c.ClusterID)
	shell.Row(w, "seen by", c.Node)
	shell.Row(w, "leader", shell.OrNone(c.Leader))
	shell.Row(w, "term", c.Term)
	shell.Row(w, "applied", fmt.Sprintf("%d of %d", c.AppliedIndex, c.CommitIndex))
	shell.Row(w, "assertions", c.AssertionsCount)
	shell.Row(w, "digest", c.Digest)
	shell.Row(w, "converged", c.Converged)
	if c.CommandFormat != nil {
		shell.Row(w, "command format", doctor.FormatText(c.CommandFormat))
	}
	if c.Recovering != "" {
		shell.Row(w, "recovering", c.Recovering)
	}
	shell.Row(w)
	memberTable(w, c, forPeople)
}

// memberCells are the figures of a member in a table. Those that may be out of date are left out.
type memberCells struct{ applied, lag, digest, disk, search string }

func cellsOf(m v1.Member, forPeople bool) memberCells {
	cells := memberCells{applied: fmt.Sprint(m.AppliedIndex), lag: fmt.Sprintf("%.1fs", m.LagSeconds), digest: "agrees", disk: shell.OrNone(m.Disk), search: cmp.Or(m.Search, "unknown")}
	if forPeople && !doctor.Behind(m) {
		cells.lag = "none"
	}

	switch {
	case !doctor.Reported(m):
		cells.applied, cells.lag, cells.digest = "–", "–", "unknown"
	case !doctor.Compared(m):
		cells.digest = "unknown"
	case !m.DigestAgrees:
		cells.digest = "DIFFERS"
	}
	if m.State != "alive" {
		cells.disk, cells.search = "–", "–"
	}
	return cells
}

func memberTable(w io.Writer, c *v1.Cluster, forPeople bool) {
	shell.Row(w, "NODE", "STATE", "SUFFRAGE", "LEADER", "APPLIED", "LAG", "DIGEST", "DISK", "HTTP", "CLUSTER", "VERSION", "SEARCH")
	for _, m := range c.Members {
		cells := cellsOf(m, forPeople)
		leader := ""
		if m.Leader {
			leader = "leader"
		}
		shell.Row(w, m.Node, doctor.State(m), m.Suffrage, leader, cells.applied, cells.lag, cells.digest, cells.disk, m.HTTPAddr, m.ClusterAddr, m.Version, cells.search)
	}
	printMemberNotes(w, c)
}

func printMemberNotes(w io.Writer, c *v1.Cluster) {
	var notes []string
	for _, m := range c.Members {
		notes = append(notes, doctor.Notes(m)...)
	}
	if len(notes) > 0 {
		shell.Row(w)
	}
	for _, note := range notes {
		shell.Row(w, note)
	}
}

// nodeKeysCommand lists the keys that receipts are checked against.
func nodeKeysCommand(a *shell.App) *cobra.Command {
	var f shell.ReadFlags
	cmd := &cobra.Command{
		Use: "keys", Short: "List the node keys, with which nodes sign receipts",
		Example: "  stemectl cluster keys -o json > node-keys.json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Call(a, cmd, (*client.Client).NodeKeys, f.Consistency(), func(w io.Writer, got *v1.NodeKeysResponse) {
				if a.Brief(cmd) {
					sayNodeKeys(w, got)
					return
				}
				shell.Row(w, "NODE", "KEY", "REGISTERED")
				for _, k := range got.Keys {
					shell.Row(w, k.NodeID, k.Key, fmt.Sprintf("at log index %d", k.LogIndex))
				}
			})
		},
	}
	f.Add(cmd)
	return cmd
}

func changeCommands(a *shell.App) []*cobra.Command {
	return []*cobra.Command{
		changeCommand(a, "join NODE", "Add a removed node again (a new node joins with stemedb serve --join)", "node4 --cluster-addr 192.0.2.4:18182"),
		changeCommand(a, "remove NODE", "Remove a node permanently, unless that would cost the quorum", "node4"),
		changeCommand(a, "promote NODE", "Make a non-voter a voter now", "node4"),
		changeCommand(a, "demote NODE", "Make a voter a non-voter until it is promoted", "node4"),
		changeCommand(a, "transfer [NODE]", "Hand leadership to a voter, by default the most up-to-date one", "node2"),
		changeCommand(a, "snapshot [NODE]", "Take a snapshot on a node, by default the one that answers", "node2"),
		raiseFormatCommand(a),
	}
}

// changeCommand makes a command that posts the cluster change of the same name.
func changeCommand(a *shell.App, use, short, exampleArguments string) *cobra.Command {
	var change v1.ClusterChange
	action, _, _ := strings.Cut(use, " ")
	cmd := &cobra.Command{
		Use: use, Short: short, Example: "  stemectl cluster " + action + " " + exampleArguments,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				change.Node = args[0]
			}
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, db *client.Client) (*v1.ClusterChanged, error) {
				return db.ChangeCluster(ctx, action, change)
			}, func(w io.Writer, got *v1.ClusterChanged) { sayChange(w, action, got) }, showChange)
		},
	}
	if action == "join" {
		cmd.Flags().StringVar(&change.ClusterAddr, "cluster-addr", "", "node-to-node address of the node (host:port)")
		if err := cmd.MarkFlagRequired("cluster-addr"); err != nil {
			panic(err) // a flag that was never declared
		}
	}
	if action != "snapshot" {
		cmd.Flags().BoolVar(&change.Force, "force", false, "skip the safety checks, which may cost the quorum; the last voter stays, and a node of another cluster is refused")
	}
	return cmd
}

func showChange(w io.Writer, got *v1.ClusterChanged) {
	shell.Row(w, got.Action, got.Node, got.Status, fmt.Sprintf("log index %d", got.Index))
	if got.Detail != "" && got.Status == v1.ChangeDone {
		shell.Row(w, got.Detail)
	}
}

func raiseFormatCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "raise-format", Short: "Raise the cluster version, which rules out a downgrade",
		Long:    "Raise the cluster version (command format) to the newest one. Afterwards no node can be downgraded. The command fails if an older member prevents that.",
		Example: "  stemectl cluster raise-format",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, db *client.Client) (*v1.ClusterChanged, error) {
				changed, err := db.RaiseFormat(ctx)
				if err != nil || changed.Status == v1.ChangeDone {
					return changed, err
				}

				status, err := a.Cluster(cmd)
				if err != nil {
					return nil, err
				}
				return changed, checkNoOlderMember(status)
			}, sayRaisedFormat, showChange)
		},
	}
}

// checkNoOlderMember is for the answer that there was nothing to raise. An older node takes its own format for the newest one.
func checkNoOlderMember(c *v1.Cluster) error {
	if c.CommandFormat == nil || max(c.CommandFormat.Current, c.CommandFormat.Possible) >= int(fsm.FormatVersion) {
		return nil
	}

	var versions []string
	for _, m := range c.Members {
		versions = append(versions, m.Node+" has "+cmp.Or(m.Version, "an unknown version"))
	}
	return fmt.Errorf("the cluster version stays at %d, because not every member understands %d (%s): upgrade and restart the older ones, and run this again",
		c.CommandFormat.Current, fsm.FormatVersion, strings.Join(versions, ", "))
}

func membersCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "members", Short: "List the members of the cluster", SuggestFor: []string{"list"},
		Example: "  stemectl cluster members",
		RunE: func(cmd *cobra.Command, _ []string) error {
			answer, err := a.Cluster(cmd)
			if err != nil {
				return err
			}
			defer noteOutage(cmd, answer)
			return a.Show(cmd, answer.Members, func(w io.Writer) {
				if a.Brief(cmd) {
					sayMembers(w, answer)
				} else {
					memberTable(w, answer, a.ForPeople(cmd))
				}
			})
		},
	}
}

func autopilotCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "autopilot", Short: "Show the members' health and how many voters may fail",
		Example: "  stemectl cluster autopilot",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.Autopilot, error) { return c.Autopilot(ctx) }, sayHealth, autopilotTable)
		},
	}
}

func autopilotTable(w io.Writer, p *v1.Autopilot) {
	shell.Row(w, "healthy", p.Healthy)
	shell.Row(w, "voters that may be lost", p.FailureTolerance)
	shell.Row(w, "leader", p.Leader)
	shell.Row(w, "promotes after", seconds(p.StabilizationSeconds))
	removes := "never"
	if p.DeadAfterSeconds > 0 {
		removes = fmt.Sprintf("%v, not below %d voters", seconds(p.DeadAfterSeconds), p.MinQuorum)
	}
	shell.Row(w, "removes the dead after", removes)
	shell.Row(w)
	shell.Row(w, "NODE", "STATE", "SUFFRAGE", "HEALTHY", "SINCE", "LAST CONTACT", "INDEX")
	for _, s := range p.Servers {
		suffrage := s.Suffrage
		if s.ReadReplica {
			suffrage += " (stays)"
		}
		shell.Row(w, s.Node, s.State, suffrage, s.Healthy, shell.Moment(s.StableSince), seconds(s.LastContactSeconds), s.LastIndex)
	}
}

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(time.Millisecond)
}
