package node

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// reportGap is how long members may take to hear of each other once their link is back. The clock is simulated.
const reportGap = 1250 * time.Millisecond

// setLinksWithoutUDP sets the links between two nodes in both directions, and lets them lose all packets.
func (c *testCluster) setLinksWithoutUDP(i, j int, link sim.Link) {
	here, there := c.configs[i].Network.(*sim.Host), c.configs[j].Network.(*sim.Host)
	link.LosePackets = true
	c.network.SetLink(here, there, link)
	c.network.SetLink(there, here, link)
}

// startClusterWithoutUDP returns three nodes, and the numbers of the leader and the followers.
func startClusterWithoutUDP(t *testing.T) (c *testCluster, leader, first, second int) {
	t.Helper()
	c = startCluster(t, 3, nil)
	for i := range 3 {
		c.setLinksWithoutUDP(i, (i+1)%3, sim.Link{})
	}

	leader = c.number(c.leader())
	return c, leader, (leader + 1) % 3, (leader + 2) % 3
}

// callsGone tells whether a node's gossip takes another one for dead, or for having left.
func callsGone(n, other *Node) bool { return n.peers.gossipByID()[other.member].State != gossip.Alive }

func TestAnOlderCopyIsRecognisedASecondAfterALinkIsBack(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, keeper, witness, older := startClusterWithoutUDP(t)
		c.waitEqual()

		// The witness takes part only in gossip. So it lacks the next claims, and no greeting revives a member for it.
		c.nodes[witness].transport.SetDeaf(true)
		c.setLinksWithoutUDP(witness, older, sim.Link{New: sim.Hang, Open: sim.Stall})
		waitFor(t, func() bool {
			return callsGone(c.nodes[witness], c.nodes[older]) && callsGone(c.nodes[older], c.nodes[witness])
		})

		c.setLinksWithoutUDP(witness, older, sim.Link{})
		synctest.Wait() // nothing writes to the disk while it is copied
		restore := c.copyData(older)
		hashes := write(t, c.nodes[keeper], 0, 10)
		time.Sleep(reportGap)

		c.halt(older)
		c.halt(keeper)
		restore()
		c.nodes[witness].transport.SetDeaf(false)
		c.start(older)
		waitFor(t, c.nodes[older].gate.hasAskedPeers)
		if c.nodes[older].gate.logDeficit() == nil {
			t.Fatalf("the older copy is not recognised: the witness remembers %+v", c.nodes[witness].progress.remembered(c.nodes[older].member))
		}

		c.standsInVain(witness, older)
		c.start(keeper)
		c.waitReady()
		mustAllHold(c, hashes)
	})
}

func TestARestartedNodeReportsASecondAfterALinkIsBack(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, leader, witness, restarted := startClusterWithoutUDP(t)

		// The node starts while the witness is gone, so no list of members gives it the witness's gossip address.
		stopped := c.nodes[witness]
		c.halt(witness)
		waitFor(t, func() bool { return callsGone(c.nodes[leader], stopped) })
		c.halt(restarted)
		c.setLinksWithoutUDP(witness, restarted, sim.Link{New: sim.Refuse})
		c.start(restarted)
		c.waitReady()
		c.start(witness)
		waitFor(t, c.nodes[witness].gate.hasAskedPeers)

		c.setLinksWithoutUDP(witness, restarted, sim.Link{})
		time.Sleep(reportGap)

		n := c.nodes[restarted]
		if known := c.nodes[witness].progress.remembered(n.member); known == nil || known.Process != n.process {
			t.Errorf("the witness remembers %+v, and not the process %d", known, n.process)
		}
	})
}
