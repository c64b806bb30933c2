package node

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/internal/net/ownname"
)

// scriptedNames is a network of which only the names and the machine's addresses are used.
type scriptedNames struct {
	network.Network
	lookUp func(ctx context.Context, host string) ([]string, error)
	has    func(netip.Addr) bool
}

func (s scriptedNames) LookUp(ctx context.Context, host string) ([]string, error) {
	return s.lookUp(ctx, host)
}

func (s scriptedNames) Has(address netip.Addr) bool { return s.has(address) }

// A node may start before DNS knows its name.
func TestANodeWaitsForItsOwnName(t *testing.T) {
	errUnknown := errors.New("no such host")
	for name, c := range map[string]struct {
		known time.Duration // after which the name is
		ok    bool
	}{
		"known at once": {0, true},
		"known later":   {namePatience / 2, true},
		"never known":   {time.Hour, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				lookUp := func(_ context.Context, host string) ([]string, error) {
					if host != "db1.internal" {
						t.Errorf("%q is looked up", host)
					}
					if time.Since(began) < c.known {
						return nil, errUnknown
					}
					return []string{"127.0.0.1"}, nil
				}
				cfg := DefaultConfig()
				cfg.AdvertiseHost = "db1.internal"
				cfg.Network = scriptedNames{lookUp: lookUp, has: netip.Addr.IsLoopback}
				cfg.Logger = slog.New(slog.DiscardHandler)
				_, err := cfg.awaitNames(t.Context())
				if c.ok && err != nil || !c.ok && (!errors.Is(err, errUnknown) || !strings.Contains(err.Error(), "db1.internal")) {
					t.Errorf("after %v: %v", time.Since(began), err)
				}
				if took := time.Since(began); took < min(c.known, namePatience) || took > min(c.known+ownname.Interval, namePatience) {
					t.Errorf("it took %v", took)
				}
			})
		})
	}
}

func TestANodeListensWhereItsNameLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		// Every ten seconds something changes.
		stages := []struct{ name, machine string }{
			{"192.0.2.1", "192.0.2.2"}, // the name is stale at the start
			{"192.0.2.2", "192.0.2.2"},
			{"192.0.2.3", "192.0.2.2"}, // the name moves first
			{"192.0.2.3", "192.0.2.3"},
		}
		stage := func() int { return int(time.Since(began) / (10 * time.Second)) }
		cfg := DefaultConfig()
		cfg.ClusterAddr, cfg.Logger = "db1.internal:18182", slog.New(slog.DiscardHandler)
		cfg.Network = scriptedNames{
			lookUp: func(context.Context, string) ([]string, error) { return []string{stages[stage()].name}, nil },
			has:    func(address netip.Addr) bool { return address.String() == stages[stage()].machine },
		}
		bound, err := cfg.awaitNames(t.Context())
		if err != nil || len(bound) != 1 || cfg.ClusterAddr != "192.0.2.2:18182" {
			t.Fatalf("the node is to listen at %s and follow %d names: %v", cfg.ClusterAddr, len(bound), err)
		}
		moved := bound[0].awaitMove(t.Context())
		if stage() != 3 || moved == nil || !strings.Contains(moved.Error(), "now leads to 192.0.2.3") {
			t.Errorf("in stage %d the node starts over because %v", stage(), moved)
		}
	})
}

func TestANodeWaitsAsLongAsItsResolverNeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := DefaultConfig()
		cfg.AdvertiseHost = "db1.internal"
		cfg.Logger = slog.New(slog.DiscardHandler)
		cfg.Network = scriptedNames{has: netip.Addr.IsLoopback, lookUp: func(ctx context.Context, _ string) ([]string, error) {
			return []string{"127.0.0.1"}, timing.Sleep(ctx, 2*namePatience)
		}}
		if _, err := cfg.awaitNames(t.Context()); err != nil {
			t.Error(err)
		}
	})
}
