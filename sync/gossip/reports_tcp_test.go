package gossip

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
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
				a.Publish(Report{NodeID: "a"}, nil)
				b.Publish(Report{NodeID: "b"}, nil)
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

// The clock is simulated, so the times are exact.
func TestConfiguredMembersHearEachOtherSoonAfterTheirLinkIsBack(t *testing.T) {
	const interval = 250 * time.Millisecond
	configured := map[string]bool{"a": true, "b": true}

	for _, broken := range []sim.Link{{New: sim.Refuse}, {New: sim.Hang}, {Delay: 2 * time.Second}} {
		// The link returns at each point of a dial that hangs.
		for brokenRounds := range int(tcpTimeout/interval) + 1 {
			sim.Run(t, func(t *testing.T) {
				network := sim.NewNetwork()
				from := &countingHost{Host: network.AddHost("a")}
				to := &countingHost{Host: network.AddHost("b")}
				a, b := from.start(t), to.start(t)
				if _, err := b.Join(t.Context(), []string{a.Addr()}); err != nil {
					t.Fatal(err)
				}
				setLinks := func(link sim.Link) {
					link.LosePackets = true
					network.SetLink(from.Host, to.Host, link)
					network.SetLink(to.Host, from.Host, link)
				}
				report := func(index uint64, rounds int) {
					for range rounds {
						a.Publish(Report{NodeID: "a", Index: index}, configured)
						b.Publish(Report{NodeID: "b", Index: index}, configured)
						time.Sleep(interval)
					}
				}

				setLinks(broken)
				wait.For(t, "they call each other dead", func() bool { return a.state("b") == Dead && b.state("a") == Dead })
				dials := from.dials.Load()
				a.Publish(Report{NodeID: "a"}, nil)
				synctest.Wait()
				if from.dials.Load() != dials {
					t.Errorf("%v: a dead node outside the configuration was dialled", broken)
				}

				report(1, brokenRounds)
				setLinks(sim.Link{})
				report(2, int(sendPatience/interval)+1)
				for _, p := range []*peer{a, b} {
					if !slices.ContainsFunc(p.heard(), func(r Report) bool { return r.Index == 2 }) {
						t.Errorf("%v for %d rounds: %s has heard only %+v", broken, brokenRounds, p.config.NodeID, p.heard())
					}
				}

				report(3, 4)
				if a.state("b") != Alive || b.state("a") != Alive {
					t.Errorf("%v for %d rounds: a calls b %s, and b calls a %s", broken, brokenRounds, a.state("b"), b.state("a"))
				}
			})
		}
	}
}
