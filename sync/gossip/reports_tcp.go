package gossip

// repeatOverTCP sends a report again, unless the member has just confirmed that packets reach it. Reports are how
// a diverged state and an older copy of a disk are noticed, so they must not depend on UDP. Each takes a
// connection of its own, and only one to a member is open at a time.
func (g *Gossip) repeatOverTCP(to Member, e envelope) {
	g.mu.Lock()
	defer g.mu.Unlock()

	l := g.linkTo(to.NodeID)
	if e.Round <= l.outgoingUntil || l.sending || g.closed {
		return
	}

	l.sending = true
	e.Meta = new(g.meta)
	g.calls.Go(func() { // Shutdown ends it, and waits for it
		g.send(to, e)

		g.mu.Lock()
		defer g.mu.Unlock()
		l.sending = false
	})
}
