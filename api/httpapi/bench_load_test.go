package httpapi_test

import (
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/guard/defense"
)

// BenchmarkLoad sends the claims of the load test to a server that has the content
// defence on and no log behind it. It reports processor time, which a busy machine
// distorts less than elapsed time.
func BenchmarkLoad(b *testing.B) {
	inspector, err := defense.New(defense.DefaultConfig())
	if err != nil {
		b.Fatal(err)
	}
	// A second passes with each look at the clock, so that the flood rule forgets the
	// oldest texts and each claim is new to it when it comes round again.
	clock := time.Now().Add(time.Minute)
	tick := func() time.Time { clock = clock.Add(time.Second); return clock }
	f := newFixture(b, func(c *httpapi.Config) {
		c.Logger, c.Inspector, c.Now = slog.New(slog.NewJSONHandler(io.Discard, nil)), inspector, tick
	})
	signedClaim, err := loadtest.SignedClaims(256)
	if err != nil {
		b.Fatal(err)
	}
	var lines []string
	var reads []func()
	for i := range uint64(4000) {
		a, err := signedClaim(i)
		if err != nil {
			b.Fatal(err)
		}
		lines = append(lines, text(b, a))
		if i < 100 {
			f.put(a)
			reads = append(reads, repeated(b, f, http.MethodGet, "/v1/assertions/"+a.ContentHash().String(), "", nil, http.StatusOK))
		}
	}
	f.server.Attach("n1", instant{f.store})
	writes := func(size int, path, media string, status int) (requests []func()) {
		for chunk := range slices.Chunk(lines, size) {
			requests = append(requests, repeated(b, f, http.MethodPost, path, media, []byte(strings.Join(chunk, "\n")), status))
		}
		return requests
	}
	for _, load := range []struct {
		name     string
		claims   int
		requests []func()
	}{
		{"batch100", 100, writes(100, "/v1/assert/batch", v1.MediaNDJSON, http.StatusOK)},
		{"batch10", 10, writes(10, "/v1/assert/batch", v1.MediaNDJSON, http.StatusOK)},
		{"single", 1, writes(1, "/v1/assert", v1.MediaJSON, http.StatusCreated)},
		{"read", 1, reads},
	} {
		b.Run(load.name, func(b *testing.B) {
			b.ReportAllocs()
			before := processorTime(b)
			for i := 0; b.Loop(); i++ { // an operation is a claim
				if i%load.claims == 0 {
					load.requests[i/load.claims%len(load.requests)]()
				}
			}
			b.ReportMetric(float64(processorTime(b).Microseconds()-before.Microseconds())/float64(b.N), "cpu-µs/op")
		})
	}
}

func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
