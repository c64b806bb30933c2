package node

import "slices"

// withPeers puts in front of the checks what keeps this node from the others. That never makes a node
// unready. It counts as failed only where it explains why a node without a leader is not ready.
func (v *statusView) withPeers(checks []Check) []Check {
	peers := Check{Name: "peers", OK: true, Detail: v.discovery.lastObstacles()}
	if peers.Detail != "" && v.consensus.knownLeader() == "" {
		peers.OK = !slices.ContainsFunc(checks, func(c Check) bool { return !c.OK })
	}
	if i := slices.IndexFunc(checks, func(c Check) bool { return c.Name == "caught up" && !c.OK }); i >= 0 && !peers.OK && v.identity.isNewcomer() {
		checks[i].Detail = "the node has not heard of a leader yet" // it has nothing to recover, and waiting may not help
	}
	return slices.Insert(checks, 0, peers)
}
