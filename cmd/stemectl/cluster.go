package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/doctor"
)

func clusterCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "cluster", Short: "Look after the cluster"}
	cmd.AddCommand(&cobra.Command{
		Use: "status", Short: "Show the cluster as the first node that answers sees it", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			answer, err := a.cluster(cmd)
			if err != nil {
				return err
			}
			return a.show(cmd, answer, func(w io.Writer) { clusterTable(w, answer) })
		},
	})
	cmd.AddCommand(nodeKeysCommand(a), clusterWaitCommand(a))
	cmd.AddCommand(membershipCommands(a)...)
	return cmd
}

func clusterTable(w io.Writer, c *v1.Cluster) {
	row(w, "cluster", c.ClusterID)
	row(w, "seen by", c.Node)
	row(w, "leader", orNone(c.Leader))
	row(w, "term", c.Term)
	row(w, "applied", fmt.Sprintf("%d of %d", c.AppliedIndex, c.CommitIndex))
	row(w, "assertions", c.AssertionsCount)
	row(w, "digest", c.Digest)
	row(w, "converged", c.Converged)
	if c.CommandFormat != nil {
		row(w, "command format", doctor.FormatText(c.CommandFormat))
	}
	if c.Recovering != "" {
		row(w, "recovering", c.Recovering)
	}
	row(w)
	memberTable(w, c)
}

func memberTable(w io.Writer, c *v1.Cluster) {
	row(w, "NODE", "STATE", "SUFFRAGE", "LEADER", "APPLIED", "LAG", "DIGEST", "DISK", "HTTP", "CLUSTER", "VERSION")
	for _, m := range c.Members {
		applied, lag, digest := fmt.Sprint(m.AppliedIndex), fmt.Sprint(m.LagEntries), "agrees"
		switch {
		case !doctor.Reported(m):
			applied, lag, digest = "–", "–", "unknown"
		case !m.DigestAgrees:
			digest = "DIFFERS"
		}
		disk := orNone(m.Disk)
		if m.State != "alive" {
			disk = "–"
		}
		state := m.State
		if m.Recovering && state == "alive" {
			state = "recovering"
		}
		leader := ""
		if m.Leader {
			leader = "leader"
		}
		row(w, m.Node, state, m.Suffrage, leader, applied, lag, digest, disk, m.HTTPAddr, m.ClusterAddr, m.Version)
	}
}

// nodeKeysCommand lists the keys that receipts are checked against.
func nodeKeysCommand(a *app) *cobra.Command {
	var f readFlags
	cmd := &cobra.Command{
		Use: "keys", Short: "List the keys that the nodes sign receipts with", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.NodeKeysResponse, error) {
				return c.NodeKeys(ctx, f.consistency())
			}, func(w io.Writer, got *v1.NodeKeysResponse) {
				row(w, "NODE", "KEY", "REGISTERED")
				for _, k := range got.Keys {
					row(w, k.NodeID, k.Key, fmt.Sprintf("at log index %d", k.LogIndex))
				}
			})
		},
	}
	f.add(cmd)
	return cmd
}

// membershipCommands are the commands of stemectl cluster that change the
// membership, and the one that shows what the leader thinks of it.
func membershipCommands(a *app) []*cobra.Command {
	join := changeCommand(a, "join", "join NODE", "Add a node that runs at --cluster-addr; one that is started with --join adds itself", cobra.ExactArgs(1))
	join.cmd.Flags().StringVar(&join.change.ClusterAddr, "cluster-addr", "", "node-to-node address of the node (host:port)")
	if err := join.cmd.MarkFlagRequired("cluster-addr"); err != nil {
		panic(err) // a flag that was never declared
	}
	return []*cobra.Command{
		membersCommand(a), join.cmd,
		changeCommand(a, "remove", "remove NODE", "Remove a node for good; refused where it would cost the quorum", cobra.ExactArgs(1)).cmd,
		changeCommand(a, "promote", "promote NODE", "Make a non-voter a voter now", cobra.ExactArgs(1)).cmd,
		changeCommand(a, "demote", "demote NODE", "Make a voter a non-voter until it is promoted", cobra.ExactArgs(1)).cmd,
		changeCommand(a, "transfer", "transfer [NODE]", "Hand the leadership to a voter, the best one if none is named", cobra.MaximumNArgs(1)).cmd,
		raiseFormatCommand(a),
		changeCommand(a, "snapshot", "snapshot [NODE]", "Take a snapshot on a node, the answering one if none is named", cobra.MaximumNArgs(1)).cmd,
		autopilotCommand(a),
	}
}

// change is one of these commands with what its flags fill in.
type change struct {
	cmd    *cobra.Command
	change v1.ClusterChange
}

func changeCommand(a *app, action, use, short string, args cobra.PositionalArgs) *change {
	c := &change{}
	c.cmd = &cobra.Command{
		Use: use, Short: short, Args: args,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				c.change.Node = args[0]
			}
			return fetch(a, cmd, func(ctx context.Context, db *client.Client) (*v1.ClusterChanged, error) {
				return db.ChangeCluster(ctx, action, c.change)
			}, showChange)
		},
	}
	if action != "snapshot" {
		c.cmd.Flags().BoolVar(&c.change.Force, "force", false, "skip the guards, but for the one that keeps the last voter: this may cost the quorum")
	}
	return c
}

func showChange(w io.Writer, got *v1.ClusterChanged) {
	row(w, got.Action, got.Node, got.Status, fmt.Sprintf("log index %d", got.Index))
	if got.Detail != "" && got.Status == v1.ChangeDone {
		row(w, got.Detail)
	}
}

func raiseFormatCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "raise-format", Short: "Let the cluster write the newest command format; no node can go back to an older version after that", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, db *client.Client) (*v1.ClusterChanged, error) { return db.RaiseFormat(ctx) }, showChange)
		},
	}
}

func membersCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "members", Short: "List the members of the cluster", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			answer, err := a.cluster(cmd)
			if err != nil {
				return err
			}
			return a.show(cmd, answer.Members, func(w io.Writer) { memberTable(w, answer) })
		},
	}
}

func autopilotCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "autopilot", Short: "Show what the leader thinks of the members: health, stability, how many may be lost", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.Autopilot, error) { return c.Autopilot(ctx) }, autopilotTable)
		},
	}
}

func autopilotTable(w io.Writer, p *v1.Autopilot) {
	row(w, "healthy", p.Healthy)
	row(w, "voters that may be lost", p.FailureTolerance)
	row(w, "leader", p.Leader)
	row(w, "promotes after", seconds(p.StabilizationSeconds))
	removes := "never"
	if p.DeadAfterSeconds > 0 {
		removes = fmt.Sprintf("%v, not below %d voters", seconds(p.DeadAfterSeconds), p.MinQuorum)
	}
	row(w, "removes the dead after", removes)
	row(w)
	row(w, "NODE", "STATE", "SUFFRAGE", "HEALTHY", "SINCE", "LAST CONTACT", "INDEX")
	for _, s := range p.Servers {
		suffrage := s.Suffrage
		if s.ReadReplica {
			suffrage += " (stays)"
		}
		row(w, s.Node, s.State, suffrage, s.Healthy, moment(s.StableSince), seconds(s.LastContactSeconds), s.LastIndex)
	}
}

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(time.Millisecond)
}
