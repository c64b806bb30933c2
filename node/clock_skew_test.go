package node

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

func TestTheClustersTime(t *testing.T) {
	const year = 365 * 24 * time.Hour
	at := func(clocks ...time.Duration) []time.Duration { return clocks }
	for name, c := range map[string]struct {
		voters int
		clocks []time.Duration // this node's first, if it is a voter: 0
		log    time.Duration
		want   clockVerdict
	}{
		"a node alone":                          {1, at(0), -year, clockVerdict{0, true}},
		"all agree":                             {3, at(0, 30*time.Millisecond, -time.Second), 0, clockVerdict{0, true}},
		"ahead of two others":                   {3, at(0, -time.Hour, -time.Hour), 0, clockVerdict{time.Hour, true}},
		"behind two others":                     {3, at(0, time.Hour, time.Hour+time.Second), 0, clockVerdict{-time.Hour, true}},
		"another one is ahead":                  {3, at(0, time.Hour, 0), 0, clockVerdict{0, true}},
		"one is away":                           {3, at(0, time.Second), 0, clockVerdict{0, true}},
		"two of five are ahead":                 {5, at(0, time.Hour, time.Hour, 0, 0), 0, clockVerdict{0, true}},
		"a read replica":                        {3, at(time.Hour, time.Hour, time.Hour), 0, clockVerdict{-time.Hour, true}},
		"a read replica that knows none":        {3, nil, 0, clockVerdict{}},
		"alone of three":                        {3, at(0), -year, clockVerdict{}},
		"none agree":                            {3, at(0, -time.Hour, time.Hour), -2 * time.Hour, clockVerdict{time.Hour, false}},
		"two differ, the other is earlier":      {3, at(0, -time.Hour), -2 * time.Hour, clockVerdict{time.Hour, false}},
		"two differ, the log is past the other": {3, at(0, -time.Hour), -time.Minute, clockVerdict{}},
		"two differ, the log is past this one":  {2, at(0, 20*year), 19 * year, clockVerdict{-20 * year, false}},
		"the log is past both":                  {2, at(0, time.Hour), 2 * time.Hour, clockVerdict{}},
		"just written by one that is 9 s ahead": {3, at(0, time.Hour), 9 * time.Second, clockVerdict{}},
	} {
		if got := judgeClocks(c.voters, c.clocks, func() time.Duration { return c.log }); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// skews are how far the clocks of a cluster's nodes are ahead of the true time.
type skews []atomic.Int64

func startSkewed(t *testing.T, ahead ...time.Duration) (*testCluster, skews) {
	t.Helper()
	s := make(skews, len(ahead))
	c := startCluster(t, len(ahead), func(i int, cfg *Config) {
		s[i].Store(int64(ahead[i]))
		cfg.Now = func() time.Time { return time.Now().Add(time.Duration(s[i].Load())) }
		cfg.MinFreeDisk = 0
	})
	return c, s
}

// mustKeepTime writes through every node and fails if the log's time is not the true
// one.
func (c *testCluster) mustKeepTime(from int) {
	c.t.Helper()
	for i, n := range c.up() {
		write(c.t, n, from+10*i, 2)
		if off := time.Until(time.Unix(int64(n.clock.committedAt()), 0)); off.Abs() > clockBound {
			c.t.Errorf("written through %s, the log's time is %v from the true one", n.id, off)
		}
	}
}

func TestTheFirstLeadersClockIsWrong(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"ahead": time.Hour, "behind": -time.Hour} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c, _ := startSkewed(t, ahead, 0, 0) // the first node forms the cluster
				c.mustKeepTime(0)
				waitFor(t, func() bool { return c.leader() != c.nodes[0] })
				c.mustKeepTime(100)
			})
		})
	}
}

func TestALeaderWhoseClockTurnsWrongHandsOver(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, skews := startSkewed(t, 0, 0, 0)
		wrong := c.leader()
		clockFar := func(far bool) {
			t.Helper()
			waitFor(t, func() bool { return wrong.clock.clocks.far.Load() == far })
			told := false
			for _, check := range wrong.Ready(t.Context()).Checks {
				told = told || check.Name == "clock" && check.OK && strings.Contains(check.Detail, "1h0m0s ahead")
			}
			if told != far {
				t.Errorf("the clock is far off: %v, and readiness tells it: %v", far, told)
			}
		}
		waitFor(t, func() bool { // the others' clocks are known
			_, a := wrong.clock.clocks.ahead(c.nodes[(c.number(wrong)+1)%3].member, time.Now())
			_, b := wrong.clock.clocks.ahead(c.nodes[(c.number(wrong)+2)%3].member, time.Now())
			return a && b
		})

		skews[c.number(wrong)].Store(int64(time.Hour))
		c.mustKeepTime(0)
		waitFor(t, func() bool { return c.leader() != wrong })
		clockFar(true)
		c.mustKeepTime(100)
		waitFor(t, func() bool { // the others have looked since
			for _, n := range c.nodes {
				if n.clock.checkMemberClock(wrong.member) == nil {
					return false
				}
			}
			return true
		})
		waitFor(t, func() bool { // until the new leader has probed the node, it refuses for that reason
			_, err := c.leader().ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionTransfer, NodeID: wrong.id})
			if !errors.Is(err, cluster.ErrMembership) {
				t.Fatalf("a transfer to a node whose clock is wrong: %v, want ErrMembership", err)
			}
			return strings.Contains(err.Error(), "clock")
		})

		// It leaves elections to the others.
		patience := func(want time.Duration) {
			t.Helper()
			waitFor(t, func() bool { return wrong.raft.ReloadableConfig().HeartbeatTimeout == want })
		}
		patience(clockDeference * wrong.cfg.HeartbeatTimeout)
		// A voter whose log is shorter cannot be elected, and the leader also writes by itself.
		leader := c.leader()
		last := leader.raft.LastIndex()
		c.waitEqual()
		c.halt(c.number(leader))
		write(t, wrong, 200, 2)
		if c.leader() == wrong && leader.raft.LastIndex() == last {
			t.Error("the node whose clock is wrong leads, and another could")
		}
		c.mustKeepTime(300)

		skews[c.number(wrong)].Store(0)
		clockFar(false)
		patience(wrong.cfg.HeartbeatTimeout)
	})
}
