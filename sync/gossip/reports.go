package gossip

import "time"

const (
	// packetRounds is for how many of this node's own reports the arrival of a packet counts as recent.
	packetRounds = 3
	// blockedAfter is how many reports in a row must have come over TCP alone until UDP counts as blocked.
	blockedAfter = 8
)

// envelope is a report as it travels to one member.
type envelope struct {
	Report

	// Round numbers the reports of a process from 1 on.
	Round uint64 `cbor:"30,keyasint,omitempty"`
	// PacketsArrive confirms that the sender has recently had a report from the recipient over UDP.
	PacketsArrive bool `cbor:"31,keyasint,omitempty"`
	// Meta is the sender's. It is set exactly if the report travels over TCP.
	Meta *Meta `cbor:"32,keyasint,omitempty"`
	// ClusterID is the sender's, since a dead member's address may have passed to another cluster.
	ClusterID string `cbor:"33,keyasint,omitempty"`
}

// link is what this node knows of how reports travel between it and one member. Gossip.mu guards it.
type link struct {
	// process and round are those of the member's newest report.
	process, round uint64
	// Up to these rounds of this node, packets count as arriving from the member and at it.
	incomingUntil, outgoingUntil uint64
	// onlyTCP counts the member's reports over TCP since its last packet.
	onlyTCP int
	// outdated says that such a report has contradicted this node's record of the member.
	outdated bool
	// sendingSince is when the newest report over TCP set out, or zero if it is no longer on its way.
	sendingSince time.Time
}

// linkTo needs g.mu held, and the name of a known member.
func (g *Gossip) linkTo(name string) *link {
	if g.links[name] == nil {
		g.links[name] = new(link)
	}
	return g.links[name]
}

// Publish sends a report to every live member, without waiting for anyone. It also goes to the last address of
// each member that is named in configured, because one may still count as dead long after its link is back.
func (g *Gossip) Publish(r Report, configured map[string]bool) {
	if g.enter() != nil {
		return
	}
	defer g.calls.Done()

	round := g.round.Add(1)
	for _, m := range g.Members() {
		g.mu.Lock()
		l := g.linkTo(m.NodeID)
		e := envelope{Report: r, Round: round, PacketsArrive: round <= l.incomingUntil, ClusterID: g.meta.ClusterID}
		outdated := l.outdated
		l.outdated = false
		g.mu.Unlock()

		if outdated { // memberlist announces changes in packets, and otherwise only every 30 s
			g.exchange(m.GossipAddr)
		}
		if m.NodeID != g.config.NodeID && (m.State == Alive || configured[m.NodeID]) {
			g.send(m, e)
			g.repeatOverTCP(m, e)
		}
	}
}

// send sends one report to one member. The next report makes up for one that is lost.
func (g *Gossip) send(to Member, e envelope) {
	message, err := e.encode()
	if err != nil {
		g.log.Error("a report was not sent", "error", err)
		return
	}

	send := g.list().SendBestEffort
	if e.Meta != nil {
		send = g.list().SendReliable
	}
	if err := send(to.node(), message); err != nil {
		g.log.Debug("a report was not sent", "to", to.NodeID, "error", err)
	}
}

// receive passes another node's report on, unless that or a later one has come already, or it is from another cluster.
func (g *Gossip) receive(e envelope) {
	g.receiving.Lock()
	defer g.receiving.Unlock()

	news := g.noteArrival(e)
	if news && g.config.OnReport != nil {
		g.config.OnReport(e.Report)
	}
}

// noteArrival updates the link to a report's sender, and tells whether the report is its newest.
func (g *Gossip) noteArrival(e envelope) (news bool) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if differentClusters(g.meta.ClusterID, e.ClusterID) {
		return false
	}

	sender, known := g.members[e.NodeID]
	if !known {
		return true
	}

	l := g.linkTo(e.NodeID)
	until := g.round.Load() + packetRounds
	if e.Meta == nil {
		l.incomingUntil = until
		l.onlyTCP = 0
	} else {
		l.onlyTCP++
		l.outdated = sender.State != Alive || sender.Meta != *e.Meta
	}
	if e.Round != 0 && e.Process == l.process && e.Round <= l.round {
		return false
	}

	l.process = e.Process
	l.round = e.Round
	l.outgoingUntil = 0
	if e.PacketsArrive {
		l.outgoingUntil = until
	}
	return true
}

// UDPBlocked tells whether a member's reports reach this node over TCP only.
func (g *Gossip) UDPBlocked(name string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	l := g.links[name]
	return l != nil && l.onlyTCP >= blockedAfter && g.members[name].State == Alive
}
