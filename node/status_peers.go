package node

import (
	"slices"
	"strings"
)

// noteObstacles keeps what went wrong in a round of discover: with the greeting of each address, and afterwards.
func (n *Node) noteObstacles(addresses []string, complaints map[string]string, errs ...error) {
	var found []string
	for _, address := range addresses {
		if complaint := complaints[address]; complaint != "" {
			found = append(found, complaint)
		}
	}
	for _, err := range errs {
		if err != nil {
			found = append(found, err.Error())
		}
	}
	text := strings.Join(strings.Fields(strings.Join(found, "; ")), " ")
	n.obstacles.Store(&text)
}

// withPeers puts in front of the checks what keeps this node from the others. That never makes a node
// unready. It counts as failed only where it explains why a node without a leader is not ready.
func (n *Node) withPeers(checks []Check) []Check {
	peers := Check{Name: "peers", OK: true}
	if obstacles := n.obstacles.Load(); obstacles != nil {
		peers.Detail = *obstacles
	}
	if peers.Detail != "" && n.knownLeader() == "" {
		peers.OK = !slices.ContainsFunc(checks, func(c Check) bool { return !c.OK })
	}
	if i := slices.IndexFunc(checks, func(c Check) bool { return c.Name == "caught up" && !c.OK }); i >= 0 && !peers.OK && n.isNewcomer() {
		checks[i].Detail = "the node has not heard of a leader yet" // it has nothing to recover, and waiting may not help
	}
	return slices.Insert(checks, 0, peers)
}
