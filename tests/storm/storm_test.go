package storm

import (
	"context"
	"errors"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/history"
	"github.com/stemedb/stemedb/tests/testkit/relay"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// shortStorms are the storms of `make test-system`. Their seeds are fixed, and together they have
// every kind of fault. `make storm` draws new seeds.
var shortStorms = []Options{
	{Seed: 1, Faults: 20, KeyClaims: 600, Nodes: 3, LogStore: "boltdb", Kinds: []string{
		"kill", "stop", "add", "remove", "backup", "power-cut", "hung-disk", "damaged-blocks", "slow-disk", "stalled-log",
		"isolation", "one-way-cut", "delay", "loss", "late-transfer", "late-votes", "bad-snapshot",
		"slow-return", "broken-snapshot", "new-address",
	}},
	{Seed: 2, Faults: 19, KeyClaims: 600, Nodes: 5, LogStore: "wal", Kinds: []string{
		"pause", "transfer", "snapshot", "replace", "restore", "power-cut", "full-disk", "emptied-disk", "older-copy",
		"partition", "partial-cut", "stall", "reordering", "bad-election", "late-votes",
		"slow-link", "kill-when-healthy", "broken-catch-up", "long-cut",
	}},
}

func TestStorm(t *testing.T) {
	suite.System(t, suite.Slow)
	able, err := AbleKinds()
	if err != nil {
		t.Fatal(err)
	}
	if suite.InCI() && len(able) < len(Kinds()) {
		t.Fatalf("this machine can only make the faults %v", able)
	}
	t.Parallel()
	for _, o := range shortStorms {
		t.Run(o.LogStore, func(t *testing.T) {
			t.Parallel()
			o.Kinds = slices.DeleteFunc(slices.Clone(o.Kinds), func(kind string) bool { return !slices.Contains(able, kind) })
			o.Log = t.Output()
			if err := Run(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// everydayStorm is the storm of `make test`. It has just enough faults for every part of the load. It has
// no faults of disks, which need root, and no trials, which hold the cluster to times.
var everydayStorm = Options{Seed: 1, Faults: faultsPerPair, KeyClaims: fewestKeyClaims, Nodes: 3, LogStore: "boltdb", Kinds: []string{
	"kill", "pause", "snapshot", "replace", "restore", "emptied-disk",
	"isolation", "partition", "one-way-cut", "loss", "delay", "reordering",
}}

func TestEverydayStorm(t *testing.T) {
	t.Parallel()
	o := everydayStorm
	o.Log = t.Output()

	if err := relay.Available(); err != nil {
		if suite.InCI() {
			t.Fatal(err)
		}
		t.Logf("the network is left alone: %v", err)
		o.Kinds = slices.DeleteFunc(slices.Clone(o.Kinds), func(kind string) bool { return kindOf(kind).network })
	}

	if err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
}

func TestTheShortStormsHaveEveryKindOfFault(t *testing.T) {
	missing := Kinds()
	for _, o := range shortStorms {
		plan, err := Plan(o.Seed, o.Faults, o.Nodes, o.Kinds)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range plan {
			missing = slices.DeleteFunc(missing, func(kind string) bool { return kind == e.Fault })
		}
	}
	if len(missing) > 0 {
		t.Errorf("no short storm has the faults %v: add them to one, or choose another seed", missing)
	}
}

// The judge is told of a claim and a rotation that no node has heard of, and of a batch in
// another order than the one that was sent.
func TestTheStormNoticesWhatIsLostStaleOrOutOfOrder(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	s, err := newStorm(t.Context(), Options{Nodes: 3, LogStore: "boltdb", Dir: t.TempDir(), Log: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if err := s.weather(t.Context(), []Event{{Fault: "transfer", Node: 1, Writes: 10}}); err != nil {
		t.Fatal(err)
	}
	t.Run("a write that is stored after the claims were counted is not doubled", func(t *testing.T) {
		count, err := s.converge(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if err := s.until(t.Context(), "a late write", func(ctx context.Context) error { return s.load.probe(ctx, s.node(1)) }); err != nil {
			t.Fatal(err)
		}
		if err := s.membersHoldAll(t.Context(), count); err != nil {
			t.Error(err)
		}
	})
	t.Run("a count that falls is a loss", func(t *testing.T) {
		if err := s.membersHoldAll(t.Context(), math.MaxUint64); !errors.Is(err, ErrLost) {
			t.Errorf("got %v, want %v", err, ErrLost)
		}
	})

	last, _ := s.load.h.Last()
	s.load.h.Wrote(0, s.load.subject(1_000_000), 0, time.Now(), history.Created, last.Index)

	p, err := s.bulk.fill(t.Context(), bulkPrefix+"pair", fewestKeyClaims)
	if err != nil {
		t.Fatal(err)
	}
	lines := s.bulk.batches[0].lines
	lines[10], lines[11] = lines[11], lines[10]
	p.story.changes = []keyChange{{begun: time.Now(), acked: time.Now()}}

	err = s.verify(t.Context())
	for _, want := range []error{ErrLost, ErrOrder, ErrStale} {
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v too", err, want)
		}
	}
}
