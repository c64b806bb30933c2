package proof_test

import (
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestARecordMayBeMissingOnlyBelowALoggedHorizon(t *testing.T) {
	logged := assertion.Horizon{Index: 3, Time: 1_800_000_003, Leaves: 3}
	stated := func(h assertion.Horizon, claims uint64) *proof.Expired {
		return &proof.Expired{Horizon: h, Claims: claims}
	}

	for name, c := range map[string]struct {
		missing []int // of five claims, which the horizon follows
		stated  *proof.Expired
		fault   string
	}{
		"up to the horizon":       {[]int{0, 2}, stated(logged, 2), ""},
		"just after it":           {[]int{2, 3}, stated(logged, 1), "(leaf 3) is missing"},
		"more than have expired":  {[]int{0, 1}, stated(logged, 1), "has counted 1 expired claims"},
		"no horizon is stated":    {[]int{0}, nil, "(leaf 0) is missing"},
		"a later one is stated":   {[]int{3}, stated(assertion.Horizon{Index: 3, Time: 1000, Leaves: 4}, 1), "does not have the horizon"},
		"its own record is gone":  {[]int{5}, stated(assertion.Horizon{Index: 9, Time: 1000, Leaves: 9}, 1), "does not have the horizon"},
		"another time is claimed": {[]int{0}, stated(assertion.Horizon{Index: 3, Time: 5, Leaves: 3}, 1), "does not have the horizon"},
	} {
		n := node{t: t}
		for i := range 5 {
			n.store(uint64(i+1), claimtest.Claim(i))
		}
		n.store(6, &logged)

		for _, i := range c.missing { // nothing proves the position, so a node may lie about it
			n.items[i].Record, n.items[i].Position = nil, assertion.Position{Index: 1}
		}
		if c.stated != nil {
			n.items = slices.Insert(n.items, 0, proof.Item{Expired: c.stated})
		}

		report := check(t, n.lines())
		if c.fault == "" && (report.Err() != nil || report.Expired != 2 || report.Records != 4 || report.Horizon != logged) {
			t.Errorf("%s: %+v", name, report)
		}
		if c.fault != "" && (report.Faults != 1 || !strings.Contains(report.First[0], c.fault)) {
			t.Errorf("%s: %+v, want only %q", name, report, c.fault)
		}
	}
}

func TestAHorizonCoversOnlyWhatWasCommittedByThen(t *testing.T) {
	const start = 1_800_000_000 // a record is committed as many seconds later as its index says
	for name, c := range map[string]struct {
		horizon assertion.Horizon
		fault   string
	}{
		"an honest one":         {assertion.Horizon{Index: 4, Time: start + 4, Leaves: 4}, ""},
		"all leaves to come":    {assertion.Horizon{Index: 9, Time: start + 5, Leaves: 1 << 63}, "beyond its own record"},
		"a time still to come":  {assertion.Horizon{Index: 4, Time: start + 7, Leaves: 4}, "beyond its own record"},
		"leaves of later times": {assertion.Horizon{Index: 4, Time: start + 2, Leaves: 4}, "covers leaf 2"},
		"leaves of later index": {assertion.Horizon{Index: 3, Time: start + 4, Leaves: 4}, "covers leaf 3"},
	} {
		n := node{t: t}
		for i := range 5 {
			n.store(uint64(i+1), claimtest.Claim(i))
		}
		n.store(2, claimtest.Claim(9)) // a later version, as an erasure adds
		n.store(6, &c.horizon)
		n.items[0].Record = nil
		n.items = slices.Insert(n.items, 0, proof.Item{Expired: &proof.Expired{Horizon: c.horizon, Claims: 1}})

		report := check(t, n.lines())
		if (report.Faults == 0) != (c.fault == "") || !strings.Contains(strings.Join(report.First, ""), c.fault) {
			t.Errorf("%s: %+v, want %q", name, report, c.fault)
		}
	}
}

func TestExpiredClaimsTakeNoMemoryToCheck(t *testing.T) {
	const gaps = 200_000
	horizon := assertion.Horizon{Index: gaps, Time: 1000, Leaves: gaps}
	walk := func(visit func(*proof.Item) error) error {
		err := visit(&proof.Item{Expired: &proof.Expired{Horizon: horizon, Claims: gaps}})
		for i := uint64(1); i <= gaps && err == nil; i++ {
			err = visit(&proof.Item{Position: assertion.Position{Index: i}, Hash: new(assertion.Hash)})
		}
		return err
	}
	in, out := io.Pipe()
	go func() { out.CloseWithError(proof.WriteRecords(out, new(v1.CheckpointResponse), walk)) }()

	var heap []int64
	_, report, err := proof.CheckRecords(in, func(leaves uint64) {
		if leaves == gaps/100 || leaves == gaps {
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			heap = append(heap, int64(stats.HeapAlloc))
		}
	})
	if err != nil || report.Expired != gaps {
		t.Fatalf("%+v, %v", report, err)
	}
	if grown := heap[1] - heap[0]; grown > 2*gaps {
		t.Errorf("the heap has grown by %d bytes for %d missing records", grown, gaps)
	}
}
