package doctor

import (
	"slices"
	"testing"
)

func TestAPrivateNodeIsNotWarnedAboutClusters(t *testing.T) {
	for gossip, want := range map[string][]string{"127.0.0.1:0": nil, "no-port": {"backup", "encryption", "ports", "quorum"}} {
		seen := healthy()[:1]
		s := &seen[0]
		s.URL, s.Cluster.Members = "http://127.0.0.1:40000", s.Cluster.Members[:1]
		s.Cluster.Members[0].ClusterAddr, s.Cluster.Members[0].GossipAddr = gossip, gossip
		s.Health.AssertionsCount = 1
		delete(s.Metrics, certificateMetric+`{use="cluster"}`)
		var warned []string
		for _, f := range Diagnose(t.Context(), seen) {
			if f.Verdict != OK && f.Check != "certificate" { // whose date is fixed
				warned = append(warned, f.Check)
			}
		}
		slices.Sort(warned)
		if !slices.Equal(slices.Compact(warned), want) {
			t.Errorf("a single node that gossips at %s is warned of %v, want %v", gossip, warned, want)
		}
	}
}
