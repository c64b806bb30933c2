package fsm

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// loadClaim is claim i of a load like that of load-test: 1,000 subjects take turns, and each
// question gets 20 claims from as many sources and 8 agents, with 5 different texts of 256 bytes.
// Nothing here verifies signatures, so they are only noise of the right size.
func loadClaim(i uint64) *assertion.Assertion {
	const subjects, perQuestion, texts, agents = 1000, 20, 5, 8
	turn := i / subjects % perQuestion
	return &assertion.Assertion{
		Subject:     fmt.Sprintf("load:5f0c91ab5f0c91ab:%d", i%subjects),
		Predicate:   fmt.Sprintf("value_%d", i/subjects/perQuestion),
		Object:      assertion.Text(loadtest.Prose(i-(turn-turn%texts)*subjects, 256)),
		Confidence:  1,
		SourceClass: assertion.Observational,
		SourceHash:  blake3.Sum256(fmt.Append(nil, "source", turn)),
		Timestamp:   testTime,
		Signatures: []assertion.Signature{{
			AgentID:   blake3.Sum256(fmt.Append(nil, "agent", (i+i/subjects)%agents)),
			Signature: blake3.Sum512(fmt.Append(nil, i)),
			Timestamp: testTime,
			Version:   assertion.SignatureV2,
		}},
	}
}

// BenchmarkIngest reports the processor time that a claim costs a node below the log, garbage
// collection, flushes and compactions included. -benchtime 100000x sets the number of claims.
func BenchmarkIngest(b *testing.B) {
	for _, size := range []int{1, 10, 100} {
		b.Run(fmt.Sprintf("batch=%d", size), func(b *testing.B) {
			f := mustOpen(b, b.TempDir(), Options{Logger: quiet()})
			logs := []*raft.Log{entry(1, EncodeFormat(testTime, FormatVersion))}
			for first := 0; first < b.N; first += size {
				claims := make([]*assertion.Assertion, min(size, b.N-first))
				for i := range claims {
					claims[i] = loadClaim(uint64(first + i))
				}
				log := assertEntry(b, uint64(len(logs)+1), claims...)
				log.Term = 1
				logs = append(logs, log)
			}
			b.ReportAllocs()
			b.ResetTimer()
			before := processorTime(b)
			for i := range logs {
				f.ApplyBatch(logs[i : i+1])
			}
			if _, _, count := f.Current(); count != uint64(b.N) {
				b.Fatalf("%d of %d claims are stored: %v", count, b.N, f.Failed())
			}
			mustClose(b, f) // flushes, and waits for running compactions
			b.ReportMetric(float64((processorTime(b)-before).Microseconds())/float64(b.N), "cpu-µs/claim")
		})
	}
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
