package node

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

const (
	// clockBound is how far a node's clock may be from the cluster's time. It is far
	// more than NTP leaves and than an estimate errs, half of clockPatience, and far
	// less than what the checks against the log's time allow, 300 s.
	clockBound = 10 * time.Second
	// clockPatience bounds the wait for another node's clock.
	clockPatience = time.Second
	// clockInterval is the pause between two looks at the voters' clocks.
	clockInterval = time.Second
	// yieldPause is the pause between two attempts to hand over to a right clock: writes
	// wait during each.
	yieldPause = 5 * time.Second
	// clockDeference is how many times as long as usual a node whose clock is far off
	// waits until it stands for election: long enough for a voter whose clock is right
	// to be elected, if there is one that can be.
	clockDeference = 3
)

// clockVerdict is what the voters' clocks say of this node's.
type clockVerdict struct {
	// ahead is by how much this node's clock is ahead of the cluster's time.
	ahead time.Duration
	// majority says that the clocks of more than half of the voters agree on that
	// time.
	majority bool
}

// far tells whether the clock is too far from the cluster's time.
func (v clockVerdict) far() bool { return isFar(v.ahead) }

func isFar(ahead time.Duration) bool { return ahead.Abs() > clockBound }

// judgeClocks finds the cluster's time from the known clocks of the voters, each given as its distance from this
// node's. If more than half of all voters are near the median, that is the time. Otherwise the clocks that are
// behind the log's time are ruled out, since that time came from a majority, and the earliest of the others
// counts. The earliest is the safer choice: a time that is too early is corrected together with its clock, but one
// that is too late stays in the log until real time has caught up.
func judgeClocks(voters int, clocks []time.Duration, logTime func() time.Duration) clockVerdict {
	if len(clocks) == 0 {
		return clockVerdict{}
	}
	clocks = slices.Sorted(slices.Values(clocks))
	median := clocks[(len(clocks)-1)/2]
	near := 0
	for _, c := range clocks {
		if (c - median).Abs() <= clockBound {
			near++
		}
	}
	if near > voters/2 {
		return clockVerdict{-median, true}
	}
	if clocks[len(clocks)-1]-clocks[0] > clockBound {
		committed := logTime() - clockBound
		clocks = slices.DeleteFunc(clocks, func(c time.Duration) bool { return c < committed })
	}
	if len(clocks) == 0 {
		return clockVerdict{}
	}
	return clockVerdict{ahead: -clocks[0]}
}

// peerClocks is what this node knows of the others' clocks.
type peerClocks struct {
	// far says that this node's clock is far from the cluster's time, as compareClocks
	// has found.
	far atomic.Bool
	// checkedInTerm is the newest term that this leader began with a look at the clocks.
	checkedInTerm atomic.Uint64
	checking      network.Mutex

	mu       sync.Mutex
	readings map[string]clockReading // by member
}

// clockReading is the time that another node reported, and when it did so by this process's monotonic clock.
// Nobody can set that clock. So the other node's time can be worked out later too, even while that node is away or
// after this node's wall clock has jumped.
type clockReading struct{ clock, at time.Time }

func (c *peerClocks) note(id string, r clockReading) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.readings == nil {
		c.readings = map[string]clockReading{}
	}
	c.readings[id] = r
}

// ahead is by how much another node's clock is ahead of this node's, which says now.
func (c *peerClocks) ahead(id string, now time.Time) (ahead time.Duration, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r, known := c.readings[id]
	if !known {
		return 0, false
	}
	return r.clock.Add(time.Since(r.at)).Sub(now), true
}

// clusterClock compares the voters' clocks, and gives the time by which commands are dated.
//
// The log's time never goes back. One entry dated by a clock that is ahead would freeze it until real time has
// caught up. Meanwhile recent states could not be read (clock_log_ahead.go), and proofs of work would look too old. Such an entry
// cannot be corrected later, because all nodes, including older versions, must compute the same state from the
// same log. So before its first command a leader checks its clock, and if that is far off it dates commands by
// the cluster's time. It does not refuse them, since a wrong clock alone must not cost the quorum.
type clusterClock struct {
	*nodeInfo
	fsm  *fsm.FSM
	logs raft.StableStore

	consensus *consensusState
	peers     *peerDirectory
	syncs     interface {
		hear(hello transport.HelloResponse, asked time.Time)
	}
	links interface {
		hear(hello transport.HelloResponse)
	}

	// Its own state.
	clocks peerClocks
	// logAheadSince is when this node found the log's time to be ahead of the clock, in unix seconds, or 0 while it is not.
	logAheadSince atomic.Uint64
	// savedLogAheadSince is what the stable store has of it.
	savedLogAheadSince atomic.Uint64
	toldLogAhead       atomic.Bool
}

// judgeClock judges this node's clock, which says now.
func (c *clusterClock) judgeClock(now time.Time) clockVerdict {
	voters := 0
	var known []time.Duration
	for _, s := range c.consensus.servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if string(s.ID) == c.member {
			known = append(known, 0)
		} else if ahead, ok := c.clocks.ahead(string(s.ID), now); ok {
			known = append(known, ahead)
		}
	}
	return judgeClocks(voters, known, func() time.Duration { return time.Unix(int64(c.committedAt()), 0).Sub(now) })
}

// clockUnknown tells whether there are other voters, and none of them has told its time yet.
func (c *clusterClock) clockUnknown() bool {
	unknown := false
	for _, s := range c.consensus.servers() {
		if s.Suffrage != raft.Voter || string(s.ID) == c.member {
			continue
		}
		if _, known := c.clocks.ahead(string(s.ID), c.cfg.Now()); known {
			return false
		}
		unknown = true
	}
	return unknown
}

// unixNow is the clock of commands: whole unix seconds. It is never raised to the log's time, because a restore to a
// time goes by it.
func (c *clusterClock) unixNow() uint64 { return uint64(max(c.commonTime().Unix(), 0)) }

// commonTime is the time by which the log is written and read: that of this node's
// clock, or of the cluster if that is far from it.
func (c *clusterClock) commonTime() time.Time {
	c.checkClocksOnce()
	now := c.cfg.Now()
	if v := c.judgeClock(now); v.far() {
		return now.Add(-v.ahead)
	}
	return now
}

// checkClocksOnce makes a new leader ask for the others' clocks before it writes its first command, because a
// wrong date would stay in the log.
func (c *clusterClock) checkClocksOnce() {
	term := c.consensus.CurrentTerm()
	if c.clocks.checkedInTerm.Load() == term || c.consensus.State() != raft.Leader {
		return
	}
	c.clocks.checking.Lock()
	defer c.clocks.checking.Unlock()
	agreed := func() bool { return c.judgeClock(c.cfg.Now()).majority }
	if c.clocks.checkedInTerm.Load() != term && !agreed() {
		c.askClocks(agreed)
	}
	c.clocks.checkedInTerm.Store(term)
}

// committedAt is the log's newest time as this node has applied it, unix seconds.
func (c *clusterClock) committedAt() uint64 {
	view, err := c.fsm.View()
	if err != nil {
		return 0
	}
	defer view.Close()
	return view.Applied().CommittedAt
}

// LogTime is the time that the next entry of the log is given, as far as this node
// knows, unix seconds: proofs of work are checked against it.
func (c *clusterClock) LogTime() uint64 { return max(c.committedAt(), c.unixNow()) }

// compareClocks asks all other voters for their clocks, and judges this node's by them.
func (c *clusterClock) compareClocks() clockVerdict {
	c.askClocks(func() bool { return false })
	v := c.judgeClock(c.cfg.Now())
	if v.far() != c.clocks.far.Load() {
		c.clockVerdictChanged(v)
	}
	return v
}

// askClocks asks the other voters for their clocks, until all have answered or enough
// is known. The answers also tell how long their syncs take, and whom they can call.
func (c *clusterClock) askClocks(enough func() bool) {
	ctx, cancel := context.WithTimeout(c.ctx, clockPatience)
	defer cancel()
	var asked sync.WaitGroup
	for _, s := range c.consensus.servers() {
		if s.Suffrage != raft.Voter || string(s.ID) == c.member {
			continue
		}
		asked.Go(func() {
			began := time.Now()
			hello, err := c.peers.hello(ctx, c.peers.addressOf(s))
			took := time.Since(began)
			// This process may have been stopped for a while, whatever the context says.
			if err != nil || hello.Of() != string(s.ID) || hello.Clock == 0 || took > clockPatience {
				return
			}
			c.links.hear(hello)
			c.syncs.hear(hello, began)
			c.clocks.note(hello.Of(), clockReading{clock: time.UnixMilli(hello.Clock), at: began.Add(took / 2)})
			if enough() {
				cancel()
			}
		})
	}
	asked.Wait()
}

// clockVerdictChanged tells when this node's clock begins to be far off, and when it is right
// again.
func (c *clusterClock) clockVerdictChanged(v clockVerdict) {
	c.clocks.far.Store(v.far())
	if v.far() {
		c.log.Warn(v.trouble())
	} else {
		c.log.Info("this node's clock agrees with the other voters' again")
	}
}

// trouble says what is wrong with the clock, and what to do; "" if nothing is.
func (v clockVerdict) trouble() string {
	if !v.far() {
		return ""
	}
	off := fmt.Sprintf("%v ahead of", v.ahead.Round(time.Second))
	if v.ahead < 0 {
		off = fmt.Sprintf("%v behind", -v.ahead.Round(time.Second))
	}
	if !v.majority {
		return fmt.Sprintf("this node's clock is %s another voter's, and no majority tells which one is right: run NTP on every machine", off)
	}
	return fmt.Sprintf("this node's clock is %s that of the majority: run NTP on its machine; meanwhile it leads only if no other voter can, and writes the majority's time to the log", off)
}

// clockOf is by how much a node's clock is ahead of the cluster's time.
func (c *clusterClock) clockOf(id string) (ahead time.Duration, known bool) {
	now := c.cfg.Now()
	v := c.judgeClock(now)
	if id == c.member {
		return v.ahead, true
	}
	ahead, known = c.clocks.ahead(id, now)
	return ahead + v.ahead, known
}

// checkMemberClock refuses to make a member the leader if its clock is known to be far off.
func (c *clusterClock) checkMemberClock(id string) error {
	if ahead, known := c.clockOf(id); known && isFar(ahead) {
		return fmt.Errorf("%w: the clock of %s is %v from the cluster's time: run NTP there, or choose another node", cluster.ErrMembership, identity.NameOf(id), ahead.Abs().Round(time.Second))
	}
	return nil
}
