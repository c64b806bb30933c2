package balancers

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

const health = "GET /v1/health"

func TestRequestsThatWaitForALeaderKeepNoOthersOut(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		waiting := []string{write, defaultRead}
		if b.statistics("slim")["search/BACKEND"] != "" {
			waiting = append(waiting, "GET /v1/search")
		}

		var all sync.WaitGroup
		b.set(leaderless, leaderless, leaderless)
		for _, request := range waiting {
			b.fillSlots(&all, request)
		}

		for _, request := range []string{localRead, "POST /v1/search?limit=1&consistency=local", health, "GET /livez"} {
			b.expectSuccess(request)
		}
		b.expectRefusals("GET /readyz")

		b.set(ready, ready, ready)
		all.Wait()
	}, fewSlots)
}

// expectSuccess checks that a request always succeeds, on whichever node.
func (b *balancer) expectSuccess(request string) {
	b.t.Helper()
	for range rounds {
		if got := b.send(request, ""); got.status != http.StatusOK {
			b.t.Errorf("%s is answered with %+v", request, got)
			return
		}
	}
}

// Writes wait for five seconds on a real node, so at this rate they would fill the 64 slots that small nodes get.
// The test runs alone, because requests that wait for the CPU could miss the balancers' own time limits.
func TestLocalReadsPassBesideWritesWhenARealClusterHasNoMajority(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	const writesPerSecond, seconds, leastPercent = 30, 8, 98

	c := clustertest.Start(t, clustertest.Options{Settings: map[string]string{"allowed-hosts": frontHost}})
	var addresses []string
	for _, n := range c.Nodes {
		addresses = append(addresses, n.HTTPAddr)
	}

	var fronts []*balancer
	for _, file := range files {
		b := newBalancer(t, file)
		b.start(addresses, []change{{`ssl verify required ca-file \S+`, ""}, {`proxy_pass https`, "proxy_pass http"}, {` 256\b`, " 64"}})
		fronts = append(fronts, b)
	}

	c.Kill(c.Nodes[1])
	c.Kill(c.Nodes[2])
	for _, b := range fronts {
		wait.For(t, "the checks have seen that no node is ready", func() bool { return b.hasSeen(cutOff, dead, dead) })
	}

	var all sync.WaitGroup
	for _, b := range fronts {
		all.Go(func() {
			for request, percent := range b.readBesideWrites(writesPerSecond, seconds, localRead+"&subject=Pump", health) {
				t.Logf("%s: %s succeeds in %.1f %% of the attempts", filepath.Base(b.file), request, percent)
				if percent < leastPercent {
					t.Errorf("%s: %s succeeds too seldom", filepath.Base(b.file), request)
				}
			}
		})
	}
	all.Wait()
}

// readBesideWrites sends writes at a steady rate, without waiting for their answers, and the reads beside
// every other write. It returns the percentage of each read that has succeeded.
func (b *balancer) readBesideWrites(writesPerSecond, seconds int, reads ...string) map[string]float64 {
	ticks := time.NewTicker(time.Second / time.Duration(writesPerSecond))
	defer ticks.Stop()

	var all sync.WaitGroup
	writes, succeeded := writesPerSecond*seconds, make([]atomic.Int64, len(reads))
	for i := range writes {
		<-ticks.C
		all.Go(func() { b.writeInVain(i) })
		if i%2 == 1 {
			continue
		}

		for k, read := range reads {
			all.Go(func() {
				got, err := b.try(read, "")
				if err == nil && got.status == http.StatusOK {
					succeeded[k].Add(1)
				}
			})
		}
	}
	all.Wait()

	percentages := map[string]float64{}
	for k, read := range reads {
		percentages[read] = 100 * float64(succeeded[k].Load()) / float64(writes/2)
	}
	return percentages
}

// writeInVain sends a valid claim, which a cluster without a majority must refuse.
func (b *balancer) writeInVain(number int) {
	claim, err := json.Marshal(claimtest.Claim(number))
	if err != nil {
		b.t.Error(err)
		return
	}

	got, err := b.try(write, string(claim))
	if err != nil || got.status != http.StatusServiceUnavailable {
		b.t.Errorf("%s: a write is answered with %+v, %v", b.file, got, err)
	}
}
