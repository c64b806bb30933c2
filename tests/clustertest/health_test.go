package clustertest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/relay"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// relayed is a cluster whose nodes reach each other through a relay, so that a test
// can hold what they say of their health against the state of the network.
type relayed struct {
	*Cluster
	network *relay.Network
	stored  assertion.Hash
}

func startRelayed(t *testing.T, settings map[string]string) *relayed {
	t.Helper()
	if err := relay.Available(); err != nil {
		suite.Missing(t, err)
	}
	// These are the longest timeouts with which a node is behind after eight seconds.
	all := map[string]string{"raft-heartbeat-timeout": "1400ms", "raft-election-timeout": "1400ms", "raft-leader-lease": "1400ms"}
	maps.Copy(all, settings)
	c := &relayed{Cluster: New(t, Options{Settings: all})}
	port := func(address string) int { return int(netip.MustParseAddrPort(address).Port()) }
	var nodes []relay.Node
	var join []string
	for i, n := range c.Nodes {
		nodes = append(nodes, relay.Node{ClusterPort: port(n.ClusterAddr), GossipPort: port(n.GossipAddr), PID: n.PID})
		join = append(join, nodes[i].Addr())
	}
	for _, n := range c.Nodes {
		n.Settings["advertise-addr"], n.Settings["join"] = relay.Host, strings.Join(join, ",")
	}
	c.do(c.Cluster.Cluster.Start())
	var err error
	c.network, err = relay.Start(nodes)
	c.do(err)
	t.Cleanup(c.network.Close)
	c.WaitReady()
	c.WaitNodeKeys()
	c.stored = c.Write(0, 1)[0]
	c.WaitEqual()
	c.mayLose(1)
	return c
}

// hold keeps the chosen messages back until heal is called.
func (c *relayed) hold(chosen func(relay.Message) bool) (heal func()) {
	fault, heal := context.WithCancel(c.t.Context())
	c.network.Impose(fault, func(m relay.Message) relay.Fate {
		if !chosen(m) {
			return relay.Fate{}
		}
		return relay.Fate{Until: fault.Done()}
	})
	return heal
}

// at reports whether a number of the relay is that of a node.
func (c *relayed) at(number int, n *Node) bool { return number > 0 && c.Nodes[number-1] == n }

// mayLose waits for the leader's verdict.
func (c *relayed) mayLose(voters int) {
	c.t.Helper()
	db := c.Client()
	c.WaitFor(fmt.Sprintf("%d voters may be lost", voters), func() bool {
		verdict, err := db.Autopilot(c.t.Context())
		return err == nil && verdict.FailureTolerance == voters && verdict.Healthy == (voters > 0)
	})
}

// says waits until stemectl prints a text when it asks only one node.
func (c *relayed) says(n *Node, text string, args ...string) (output string, exit int) {
	c.t.Helper()
	c.WaitFor(fmt.Sprintf("stemectl %v at %s says %q", args, n.Name, text), func() bool {
		output, exit = stemectlAt(c.Cluster, []*Node{n}, args...)
		return strings.Contains(output, text)
	})
	return output, exit
}

// refuses waits until a node is not ready, and checks what it then answers.
func (c *relayed) refuses(n *Node, code string) {
	c.t.Helper()
	ctx := c.t.Context()
	c.WaitFor(n.Name+" is not ready", func() bool { return !n.Ready(ctx) })
	db := c.newClient([]*Node{n}, client.WithAttempts(1))
	c.WaitFor(n.Name+" refuses a default read with "+code, func() bool {
		_, err := db.Get(ctx, c.stored, client.Consistency{})
		return errors.Is(err, client.Code(code)) && strings.Contains(err.Error(), "this node is behind")
	})
	for _, level := range []client.Consistency{{Level: "local"}, {Level: "bounded", MaxStale: time.Hour}} {
		if _, err := db.Get(ctx, c.stored, level); err != nil {
			c.t.Errorf("%s, %+v: %v", n.Name, level, err)
		}
	}
	if !answers(ctx, n.URL+"/livez") {
		c.t.Errorf("%s does not answer /livez", n.Name)
	}
}

func TestAFollowerThatGetsHeartbeatsButNoEntriesIsNotHealthy(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := startRelayed(t, nil)
	leader, followers := c.Leader(), c.Followers()
	slow, other := followers[0], followers[1]
	heal := c.hold(func(m relay.Message) bool { return c.at(m.To, slow) && m.Kind == relay.Append })
	missed := c.Write(1, 1, leader)

	c.refuses(slow, v1.CodeTooStale)
	c.mayLose(0)
	c.says(other, slow.Name+" has not caught up", "cluster", "members")
	c.says(other, "0 more may be lost", "cluster", "doctor")
	if output, exit := c.says(other, slow.Name+" has not caught up", "cluster", "wait", "--timeout", "2s"); exit == 0 {
		t.Errorf("cluster wait succeeds: %s", output)
	}
	if _, err := c.Client(leader).ChangeCluster(t.Context(), "transfer", v1.ClusterChange{Node: slow.Name}); !errors.Is(err, client.Code(v1.CodeMembershipConflict)) {
		t.Errorf("handing over to the node that is behind: %v", err)
	}

	heal()
	c.WaitReady()
	c.MustHold(slow, client.Consistency{}, missed)
	c.mayLose(1)
}

func TestALeaderThatCannotCommitIsNotHealthy(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := startRelayed(t, nil)
	leader := c.Leader()
	heal := c.hold(func(m relay.Message) bool { return m.Kind == relay.Append })
	db := c.Client(leader)
	var writing sync.WaitGroup
	writing.Go(func() { _, _ = db.Assert(t.Context(), claimtest.Claim(1)) })
	c.mayLose(0)
	c.says(leader, "cannot commit writes", "cluster", "members")
	heal()
	writing.Wait()
	c.mayLose(1)
}

func TestWithoutALeaderNoNodeIsReadyAndLocalReadsGoOn(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := startRelayed(t, map[string]string{"auth-enabled": "true", "root-api-key": rootSecret})
	heal := c.hold(func(relay.Message) bool { return true })
	for _, n := range c.Nodes {
		c.refuses(n, v1.CodeNoLeader)
		c.says(n, "the quorum is lost", "cluster", "doctor")
		ownLag := regexp.MustCompile(`stemedb_sync_lag_seconds\{peer="` + n.Name + `"\} ([89]|\d\d+)\b`)
		c.WaitFor(n.Name+" exports its own lag", func() bool {
			output, _ := stemectlAt(c.Cluster, []*Node{n}, "cluster", "metrics")
			return ownLag.MatchString(output)
		})
	}
	heal()
	c.WaitReady()
	c.mayLose(1)
}

func TestTheQuorumDoesNotDependOnGossip(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := startRelayed(t, nil)
	c.network.Impose(t.Context(), func(m relay.Message) relay.Fate { return relay.Fate{Lost: m.Kind == relay.Gossip} })
	for _, n := range c.Nodes {
		c.WaitFor(n.Name+" has lost the others by gossip, but not by Raft", func() bool {
			values := ScrapeMetrics(t, n).Values
			return values[`stemedb_cluster_nodes{state="dead"}`] == 2 && values["stemedb_cluster_voters_alive"] == 3
		})
		output, _ := c.says(n, "gossip does not reach it", "cluster", "status")
		if strings.Contains(output, "quorum is lost") {
			t.Errorf("%s says:\n%s", n.Name, output)
		}
		c.says(n, "3 of 3 voters answer, 2 must: 1 more may be lost", "cluster", "doctor")
		c.says(n, "unknown: "+n.Name+" has no recent report from it", "cluster", "doctor")
	}
	c.mayLose(1)
	c.Write(1, 1)
}
