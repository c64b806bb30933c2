package gossip

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// movingName is the DNS entry of a node in a test. While it is empty, lookups fail.
type movingName struct {
	network.System
	address atomic.Value
	lookups atomic.Int32
}

func (n *movingName) LookUp(context.Context, string) ([]string, error) {
	defer n.lookups.Add(1)
	address := n.address.Load().(string)
	if address == "" {
		return nil, errors.New("no such host")
	}
	return []string{address}, nil
}

// startNamed starts a node that listens at 127.0.0.1, and whose name leads to another address of
// the loopback network, where nothing answers.
func startNamed(t *testing.T, id string) (*peer, *movingName) {
	t.Helper()
	name := new(movingName)
	name.address.Store("127.0.0.2")
	return start(t, id, "c", func(c *Config) {
		c.AdvertiseAddr = id
		c.Network = name
	}), name
}

func (p *peer) knowsAt(other *peer, host string) bool {
	for _, m := range p.Members() {
		if m.NodeID == other.config.NodeID {
			at, _, _ := net.SplitHostPort(m.GossipAddr)
			return m.State == Alive && at == host && m.GossipAddr == other.Addr()
		}
	}
	return false
}

func TestANodeFollowsItsName(t *testing.T) {
	t.Parallel()
	a, gone := start(t, "a", "c", nil), start(t, "gone", "c", nil)
	b, name := startNamed(t, "b")
	if _, err := b.Join(t.Context(), []string{a.Addr(), gone.Addr()}); err != nil {
		t.Fatal(err)
	}
	before := b.Addr()
	name.address.Store("")
	asked := name.lookups.Load()
	wait.For(t, "a lookup fails", func() bool { return name.lookups.Load() > asked })
	if b.Addr() != before {
		t.Errorf("a failed lookup moved the node from %s to %s", before, b.Addr())
	}

	if err := gone.Shutdown(); err != nil {
		t.Fatal(err)
	}
	name.address.Store("127.0.0.1")
	wait.For(t, "b knows itself at its new address", func() bool { return b.knowsAt(b, "127.0.0.1") })
	wait.For(t, "a knows b at its new address", func() bool {
		_, _ = a.Join(t.Context(), []string{b.Addr()}) // as a node does until it sees the other
		return a.knowsAt(b, "127.0.0.1") && b.knowsAt(a, "127.0.0.1")
	})
	if before[len("127.0.0.2"):] != b.Addr()[len("127.0.0.1"):] {
		t.Errorf("the port has changed: %s became %s", before, b.Addr())
	}
	wait.For(t, "reports travel both ways", func() bool {
		a.Publish(Report{NodeID: "a"}, nil)
		b.Publish(Report{NodeID: "b"}, nil)
		return len(a.heard()) > 0 && len(b.heard()) > 0
	})
	wait.For(t, "b knows of the member that died during the move", func() bool { return b.state("gone") == Dead })
}

func TestANodeThatHasLeftDoesNotComeBackWithItsName(t *testing.T) {
	b, _ := startNamed(t, "b")
	before := b.Addr()
	b.Leave(moveGoodbye)
	if _, err := b.moveTo("127.0.0.1"); err != nil || b.Addr() != before {
		t.Errorf("the node moved from %s to %s: %v", before, b.Addr(), err)
	}
}

func TestAMoveIsRepeatedUntilThePortOpens(t *testing.T) {
	a, b := start(t, "a", "c", nil), start(t, "b", "c", nil)
	b.bindHost = "192.0.2.1" // reserved for documentation, so that no machine has it
	if _, err := b.moveTo("127.0.0.2"); err == nil {
		t.Skip("this system listens at addresses that it does not have")
	}
	b.bindHost = "127.0.0.1"
	meta := b.config.Meta
	meta.Version = "changed meanwhile"
	if err := b.SetMeta(meta); err != nil {
		t.Fatal(err)
	}
	if _, err := b.moveTo("127.0.0.1"); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Join(t.Context(), []string{b.Addr()}); err != nil {
		t.Fatal(err)
	}
	if got := a.Members()[1]; got.Meta != meta {
		t.Errorf("a knows of b: %+v", got)
	}
}
