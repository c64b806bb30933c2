package node

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

func TestAPromiseHoldsUntilItsProposerHasFoundedNothing(t *testing.T) {
	disk, err := raftlog.Open(t.TempDir(), raftlog.Options{Kind: raftlog.Bolt})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	now := time.Unix(1000, 0)
	open := func() *bootstrapPromise {
		p := new(bootstrapPromise)
		if err := p.load(disk, now); err != nil {
			t.Fatal(err)
		}
		return p
	}
	p := open()
	give := func(to string, want bool) {
		t.Helper()
		if holder, ok, err := p.give(to, now); ok != want || err != nil {
			t.Errorf("promised to %q, asked by %s: %v, %v", holder, to, ok, err)
		}
	}
	give("a", true)
	give("a", true)
	give("b", false)
	p = open() // the process was killed
	give("b", false)
	hears := func(of string, founded bool) {
		t.Helper()
		if err := p.expire([]peer{{HelloResponse: transport.HelloResponse{NodeID: of, HasState: founded}}}, now); err != nil {
			t.Fatal(err)
		}
	}
	hears("a", false) // it may be about to found
	give("b", false)
	now = now.Add(promiseTTL + 1)
	hears("b", false)
	hears("a", true)
	give("b", false) // however long ago: a has founded a cluster with this node
	hears("a", false)
	give("b", true)
	if err := p.release("a"); err != nil {
		t.Fatal(err)
	}
	give("c", false)
	if err := p.release("b"); err != nil {
		t.Fatal(err)
	}
	p = open()
	if p.promisedTo() != "" {
		t.Errorf("a released promise to %q is still on disk", p.promisedTo())
	}
}

// A node whose data was set aside knows that there was a cluster: an empty one in its
// place would answer that nothing was ever written.
func TestANodeWithoutItsDataFoundsNoOtherCluster(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		write(t, c.leader(), 0, 1)
		c.halt(0)
		if err := (&partialDataError{reason: "for the test"}).setAside(&c.configs[0]); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		n := c.nodes[0]
		if err := n.founder.bootstrap(nil); err == nil || n.consensus.hasState() {
			t.Errorf("it has founded a cluster: %v", err)
		}
		// While it founds one, the others must not take that for a cluster of older versions.
		n.founder.founding.Store(true)
		if hello, err := n.rpc.Hello(t.Context(), transport.HelloRequest{}); err != nil || !hello.HasState || !hello.MemberIDs {
			t.Errorf("while it founds a cluster it says %+v, %v", hello, err)
		}
	})
}

// A proposer that comes back without its data does not inherit what was promised to the
// member that it was: that one may have founded a cluster with the others.
func TestAPromiseIsMadeToAMemberAndNotToItsName(t *testing.T) {
	disk, err := raftlog.Open(t.TempDir(), raftlog.Options{Kind: raftlog.Bolt})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	now := time.Unix(1000, 0)
	p := new(bootstrapPromise)
	if err := p.load(disk, now); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := p.give("a~1", now, "c~3"); !ok || err != nil {
		t.Fatal(ok, err)
	}
	if err := p.load(disk, now); err != nil { // the process was killed
		t.Fatal(err)
	}
	now = now.Add(promiseTTL + 1)
	said := func(name, id string, founded bool) peer {
		return peer{HelloResponse: transport.HelloResponse{NodeID: name, MemberID: id, HasState: founded}}
	}
	successor := said("a", "a~2", false)
	for _, peers := range [][]peer{{successor}, {successor, said("c", "c~3", true)}, {successor, said("c", "c~4", false)}} {
		if err := p.expire(peers, now); err != nil {
			t.Fatal(err)
		}
		if holder, ok, err := p.give("a~2", now); ok || err != nil || holder != "a~1" {
			t.Errorf("it promises itself to the successor among %+v: %v, %v", peers, ok, err)
		}
	}
	if err := p.expire([]peer{successor, said("c", "c~3", false)}, now); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := p.give("a~2", now); !ok || err != nil {
		t.Errorf("nobody has anything of a first cluster, and the promise holds: %v", err)
	}
}

// The promise reaches the others with the proposer's id.
func TestANodeIsPromisedToTheMemberThatAsks(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		founder := c.nodes[0].member
		for _, n := range c.nodes {
			if to := n.promised.promisedTo(); to != founder {
				t.Errorf("%s is promised to %q, want %s", n.id, to, founder)
			}
		}
	})
}
