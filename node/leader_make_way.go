package node

import (
	"errors"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/health"
)

const (
	// isolationInterval is how often a node looks whether it is isolated.
	isolationInterval = 250 * time.Millisecond
	// isolationPatience is how long a node must have been isolated, and a leader have led, before it acts. It spans
	// several probes, since the others still report their failures for a moment after a restart.
	isolationPatience = 4 * time.Second
	// A leader that makes way is silent for as long as silentElections take. An isolated node stands for election
	// after all when the others have not found a leader for as long as deferredElections take.
	silentElections   = 3
	deferredElections = 10
)

var errIsolated = errors.New("this node and a majority cannot connect to each other, so it leaves the election to the others")

// isolationWatch keeps a node that is isolated (see health.Reach) out of the way of a majority that is not.
//
// It acts only on the word of another voter that is linked with a majority without this node. A fault or a load
// that all nodes share therefore costs no leader. Whatever it does ends by itself after
// a few election timeouts, because a silent node cannot tell when the fault is over.
type isolationWatch struct {
	*nodeInfo

	consensus *consensusState
	silence   interface{ makeWay(duration time.Duration) }
	gate      interface{ deferCandidacy(until time.Time) }
	health    interface{ membersHealth() []memberHealth }
	links     interface {
		anotherKnowsLeader() bool
		reach() health.Reach
	}
}

// run watches until the node stops. A read replica neither leads nor stands for election.
func (w *isolationWatch) run() {
	if w.cfg.Alone || w.cfg.NonVoter {
		return
	}
	lastLinked := time.Now()
	lastFollowed := time.Now()
	for range timing.Ticks(w.ctx, isolationInterval) {
		if !w.consensus.leads() {
			lastFollowed = time.Now()
		}
		reach := w.links.reach()
		if !reach.Isolated() {
			lastLinked = time.Now()
			w.gate.deferCandidacy(time.Time{})
			continue
		}
		if time.Since(lastLinked) < isolationPatience || !reach.OthersAreMajority() {
			continue
		}
		election := w.cfg.HeartbeatTimeout + w.consensus.electionTimeout()
		if w.links.anotherKnowsLeader() {
			w.gate.deferCandidacy(time.Now().Add(deferredElections * election))
		}
		if time.Since(lastFollowed) >= isolationPatience && !w.servesMajority() {
			w.silence.makeWay(silentElections * election)
		}
	}
}

func (w *isolationWatch) servesMajority() bool {
	var members []health.Member
	for _, m := range w.health.membersHealth() {
		members = append(members, m.Member)
	}
	return health.ServesMajority(members, w.lagLimit())
}
