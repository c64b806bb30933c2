package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

// empty removes the data directory of a node that is down.
func (c *testCluster) empty(i int) {
	c.t.Helper()
	if err := os.RemoveAll(c.configs[i].DataDir); err != nil {
		c.t.Fatal(err)
	}
}

// copyData returns a function that puts the data directory of a node, which must be
// down then too, back to what it is now.
func (c *testCluster) copyData(i int) (restore func()) {
	c.t.Helper()
	kept := c.t.TempDir()
	if err := os.CopyFS(kept, os.DirFS(c.configs[i].DataDir)); err != nil {
		c.t.Fatal(err)
	}
	return func() {
		c.t.Helper()
		c.empty(i)
		if err := os.CopyFS(c.configs[i].DataDir, os.DirFS(kept)); err != nil {
			c.t.Fatal(err)
		}
	}
}

// standsInVain waits until a node stands for election, and checks that another one does
// not vote for it.
func (c *testCluster) standsInVain(i, voter int) {
	c.t.Helper()
	n, other := c.nodes[i], c.nodes[voter]
	waitFor(c.t, func() bool { return n.raft.State() == raft.Candidate && other.gate.hasAskedPeers() })
	own := n.consensus.lastLogPosition()
	request := &raft.RequestVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.member), Addr: []byte(n.address)},
		Term:      n.raft.CurrentTerm() + 100, LastLogIndex: own.Index, LastLogTerm: own.Term, LeadershipTransfer: true,
	}
	vote := new(raft.RequestVoteResponse)
	if err := n.raftNet.RequestVote(raft.ServerID(other.member), raft.ServerAddress(other.address), request, vote); err == nil || vote.Granted {
		c.t.Errorf("%s, which has less than it promised, answers a candidate %+v, %v", other.id, vote, err)
	}
	if n.consensus.leads() || other.consensus.leads() {
		c.t.Errorf("a leader was elected without the node that has the last claims")
	}
}

func mustAllHold(c *testCluster, hashes []assertion.Hash) {
	c.t.Helper()
	for _, n := range c.up() {
		mustHold(c.t, n, cluster.Consistency{}, hashes)
	}
	c.waitEqual()
}

func TestANodeThatLostItsDiskComesBackByItself(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		hashes := write(t, c.leader(), 0, 10)
		lost := c.number(c.follower())
		was := c.nodes[lost].member
		c.halt(lost)
		c.empty(lost)
		hashes = append(hashes, write(t, c.leader(), 10, 10)...)
		c.start(lost)
		c.waitReady()
		if is := c.nodes[lost].member; is == was || identity.NameOf(is) != identity.NameOf(was) {
			t.Errorf("the node with the new disk is the member %s, it was %s", is, was)
		}
		// The autopilot may still see the member that it was as dead.
		if _, err := c.leader().membership.removeMember(t.Context(), raft.ServerID(was), MemberRequest{NodeID: identity.NameOf(was)}); err != nil {
			t.Fatal(err)
		}
		mustAllHold(c, hashes)
		if members := c.leader().consensus.names(); len(members) != 3 {
			t.Errorf("the members are %v", members)
		}
	})
}

// One node is away, another loses its disk, the third, which alone has what was
// acknowledged meanwhile, goes away as well: the two that are there must not go on.
func TestANodeThatLostItsDiskDoesNotElect(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		keeper := c.number(c.leader())
		away, lost := (keeper+1)%3, (keeper+2)%3
		c.halt(away)
		hashes := write(t, c.nodes[keeper], 0, 10)
		c.halt(lost)
		c.empty(lost)
		c.halt(keeper)
		c.start(away)
		c.start(lost)
		c.standsInVain(away, lost)
		c.start(keeper)
		c.waitReady()
		mustAllHold(c, hashes)
	})
}

func TestAnOlderCopyOfADiskDoesNotElect(t *testing.T) {
	t.Run("that starts first", func(t *testing.T) { // and has spoken with nobody when it is asked for its vote
		sim.Run(t, func(t *testing.T) {
			olderCopyDoesNotElect(t, func(c *testCluster, older, away int) {
				c.start(older)
				waitFor(t, c.nodes[older].gate.hasAskedPeers)
				c.start(away)
			})
		})
	})
	t.Run("that starts last", func(t *testing.T) {
		sim.Run(t, func(t *testing.T) {
			olderCopyDoesNotElect(t, func(c *testCluster, older, away int) {
				c.start(away)
				c.start(older)
			})
		})
	})
}

func olderCopyDoesNotElect(t *testing.T, start func(c *testCluster, older, away int)) {
	t.Helper()
	c := startCluster(t, 3, nil)
	keeper := c.number(c.leader())
	away, older := (keeper+1)%3, (keeper+2)%3
	write(t, c.nodes[keeper], 0, 5)
	c.waitEqual()
	c.halt(older)
	restore := c.copyData(older)
	c.start(older)
	c.waitReady()
	waitFor(t, func() bool { // the others have heard of the process that is to be forgotten
		m := c.nodes[away].progress.remembered(c.nodes[older].member)
		return m != nil && m.Process == c.nodes[older].process
	})
	c.halt(away)
	hashes := write(t, c.leader(), 5, 10)
	c.halt(older)
	restore()
	c.halt(keeper)
	start(c, older, away)
	c.standsInVain(away, older)
	waitFor(t, func() bool { return c.nodes[older].gate.logDeficit() != nil })
	c.answersNothing(older, "an older copy")
	c.start(keeper)
	c.waitReady()
	mustAllHold(c, hashes)
	waitFor(t, func() bool { return c.nodes[older].gate.logDeficit() == nil })
}

// The limit of what others remember (docs/design/guarantees.md): the only one who heard of what an
// older copy lacks is away too. The rest goes on without it, and it keeps what it has.
func TestAnOlderCopyThatNobodyRemembersIsNotRecognised(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		keeper := c.number(c.leader())
		away, older := (keeper+1)%3, (keeper+2)%3
		write(t, c.nodes[keeper], 0, 5)
		c.waitEqual()
		c.halt(older)
		restore := c.copyData(older)
		c.halt(away)
		c.start(older)
		acknowledged := write(t, c.nodes[keeper], 5, 10)
		c.halt(keeper)
		c.halt(older)
		restore()
		c.start(away)
		c.start(older)
		hashes := write(t, c.nodes[away], 100, 5)
		view, err := c.nodes[away].Read(t.Context(), cluster.Consistency{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := view.Get(acknowledged[9]); !errors.Is(err, cluster.ErrNotFound) {
			t.Errorf("a claim that none of the two has: %v", err)
		}
		view.Close()
		c.start(keeper)
		c.mustBeRebuilt(keeper, acknowledged[9])
		c.waitReady()
		mustAllHold(c, hashes)
	})
}

func TestALogThatIsLostAloneIsNoMember(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		hashes := write(t, c.leader(), 0, 10)
		lost := c.number(c.follower())
		was := c.nodes[lost].member
		c.halt(lost)
		if err := os.Remove(filepath.Join(c.configs[lost].DataDir, "raft.db")); err != nil {
			t.Fatal(err)
		}
		c.start(lost)
		c.waitReady()
		if c.nodes[lost].member == was {
			t.Errorf("without its log the node is still the member %s", was)
		}
		mustAllHold(c, hashes)
	})
}

func TestAllNodesComeBackAtOtherAddresses(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		hashes := write(t, c.leader(), 0, 10)
		for i := range c.nodes {
			c.halt(i)
		}
		var join []string
		for i := range c.configs {
			c.putOnNewHost(&c.configs[i], fmt.Sprintf("moved%d", i))
			join = append(join, c.configs[i].ClusterAddr)
		}
		for i := range c.configs {
			c.configs[i].Join = join
			c.start(i)
		}
		c.waitReady()
		mustAllHold(c, hashes)
		write(t, c.follower(), 10, 5)
	})
}

func TestOfTwoProcessesOfOneMemberTheLaterStops(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		i := c.number(c.follower())
		cfg := c.configs[i]
		cfg.DataDir = t.TempDir()
		c.halt(i)
		if err := os.CopyFS(cfg.DataDir, os.DirFS(c.configs[i].DataDir)); err != nil {
			t.Fatal(err)
		}
		c.start(i)
		c.waitReady()
		original := c.nodes[i]
		c.putOnNewHost(&cfg, "twin")
		twin, err := Start(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer twin.Stop(t.Context())
		<-twin.Failure()
		if err := twin.Err(); !errors.Is(err, ErrTwin) {
			t.Errorf("the copy ends with %v", err)
		}
		if err := original.Err(); err != nil {
			t.Errorf("the original ends with %v", err)
		}
		c.waitReady()
		write(t, original, 0, 5)
	})
}

// The autopilot decides by a picture that is some seconds old.
func TestAMemberThatWasRemovedIsNotPromoted(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, gone := c.leader(), c.follower()
		server, err := leader.consensus.memberNamed(gone.id)
		if err != nil {
			t.Fatal(err)
		}
		change(t, leader, transport.ActionRemove, gone.id)
		if err := (guardedRaft{leader.raft, &leader.membership}).AddVoter(server.ID, server.Address, 0, 0).Error(); err == nil {
			t.Error("a member that was removed became a voter")
		}
		if err := (guardedRaft{leader.raft, &leader.membership}).DemoteVoter(server.ID, 0, 0).Error(); err == nil {
			t.Error("a member that was removed became a non-voter")
		}
		if _, err := leader.consensus.memberNamed(gone.id); !errors.Is(err, cluster.ErrNoMember) {
			t.Errorf("after its removal the member is there: %v", err)
		}
	})
}

// The leader writes the newcomer into its log, sends it that, and dies before a
// majority has it: the next leader knows nothing of it.
func TestANewcomerWhoseLeaderDiesWhileItJoinsAsksAgain(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const steadfast = 6 * time.Second // for which a leader goes on without its followers
		tweak := func(_ int, cfg *Config) {
			cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLease = steadfast, steadfast, steadfast
		}
		c := startCluster(t, 3, tweak)
		write(t, c.leader(), 0, 5)
		c.waitEqual()
		leader := c.number(c.leader())
		followers := []int{(leader + 1) % 3, (leader + 2) % 3}
		for _, i := range followers {
			c.halt(i)
		}
		n := c.add(func(cfg *Config) { tweak(0, cfg) })
		waitFor(t, func() bool { _, member := c.nodes[leader].consensus.server(n.member); return member })
		c.halt(leader)
		for _, i := range followers {
			c.start(i)
		}
		waitFor(t, func() bool { return c.suffrageOf(n.id) == "voter" })
		c.start(leader)
		c.waitReady()
		write(t, n, 5, 5)
		c.waitEqual()
	})
}

func TestANodeThatIsBehindDoesNotCallTheFormatTooLow(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		write(t, c.leader(), 0, 1)
		for i := range c.nodes {
			c.halt(i)
		}
		c.empty(0)
		c.configs[0].ReadTimeout = 50 * time.Millisecond
		c.start(0)
		revocation := &assertion.Revocation{AgentID: claimtest.Agent(0), Timestamp: 1, After: &assertion.LogPoint{}}
		if _, err := c.nodes[0].Write(t.Context(), cluster.Caller{}, revocation); !errors.Is(err, cluster.ErrNoLeader) {
			t.Fatalf("got %v, want an error after which a client tries another node", err)
		}
	})
}
