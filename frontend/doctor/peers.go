package doctor

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const (
	peersCheck = "peers"
	startPeers = "start those nodes, or correct the addresses in join, the firewall or the certificates: "
	reachPeers = startPeers + "docs/runbooks/no-leader.md"
)

// peersFix is what to do about the peers that a node cannot reach.
func (s *Sighting) peersFix() string {
	if s.Health.Leader == "" {
		return reachPeers
	}
	return startPeers + "docs/runbooks/node-down.md"
}

// Obstacles is what a node says keeps it from its peers, or empty. It may be some seconds old, and
// may concern an address in join that is no longer used, so it only explains other trouble.
func Obstacles(r *v1.Readiness) string {
	if r == nil {
		return ""
	}
	if i := slices.IndexFunc(r.Checks, func(c v1.Check) bool { return c.Name == peersCheck }); i >= 0 {
		return r.Checks[i].Detail
	}
	return ""
}

// obstacles adds what the nodes know of the cause, if the leader or a member is amiss.
func (d *Diagnosis) obstacles(seen []Sighting) {
	amiss := slices.ContainsFunc(*d, func(f Finding) bool {
		return f.Verdict != OK && f.Detail != NotExamined && slices.Contains([]string{"leader", "members", "digest", "lag"}, f.Check)
	})
	for _, s := range seen {
		if detail := Obstacles(s.Ready); amiss && detail != "" && !slices.Contains(s.Ready.Checks, v1.Check{Name: peersCheck, Detail: detail}) {
			d.add(peersCheck, s.Health.Node, Warn, s.peersFix(), "%s", detail)
		}
	}
}

// cutOff tells whether the node is not ready because it cannot reach its peers.
func (s *Sighting) cutOff() bool {
	return s.Ready != nil && slices.ContainsFunc(s.Ready.Checks, func(c v1.Check) bool { return c.Name == peersCheck && !c.OK })
}
