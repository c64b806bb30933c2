package gossip

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// countingHost counts the connections that it opens.
type countingHost struct {
	*sim.Host

	dials atomic.Int64
}

func (h *countingHost) Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error) {
	h.dials.Add(1)
	return h.Host.Dial(ctx, addr, timeout)
}

func (h *countingHost) start(t *testing.T) *peer {
	t.Helper()
	return start(t, h.Name(), "c", func(c *Config) {
		c.Network = h
		c.BindAddr = "0.0.0.0:18183"
		c.AdvertiseAddr = h.Address().String()
	})
}

func TestReportsAndMetadataUseTCPOnlyWhilePacketsAreLost(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		network := sim.NewNetwork()
		from := &countingHost{Host: network.AddHost("a")}
		to := &countingHost{Host: network.AddHost("b")}
		a, b := from.start(t), to.start(t)
		if _, err := b.Join(t.Context(), []string{a.Addr()}); err != nil {
			t.Fatal(err)
		}
		report := func(rounds int) {
			for range rounds {
				a.Publish(Report{NodeID: "a"})
				b.Publish(Report{NodeID: "b"})
				time.Sleep(250 * time.Millisecond)
			}
		}

		for i, lost := range []struct{ there, back bool }{{true, true}, {false, false}, {true, false}, {false, true}} {
			network.SetLink(from.Host, to.Host, sim.Link{LosePackets: lost.there})
			network.SetLink(to.Host, from.Host, sim.Link{LosePackets: lost.back})
			meta := a.config.Meta
			meta.CommandFormat = uint16(10 + i)
			if err := a.SetMeta(meta); err != nil {
				t.Fatal(err)
			}
			report(2 * packetRounds)

			heard, dials := len(b.heard()), from.dials.Load()
			report(blockedAfter)
			if got := len(b.heard()) - heard; got != blockedAfter {
				t.Errorf("%+v: %d of %d reports arrived", lost, got, blockedAfter)
			}
			if got := from.dials.Load() - dials; (got >= blockedAfter) != lost.there {
				t.Errorf("%+v: %d connections were opened", lost, got)
			}
			if b.UDPBlocked("a") != lost.there || a.UDPBlocked("b") != lost.back {
				t.Errorf("%+v: UDP counts as blocked there: %v, and back: %v", lost, b.UDPBlocked("a"), a.UDPBlocked("b"))
			}
			if got := b.Members()[0].Meta; got != meta {
				t.Errorf("%+v: the metadata is still %+v", lost, got)
			}
		}
	})
}
