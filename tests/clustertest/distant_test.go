package clustertest

import (
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/relay"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// startApart starts three nodes that reach each other only over such links.
func startApart(t *testing.T, link relay.Link, settings map[string]string) *Cluster {
	t.Helper()
	if err := relay.Available(); err != nil {
		suite.Missing(t, err)
	}
	settings["advertise-addr"] = relay.Host
	c := New(t, Options{Settings: settings})
	port := func(address string) int { return int(netip.MustParseAddrPort(address).Port()) }
	pids := make([]atomic.Int64, len(c.Nodes))
	var relayed []relay.Node
	var join []string
	for i, n := range c.Nodes {
		relayed = append(relayed, relay.Node{ClusterPort: port(n.ClusterAddr), GossipPort: port(n.GossipAddr), PID: func() int { return int(pids[i].Load()) }})
		join = append(join, relayed[i].Addr())
	}
	network, err := relay.Start(relayed)
	c.do(err)
	t.Cleanup(network.Close)
	network.Shape(t.Context(), link, 1, 2, 3)
	network.Shape(t.Context(), link, 2, 3)
	for i, n := range c.Nodes {
		n.Settings["join"] = strings.Join(join, ",")
		c.do(n.Start())
		pids[i].Store(int64(n.PID()))
	}
	c.WaitReady()
	return c
}

// A new connection over these links takes longer than the default election timeout, which also
// bounds a transfer. A busy machine may spoil an attempt, so each one may be repeated.
func TestDistantNodesFoundAClusterAndHandOver(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := startApart(t, relay.Link{Rate: relay.Mbit, RoundTrip: 200 * time.Millisecond},
		map[string]string{"raft-heartbeat-timeout": "500ms", "raft-election-timeout": "500ms", "raft-leader-lease": "400ms"})
	hashes := c.Write(0, 3)
	for _, heir := range c.Followers() {
		c.WaitFor(heir.Name+" takes over", func() bool {
			_, err := act(c, heir, "transfer", v1.ClusterChange{Node: heir.Name})
			if err != nil {
				t.Log(err)
			}
			return err == nil
		})
		hashes = append(hashes, c.Write(len(hashes), 3)...)
	}
	c.MustHold(c.Leader(), client.Consistency{}, hashes)
}
