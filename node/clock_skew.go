package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/network"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/identity"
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
	median, near := clocks[(len(clocks)-1)/2], 0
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
	// far says that this node's clock is far from the cluster's time, as watchClock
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

// judgeClock judges this node's clock, which says now.
func (n *Node) judgeClock(now time.Time) clockVerdict {
	voters, known := 0, []time.Duration(nil)
	for _, s := range n.servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if string(s.ID) == n.member {
			known = append(known, 0)
		} else if ahead, ok := n.clocks.ahead(string(s.ID), now); ok {
			known = append(known, ahead)
		}
	}
	return judgeClocks(voters, known, func() time.Duration { return time.Unix(int64(n.committedAt()), 0).Sub(now) })
}

// unixNow is the clock of commands: whole unix seconds.
func (n *Node) unixNow() uint64 { return uint64(max(n.commonTime().Unix(), 0)) }

// commonTime is the time by which the log is written and read: that of this node's
// clock, or of the cluster if that is far from it.
func (n *Node) commonTime() time.Time {
	n.checkClocksOnce()
	now := n.cfg.Now()
	if v := n.judgeClock(now); v.far() {
		return now.Add(-v.ahead)
	}
	return now
}

// checkClocksOnce makes a new leader ask for the others' clocks before it writes its first command, because a
// wrong date would stay in the log.
func (n *Node) checkClocksOnce() {
	term := n.raft.CurrentTerm()
	if n.clocks.checkedInTerm.Load() == term || n.raft.State() != raft.Leader {
		return
	}
	n.clocks.checking.Lock()
	defer n.clocks.checking.Unlock()
	agreed := func() bool { return n.judgeClock(n.cfg.Now()).majority }
	if n.clocks.checkedInTerm.Load() != term && !agreed() {
		n.askClocks(agreed)
	}
	n.clocks.checkedInTerm.Store(term)
}

// committedAt is the log's newest time as this node has applied it, unix seconds.
func (n *Node) committedAt() uint64 {
	view, err := n.fsm.View()
	if err != nil {
		return 0
	}
	defer view.Close()
	return view.Applied().CommittedAt
}

// LogTime is the time that the next entry of the log is given, as far as this node
// knows, unix seconds: proofs of work are checked against it.
func (n *Node) LogTime() uint64 { return max(n.committedAt(), n.unixNow()) }

// watchClock compares this node's clock with the other voters'. While it is far off,
// the node leaves the leadership to a voter whose clock is right.
func (n *Node) watchClock() {
	var yielded time.Time
	for range timing.NowAndTicks(n.ctx, clockInterval) {
		n.askClocks(func() bool { return false })
		v := n.judgeClock(n.cfg.Now())
		if v.far() != n.clocks.far.Load() {
			n.clockVerdictChanged(v)
		}
		if v.far() && v.majority && n.leads() && time.Since(yielded) >= yieldPause {
			n.yieldToRightClock()
			yielded = time.Now()
		}
		n.timeouts.deferElections(v.far() && v.majority && !n.leads())
	}
}

// askClocks asks the other voters for their clocks, until all have answered or enough
// is known. The answers also tell how long their syncs take, and that they can be reached.
func (n *Node) askClocks(enough func() bool) {
	ctx, cancel := context.WithTimeout(n.ctx, clockPatience)
	defer cancel()
	var asked sync.WaitGroup
	for _, s := range n.servers() {
		if s.Suffrage != raft.Voter || string(s.ID) == n.member {
			continue
		}
		asked.Go(func() {
			began := time.Now()
			hello, err := n.client.Hello(ctx, n.addressOf(s), n.greeting())
			took := time.Since(began)
			if !errors.Is(err, context.Canceled) { // else enough was known before it answered
				n.lag.noteCall(string(s.ID), err == nil && hello.Of() == string(s.ID), began)
			}
			// This process may have been stopped for a while, whatever the context says.
			if err != nil || hello.Of() != string(s.ID) || hello.Clock == 0 || took > clockPatience {
				return
			}
			n.syncs.hear(hello, began)
			n.clocks.note(hello.Of(), clockReading{clock: time.UnixMilli(hello.Clock), at: began.Add(took / 2)})
			if enough() {
				cancel()
			}
		})
	}
	asked.Wait()
}

// clockVerdictChanged tells when this node's clock begins to be far off, and when it is right
// again.
func (n *Node) clockVerdictChanged(v clockVerdict) {
	n.clocks.far.Store(v.far())
	if v.far() {
		n.log.Warn(v.trouble())
	} else {
		n.log.Info("this node's clock agrees with the other voters' again")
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

// yieldToRightClock hands the leadership to a voter whose clock is right, unless only
// one could take it whose disk is worse.
func (n *Node) yieldToRightClock() {
	successor, found := n.bestSuccessor()
	if !found || n.gossipByID()[string(successor.ID)].Disk > n.diskState() {
		return
	}
	if ahead, known := n.clockOf(string(successor.ID)); known && !isFar(ahead) {
		n.handOver(successor, "this node's clock is far from that of the majority")
	}
}

// clockOf is by how much a node's clock is ahead of the cluster's time.
func (n *Node) clockOf(id string) (ahead time.Duration, known bool) {
	now := n.cfg.Now()
	v := n.judgeClock(now)
	if id == n.member {
		return v.ahead, true
	}
	ahead, known = n.clocks.ahead(id, now)
	return ahead + v.ahead, known
}

// checkMemberClock refuses to make a member the leader if its clock is known to be far off.
func (n *Node) checkMemberClock(id string) error {
	if ahead, known := n.clockOf(id); known && isFar(ahead) {
		return fmt.Errorf("%w: the clock of %s is %v from the cluster's time: run NTP there, or choose another node", cluster.ErrMembership, identity.NameOf(id), ahead.Abs().Round(time.Second))
	}
	return nil
}

var (
	descClockAhead = prometheus.NewDesc("stemedb_clock_ahead_seconds",
		"By how much this node's clock is ahead of the cluster's time, the median of the voters' clocks; negative if it is behind.", nil, nil)
	descClockFar = prometheus.NewDesc("stemedb_clock_far",
		"1 while this node's clock is more than 10 s from the cluster's time, else 0. It then leads only if no other voter can.", nil, nil)
)

func (n *Node) collectClock(ch chan<- prometheus.Metric) {
	v := n.judgeClock(n.cfg.Now())
	ch <- prometheus.MustNewConstMetric(descClockAhead, prometheus.GaugeValue, v.ahead.Seconds())
	ch <- prometheus.MustNewConstMetric(descClockFar, prometheus.GaugeValue, indicator(v.far()))
}
