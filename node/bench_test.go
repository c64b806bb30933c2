package node

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// putOnRealPorts gives a node ports of this machine, which are reserved until the benchmark ends.
func putOnRealPorts(b *testing.B, cfg *Config) {
	b.Helper()
	blocks, err := localcluster.ReserveBlocks(1)
	if err != nil {
		b.Fatal(err)
	}
	ports := blocks[0]
	b.Cleanup(func() {
		if err := ports.Release(); err != nil {
			b.Error(err)
		}
	})
	cfg.Network = nil
	cfg.AdvertiseHost = ""
	cfg.ClusterAddr = fmt.Sprintf("127.0.0.1:%d", ports.ClusterPort())
	cfg.GossipAddr = fmt.Sprintf("127.0.0.1:%d", ports.GossipPort())
}

// BenchmarkAssert writes verified claims through the leader of three nodes in
// this process, on real disks and ports, without HTTP.
func BenchmarkAssert(b *testing.B) {
	for _, callers := range []int{1, 16, 100} {
		b.Run(fmt.Sprintf("callers=%d", callers), func(b *testing.B) {
			c := startCluster(b, 3, func(_ int, cfg *Config) {
				putOnRealPorts(b, cfg)
				usual := DefaultConfig()
				cfg.LogSegmentBytes, cfg.CacheBytes = usual.LogSegmentBytes, usual.CacheBytes
			})
			leader := c.leader()
			key := claimtest.Key(0)
			claims := make([]*assertion.Assertion, b.N)
			for i := range claims {
				claims[i] = &assertion.Assertion{
					Subject: fmt.Sprintf("bench:%d", i%1000), Predicate: "value", Confidence: 0.5, SourceClass: assertion.Observational,
					Object: assertion.Text(fmt.Sprint(i) + strings.Repeat("x", 250)), SourceHash: assertion.Hash{1}, Timestamp: 1700000000,
				}
				claims[i].Sign(key, 1700000000)
			}
			var next atomic.Int64
			b.SetParallelism(callers) // × GOMAXPROCS
			b.ReportAllocs()
			b.ResetTimer()
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					i := next.Add(1) - 1
					if _, err := leader.Write(b.Context(), cluster.Caller{}, claims[i]); err != nil {
						b.Error(err)
						return
					}
				}
			})
		})
	}
}
