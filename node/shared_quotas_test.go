package node

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// frozen is something shared at one time, so that no hour ends during a test.
type frozen struct {
	gossip.Shared
	now time.Time
}

func (f frozen) Changes(_ time.Time, limit int) []byte { return f.Shared.Changes(f.now, limit) }
func (f frozen) State(_ time.Time, limit int) []byte   { return f.Shared.State(f.now, limit) }
func (f frozen) Merge(_ time.Time, message []byte) error {
	return f.Shared.Merge(f.now, message)
}

func TestUsageAndBreakersAreSharedByAllNodes(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		now := time.Unix(500_000*3600, 0)
		meters, breakers := make([]*limits.Meter, 4), make([]*limits.Breakers, 4)
		share := func(i int, cfg *Config) {
			meters[i], breakers[i] = limits.NewMeter(), limits.NewBreakers()
			cfg.Shared = map[byte]gossip.Shared{1: frozen{meters[i], now}, 2: frozen{breakers[i], now}}
		}
		c := startCluster(t, 3, share)
		p, q := limits.AgentPrincipal(assertion.AgentID{1}), limits.KeyPrincipal("q")

		meters[0].Charge(p, 100, 1000, now)
		meters[1].Charge(p, 30, 1000, now)
		waitFor(t, func() bool {
			for _, m := range meters[:3] {
				if m.Quota(p, 1000, now).Remaining != 870 {
					return false
				}
			}
			return true
		})

		state := func(i int, p limits.Principal) limits.BreakerState {
			for _, b := range breakers[i].List(now) {
				if b.Principal == p {
					return b.State
				}
			}
			return limits.Closed
		}
		for _, who := range []limits.Principal{p, q} {
			for range 3 {
				breakers[0].Failure(who, limits.InvalidSignature, now)
			}
			for range 2 {
				breakers[1].Failure(who, limits.BadWork, now)
			}
		}
		everywhere := func(nodes int, who limits.Principal, want limits.BreakerState) {
			t.Helper()
			waitFor(t, func() bool {
				for i := range nodes {
					if state(i, who) != want {
						return false
					}
				}
				return true
			})
		}
		everywhere(3, p, limits.Open)
		everywhere(3, q, limits.Open)
		if !breakers[2].Reset(p, now) {
			t.Error("there was nothing to reset")
		}
		everywhere(3, p, limits.Closed)

		// Who joins later learns what was told before.
		c.add(func(cfg *Config) {
			cfg.BootstrapExpect = 3
			share(3, cfg)
		})
		c.waitReady()
		everywhere(4, q, limits.Open)
		everywhere(4, p, limits.Closed)
		waitFor(t, func() bool { return meters[3].Quota(p, 1000, now).Remaining == 870 })
	})
}
