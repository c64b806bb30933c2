package doctor

import (
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ReportsMissing follows the name of a member whose reports do not arrive.
const ReportsMissing = "has not reported recently, so it is unknown whether its data agrees: run `stemectl cluster doctor`"

const openGossipPort = "open the gossip port between the nodes, for TCP and UDP"

// Reported tells whether a member's applied index and lag are known. Without a report from the member
// the index is zero and the digest may not agree, which is no divergence. A divergence stays known.
func Reported(m v1.Member) bool {
	if m.DigestAgrees {
		return m.State == "alive" && !m.ReportsMissing
	}
	return m.State == "alive" && m.AppliedIndex > 0
}

// Compared tells whether a member's DigestAgrees is the result of a comparison.
func Compared(m v1.Member) bool {
	return Reported(m) && !m.DigestUnknown
}

// Uncompared tells whether a member takes part in the cluster without its state being compared.
func Uncompared(m v1.Member) bool {
	return m.Suffrage != "none" && Answers(m) && !Compared(m)
}

// comparisons says why members' states are not compared. The best view decides, but missing reports count
// at every node, since each must be able to recognise an older copy of a member's disk.
func (d *Diagnosis) comparisons(best *v1.Cluster, views []*v1.Cluster) {
	for _, m := range best.Members {
		if m.Suffrage == "none" || !Answers(m) {
			continue
		}

		uncompared := m.Node != best.Node && !Compared(m)
		missedBy := nodesThatSee(views, m.Node, func(seen v1.Member) bool { return seen.ReportsMissing })
		if uncompared && (!Reported(m) || m.AppliedIndex == 0 && m.Transfer == nil) {
			missedBy = []string{best.Node}
		}

		switch {
		case len(missedBy) > 0:
			d.unknown("digest", m.Node, "if this goes on, "+openGossipPort+": docs/runbooks/divergence.md", "%s has no recent report from it", missedBy[0])
		case uncompared:
			d.unknown("digest", m.Node, "wait until it has caught up: docs/runbooks/lag.md", "it is too far from %s in the log for their states to be compared", best.Node)
		}
	}
}

// packets names the members whose reports get through over TCP only.
func (d *Diagnosis) packets(views []*v1.Cluster) {
	for _, m := range views[0].Members {
		blocked := nodesThatSee(views, m.Node, func(seen v1.Member) bool { return seen.UDPBlocked })
		if len(blocked) > 0 {
			d.add("ports", m.Node, Warn, openGossipPort,
				"its UDP packets do not reach %s; states are compared over TCP, but the use of quotas is shared late", strings.Join(blocked, ", "))
		}
	}
}

// nodesThatSee names the nodes in whose view a member meets a condition.
func nodesThatSee(views []*v1.Cluster, member string, condition func(v1.Member) bool) (nodes []string) {
	for _, view := range views {
		if slices.ContainsFunc(view.Members, func(m v1.Member) bool { return m.Node == member && condition(m) }) {
			nodes = append(nodes, view.Node)
		}
	}
	return nodes
}
