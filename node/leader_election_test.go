package node

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

// patient lets raft on this node wait a minute for the leader.
func patient(t *testing.T, n *Node) {
	t.Helper()
	config := n.raft.ReloadableConfig()
	config.HeartbeatTimeout, config.ElectionTimeout = time.Minute, time.Minute
	if err := n.raft.ReloadConfig(config); err != nil {
		t.Fatal(err)
	}
}

func TestALeaderThatEndedIsSucceededBeforeRaftMissesIt(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader := c.leader()
		hashes := write(t, leader, 0, 20)
		for _, n := range c.up() {
			patient(t, n)
		}
		c.halt(c.number(leader))
		// Of a minute's patience waitFor has half.
		waitFor(t, func() bool {
			successor := c.leaderOrNil()
			return successor != nil && successor.consensus.appliedTerm.Load() == successor.raft.CurrentTerm()
		})
		hashes = append(hashes, write(t, c.leader(), 100, 5)...)
		for _, n := range c.up() {
			mustHold(t, n, cluster.Consistency{}, hashes)
		}
	})
}

// setLinksOf sets the links between a node and all others.
func (c *testCluster) setLinksOf(i int, outgoing, incoming sim.Link) {
	here := c.configs[i].Network.(*sim.Host)
	for j, other := range c.configs {
		if j != i {
			c.network.SetLink(here, other.Network.(*sim.Host), outgoing)
			c.network.SetLink(other.Network.(*sim.Host), here, incoming)
		}
	}
}

// mustReplaceAtOnce makes the leader look killed, calls meanwhile, and demands that the first election finds a
// successor before raft would have missed it. The clock is simulated.
func (c *testCluster) mustReplaceAtOnce(leader *Node, meanwhile func()) {
	c.t.Helper()
	term, limit := leader.raft.CurrentTerm(), leader.cfg.HeartbeatTimeout
	killed := sim.Link{New: sim.Refuse, Open: sim.Reset, LosePackets: true}
	c.setLinksOf(c.number(leader), killed, killed)
	began := time.Now()
	meanwhile()

	c.halt(c.number(leader))
	successor := c.leader()
	if took, now := time.Since(began), successor.raft.CurrentTerm(); took >= limit || now != term+1 {
		c.t.Errorf("the leader of term %d was replaced after %v, in term %d", term, took, now)
	}
}

func TestAVoterThatHasRestartedCostsNoElection(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		handTo := func(i int) {
			if c.leader() != c.nodes[i] {
				change(t, c.leader(), transport.ActionTransfer, c.nodes[i].id)
			}
			c.waitReady()
		}

		// The first node has led, and so has connections to the second. It has the smallest id, and will stand.
		handTo(0)
		handTo(2)
		c.halt(1)
		c.start(1)
		c.waitReady()
		c.waitEqual()
		time.Sleep(c.configs[1].HeartbeatTimeout) // a follower begins to watch its leader within this time

		c.mustReplaceAtOnce(c.nodes[2], func() {})
	})
}

func TestAFollowerThatStoresTheLastEntryLateDelaysNoElection(t *testing.T) {
	// The delays of the two followers, in hundredths of the silence that they wait for.
	for _, delays := range [][2]int{{1, 0}, {0, 1}, {1, 1}, {20, 90}, {90, 20}} {
		sim.Run(t, func(t *testing.T) {
			var stalls [3]atomic.Bool
			var stalled atomic.Int64
			killed := make(chan struct{})
			var delayOf [3]time.Duration
			c := startCluster(t, 3, func(i int, cfg *Config) {
				cfg.beforeAppend = func() error {
					if stalls[i].Swap(false) {
						stalled.Add(1)
						<-killed
						time.Sleep(delayOf[i])
					}
					return nil
				}
			})
			leader := c.leader()
			c.waitEqual()
			for k, delay := range delays {
				i := (c.number(leader) + 1 + k) % 3
				delayOf[i] = time.Duration(delay) * leader.election.silenceLimit() / 100
				stalls[i].Store(true)
			}

			var writing sync.WaitGroup
			defer writing.Wait()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			writing.Go(func() { _, _ = leader.Write(ctx, cluster.Caller{}, claimtest.Claim(1)) }) // it gets no answer
			waitFor(t, func() bool { return stalled.Load() == 2 })

			c.mustReplaceAtOnce(leader, func() { close(killed) })
		})
	}
}

// The followers lose their connections to the leader and can open no new ones, but its own go on.
func TestALeaderThatWasHeardAfterItsConnectionsEndedMayPause(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader := c.leader()
		c.waitEqual()
		term, silence := leader.raft.CurrentTerm(), leader.election.silenceLimit()

		c.setLinksOf(c.number(leader), sim.Link{}, sim.Link{New: sim.Refuse, Open: sim.Reset})
		time.Sleep(silence * 3 / 2)
		c.setLinksOf(c.number(leader), sim.Link{New: sim.Hang, Open: sim.Stall}, sim.Link{New: sim.Refuse})
		time.Sleep(silence * 3 / 2)
		c.setLinksOf(c.number(leader), sim.Link{}, sim.Link{})

		write(t, leader, 0, 1)
		c.waitEqual()
		if now := leader.raft.CurrentTerm(); now != term {
			t.Errorf("term %d became %d", term, now)
		}
	})
}

func TestALeaderThatLivesIsNotSucceeded(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, follower := c.leader(), c.follower()
		server := raft.Server{ID: raft.ServerID(leader.member), Address: raft.ServerAddress(leader.address)}
		term := leader.raft.CurrentTerm()
		follower.election.campaignIfLeaderDied(t.Context(), server, errors.New("the connection was cut"))
		write(t, follower, 0, 1)
		c.waitEqual()
		if now := follower.raft.CurrentTerm(); now != term || !leader.consensus.leads() {
			t.Errorf("term %d became %d, the leader leads: %v", term, now, leader.consensus.leads())
		}
		var others []candidate
		var lives bool
		waitFor(t, func() bool { // on a slow machine a heartbeat may come late
			others, lives = follower.election.pollVoters(t.Context(), server)
			return lives && len(others) == 1 && !others[0].silent && others[0].last == follower.raft.LastIndex()
		})
		for _, n := range c.up() {
			patient(t, n) // or the poll meets their election
		}
		c.halt(c.number(leader))
		waitFor(t, func() bool {
			others, lives = follower.election.pollVoters(t.Context(), server)
			return !lives && len(others) == 1 && others[0].silent
		})
	})
}

func TestWhoStandsForElection(t *testing.T) {
	three := []raft.Server{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "r", Suffrage: raft.Nonvoter}}
	five := append([]raft.Server{{ID: "d"}, {ID: "e"}}, three...)
	silent := func(id string, last uint64) candidate { return candidate{id: id, last: last, silent: true} }
	wrong := func(id string, last uint64) candidate {
		return candidate{id: id, last: last, silent: true, wrong: true}
	}
	for name, c := range map[string]struct {
		own    candidate
		lives  bool
		others []candidate
		config []raft.Server
		want   electionVerdict
	}{
		"the smaller id":                {silent("b", 7), false, []candidate{silent("c", 7)}, three, yes},
		"the greater id":                {silent("c", 7), false, []candidate{silent("b", 7)}, three, later},
		"the longer log":                {silent("c", 8), false, []candidate{silent("b", 7)}, three, yes},
		"the shorter log":               {silent("b", 6), false, []candidate{silent("c", 7)}, three, later},
		"the other's clock is wrong":    {silent("c", 7), false, []candidate{wrong("b", 7)}, three, yes},
		"its own clock is wrong":        {wrong("b", 7), false, []candidate{silent("c", 7)}, three, later},
		"it alone can, clock or not":    {wrong("b", 8), false, []candidate{silent("c", 7)}, three, yes},
		"another hears the leader":      {silent("b", 7), false, []candidate{{id: "c", last: 7}}, three, leaderHeard},
		"the leader's process answers":  {silent("b", 7), true, []candidate{silent("c", 7)}, three, no},
		"nobody answers":                {silent("b", 7), false, nil, three, no},
		"no majority of five":           {silent("b", 7), false, []candidate{silent("c", 7)}, five, no},
		"a majority of five":            {silent("b", 7), false, []candidate{silent("c", 7), silent("d", 7)}, five, yes},
		"a read replica":                {silent("r", 9), false, []candidate{silent("b", 7), silent("c", 7)}, three, no},
		"a node that is not in it":      {silent("x", 9), false, []candidate{silent("b", 7), silent("c", 7)}, three, no},
		"two voters, the other is gone": {silent("b", 7), false, nil, three[:2], no},
	} {
		if got := shouldStand(c.own, c.others, c.lives, c.config); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
