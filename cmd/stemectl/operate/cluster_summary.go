package operate

import (
	"fmt"
	"io"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/importer/table"
)

// nodesSentence says how many nodes answer, and which one leads.
func nodesSentence(c *v1.Cluster) string {
	members, alive := 0, 0
	for _, m := range c.Members {
		if m.Suffrage == "none" { // removed or not yet added, but known to gossip
			continue
		}
		members++
		if doctor.Answers(m) {
			alive++
		}
	}
	switch {
	case c.Leader == "":
		return fmt.Sprintf("There is no leader, and %d of %s can be reached.", alive, table.Count(members, "node"))
	case members == 1:
		return "This is a single node, with no failover."
	case alive == members:
		return fmt.Sprintf("All %d nodes are alive, and %s leads.", members, c.Leader)
	}
	return fmt.Sprintf("Only %d of %d nodes can be reached, and %s leads.", alive, members, c.Leader)
}

func claimsText(count uint64) string { return table.Count(int(count), "claim") }

func sayCluster(w io.Writer, c *v1.Cluster) {
	shell.Say(w, "%s It holds %s.", nodesSentence(c), claimsText(c.AssertionsCount))
	if !c.Converged || slices.ContainsFunc(c.Members, doctor.Uncompared) {
		shell.Say(w, "As %s sees it, not all nodes are known to hold the same data yet.", c.Node)
	}
	if c.Recovering != "" {
		shell.Say(w, "The node %s is recovering: %s", c.Node, c.Recovering)
	}
	if f := c.CommandFormat; f != nil && f.Possible > f.Current {
		shell.Say(w, "The cluster version is %s.", doctor.FormatText(f))
	}
	shell.Row(w)
	sayMembers(w, c)
}

func sayMembers(w io.Writer, c *v1.Cluster) {
	shell.Row(w, "NODE", "STATE", "ROLE", "LAG", "DATA", "DISK", "ADDRESS", "VERSION")
	for _, m := range c.Members {
		cells := cellsOf(m, true)
		shell.Row(w, m.Node, doctor.State(m), doctor.Role(m), cells.lag, cells.digest, cells.disk, m.HTTPAddr, m.Version)
	}
	printMemberNotes(w, c)
}

// changeTexts are the sentences for a change of the cluster, by its action. Each has a place for the node.
var changeTexts = map[string]struct{ done, unchanged string }{
	"join":     {"Added %s to the cluster.", "%s is a member already."},
	"remove":   {"Removed %s from the cluster.", "%s is not a member."},
	"promote":  {"Made %s a voter.", "%s is a voter already."},
	"demote":   {"Made %s a non-voter.", "%s is a non-voter already."},
	"transfer": {"Handed the leadership to %s.", "%s leads already."},
	"snapshot": {"Took a snapshot on %s.", "%s has nothing new since its last snapshot."},
}

func sayChange(w io.Writer, action string, got *v1.ClusterChanged) {
	texts := changeTexts[action]
	if got.Status != v1.ChangeDone {
		shell.Say(w, "Nothing changed: "+texts.unchanged, got.Node)
		return
	}
	shell.Say(w, texts.done, got.Node)
	if got.Detail != "" {
		shell.Row(w, shell.AsSentence(got.Detail))
	}
}

func sayRaisedFormat(w io.Writer, got *v1.ClusterChanged) {
	if got.Status != v1.ChangeDone {
		shell.Say(w, "Nothing changed: %s.", got.Detail)
		return
	}
	shell.Row(w, "Raised the format. "+shell.AsSentence(got.Detail))
}

// sayHealth names the members that are not healthy, and says how many more may fail.
func sayHealth(w io.Writer, p *v1.Autopilot) {
	state := "The cluster is healthy."
	if !p.Healthy {
		state = "The cluster is not healthy."
	}
	switch {
	case len(p.Servers) == 1:
		shell.Say(w, "%s It is a single node, with no failover.", state)
	case p.FailureTolerance == 0:
		shell.Say(w, "%s It has %d members, and cannot lose a voter.", state, len(p.Servers))
	default:
		shell.Say(w, "%s It has %d members, and can lose %s.", state, len(p.Servers), table.Count(p.FailureTolerance, "voter"))
	}
	for _, s := range p.Servers {
		if !s.Healthy {
			shell.Say(w, "The node %s is not healthy. Its state is %s, and its last contact was %v ago.", s.Node, s.State, seconds(s.LastContactSeconds))
		}
	}
}

func sayNodeKeys(w io.Writer, got *v1.NodeKeysResponse) {
	shell.Row(w, "NODE", "KEY")
	for _, k := range got.Keys {
		shell.Row(w, k.NodeID, k.Key) // whole, as --node-key takes it
	}
}
