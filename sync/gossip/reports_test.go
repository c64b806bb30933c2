package gossip

import (
	"slices"
	"testing"
)

func TestAReportThatComesTwiceOrLateIsDropped(t *testing.T) {
	var heard []uint64
	g := &Gossip{members: map[string]Member{"a": {State: Alive}}, links: map[string]*link{}}
	g.config.OnReport = func(r Report) { heard = append(heard, r.Index) }

	// The third process is of version 0.6, which numbers no reports.
	for i, r := range []struct{ process, round uint64 }{{1, 1}, {1, 1}, {1, 3}, {1, 2}, {2, 1}, {3, 0}, {3, 0}} {
		g.receive(envelope{Report: Report{NodeID: "a", Index: uint64(i), Process: r.process}, Round: r.round})
	}
	if want := []uint64{0, 2, 4, 5, 6}; !slices.Equal(heard, want) {
		t.Errorf("heard the reports %v, want %v", heard, want)
	}
}

func TestAReportFromAnotherClusterIsDropped(t *testing.T) {
	var heard []uint64
	g := &Gossip{meta: Meta{ClusterID: "own"}, members: map[string]Member{"a": {State: Alive}}, links: map[string]*link{}}
	g.config.OnReport = func(r Report) { heard = append(heard, r.Index) }

	// Version 0.8 names no cluster.
	for i, cluster := range []string{"own", "other", ""} {
		g.receive(envelope{Report: Report{NodeID: "a", Index: uint64(i)}, ClusterID: cluster})
	}
	if want := []uint64{0, 2}; !slices.Equal(heard, want) {
		t.Errorf("heard the reports %v, want %v", heard, want)
	}
}
