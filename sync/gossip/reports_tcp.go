package gossip

import "time"

// sendPatience is for how long a report over TCP holds the next one back. A dial that began while the link was
// broken can hang until tcpTimeout, although the link works again.
const sendPatience = time.Second

// repeatOverTCP sends a report again, unless the member has just confirmed that packets reach it. Reports are how
// a diverged state and an older copy of a disk are noticed, so they must not depend on UDP. Each takes a
// connection of its own, and is left out while the one before it is on its way, for at most sendPatience.
func (g *Gossip) repeatOverTCP(to Member, e envelope) {
	g.mu.Lock()
	defer g.mu.Unlock()

	l := g.linkTo(to.NodeID)
	if e.Round <= l.outgoingUntil || time.Since(l.sendingSince) < sendPatience || g.closed {
		return
	}

	began := time.Now()
	l.sendingSince = began
	e.Meta = new(g.meta)
	g.calls.Go(func() { // Shutdown ends it, and waits for it
		g.send(to, e)

		g.mu.Lock()
		defer g.mu.Unlock()
		if l.sendingSince.Equal(began) {
			l.sendingSince = time.Time{}
		}
	})
}
