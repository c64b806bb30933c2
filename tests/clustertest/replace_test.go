package clustertest

import (
	"context"
	"os"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// A machine is lost with its disk, and another takes its place while clients write:
// under the same name by itself, under another one with one command.
func TestALostMachineIsReplacedWhileClientsWrite(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{})
	var all sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	defer all.Wait()
	defer cancel()
	var hashes []assertion.Hash
	db := c.Client(c.Nodes...)
	all.Go(func() {
		for i := 0; pace(ctx); i++ {
			answer, err := db.Assert(context.WithoutCancel(ctx), claimtest.Claim(i))
			if err != nil {
				t.Errorf("a write while a machine was replaced: %v", err)
				return
			}
			hashes = append(hashes, answer.Hash)
		}
	})
	for _, same := range []struct{ name, address bool }{{true, true}, {true, false}, {false, true}, {false, false}} {
		lost := c.Followers()[0]
		c.Kill(lost)
		c.do(os.RemoveAll(lost.DataDir))
		fresh := c.Cluster.Add(c.reservePort())
		if same.name {
			fresh.Name = lost.Name
		}
		if same.address {
			fresh.URL, fresh.HTTPAddr, fresh.ClusterAddr, fresh.GossipAddr = lost.URL, lost.HTTPAddr, lost.ClusterAddr, lost.GossipAddr
		}
		c.do(fresh.Start())
		if !same.name {
			must(c, c.Leader(), "remove", lost.Name)
		}
		c.WaitReady(fresh) // it knows that it is a member, and that the lost one is none
		c.waitVoters(fresh, 3)
		t.Logf("%s is replaced (same name: %v, same address: %v)", lost.Name, same.name, same.address)
	}
	cancel()
	all.Wait()
	if s := c.WaitEqual(); s.Count != uint64(len(hashes)) {
		t.Errorf("%d claims, %d were acknowledged", s.Count, len(hashes))
	}
	for _, n := range c.Running() {
		c.MustHold(n, client.Consistency{}, hashes)
	}
}
