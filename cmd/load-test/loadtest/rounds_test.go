package loadtest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// serveNode makes a node of a handler.
func serveNode(t *testing.T, handler http.HandlerFunc) *nodes {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	n, err := openNodes([]string{server.URL}, &Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.close)
	return n
}

func metricsPage(worked float64, applied, searchable int) string {
	return fmt.Sprintf("process_cpu_seconds_total %g\nstemedb_applied_index %d\nstemedb_search_applied_index %d\n", worked, applied, searchable)
}

func TestAPhaseWaitsUntilTheNodesHaveCaughtUp(t *testing.T) {
	const noSearch = "process_cpu_seconds_total 1\nstemedb_applied_index 9\n"
	for name, c := range map[string]struct {
		pages []string // all of them are to be read
		fault string
	}{
		"idle":           {pages: []string{metricsPage(1, 9, 9), metricsPage(1, 9, 9)}},
		"an idle leader": {pages: []string{metricsPage(1, 9, 9), metricsPage(1.000125, 9, 9)}},
		"search rests":   {pages: []string{metricsPage(1, 9, 5), metricsPage(1, 9, 5), metricsPage(1, 9, 8), metricsPage(1, 9, 9)}},
		"a compaction":   {pages: []string{metricsPage(1, 9, 9), metricsPage(2, 9, 9), metricsPage(3, 9, 9), metricsPage(3, 9, 9)}},
		"without search": {pages: []string{noSearch, noSearch}},
		"a proxy":        {pages: []string{"up 1\n"}, fault: "not of a proxy"},
		"never":          {pages: []string{metricsPage(1, 9, 5), metricsPage(1, 9, 5), ""}, fault: "is still at work"},
	} {
		ctx, giveUp := context.WithCancel(t.Context())
		var read, lists atomic.Int32
		n := serveNode(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/conflicts" {
				lists.Add(1)
				fmt.Fprint(w, "{}")
				return
			}
			page := c.pages[min(int(read.Add(1)), len(c.pages))-1]
			if page == "" {
				giveUp()
			}
			fmt.Fprint(w, page)
		})
		err := n.caughtUp(ctx, time.Millisecond)
		giveUp()
		if (err != nil) != (c.fault != "") || err != nil && !strings.Contains(err.Error(), c.fault) || int(read.Load()) != len(c.pages) || lists.Load() != 1 {
			t.Errorf("%s: %v after %d of %d readings and %d lists of disputes", name, err, read.Load(), len(c.pages), lists.Load())
		}
	}
}

func collectorRests() bool {
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(percent)
	return int64(percent[0].Value.Uint64()) < 0
}

func TestRoundsMeasureNothingButTheNode(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	var mu sync.Mutex
	var seen []byte // c for catching up, l for load; repetitions are left out
	opened, claims := map[string]bool{}, map[assertion.Hash]bool{}
	n := serveNode(t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		step, answer := byte('l'), any(struct{}{})
		switch r.URL.Path {
		case "/metrics":
			fmt.Fprint(w, metricsPage(1, 1, 1))
			return
		case "/livez":
			step, opened[r.RemoteAddr] = 'c', true
		case "/v1/conflicts", "/v1/admission/status":
			step = 'c'
		case "/v1/assert":
			body, _ := io.ReadAll(r.Body)
			claim, err := assertion.DecodeJSON(body)
			if err != nil {
				t.Error(err)
				return
			}
			claims[claim.ContentHash()], answer = true, map[string]any{"hash": claim.ContentHash()}
		}
		if step == 'l' && (!opened[r.RemoteAddr] || !collectorRests()) {
			t.Errorf("%s: its connection was open: %t; the collector rests: %t", r.URL.Path, opened[r.RemoteAddr], collectorRests())
		}
		seen = slices.Compact(append(seen, step))
		json.NewEncoder(w).Encode(answer)
	})
	o := Defaults()
	o.Rounds, o.Duration, o.Readers, o.Concurrency = leastRounds, 8*time.Millisecond, 2, 2
	s := &scenario{name: Concurrent, options: &o, plan: o.plan(Concurrent), nodes: n, progress: &progress{}, result: &Result{}}
	s.plan.calm, s.plan.settle = time.Millisecond, time.Millisecond
	if err := s.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if err := s.phases(t.Context()); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	if want := strings.Repeat("cl", 3*leastRounds); string(seen) != want || collectorRests() {
		t.Errorf("the node saw %s, want %s; the collector still rests: %t", seen, want, collectorRests())
	}
	if want := 2 * leastRounds * 8; len(claims) != want || s.ledger.acknowledged() != uint64(want) {
		t.Errorf("%d different claims, %d acknowledged, want %d", len(claims), s.ledger.acknowledged(), want)
	}
	for i, p := range s.result.Phases {
		want := concurrentPhases[i%len(concurrentPhases)]
		if p.Name != fmt.Sprintf("%s, round %d", want.name, i/len(concurrentPhases)+1) || (p.Writes != nil) != want.write || (p.Reads != nil) != want.read {
			t.Errorf("phase %d: %+v", i, p)
		}
		for _, m := range p.measurements() {
			if m.Operations != 8 || m.Failed != 0 {
				t.Errorf("%s: %d %ss, %d failed: %s", p.Name, m.Operations, m.Kind, m.Failed, m.FirstFailure)
			}
		}
	}
}

func TestAPhaseWaitsForTheNodesToSettleAndReplacesClosedConnections(t *testing.T) {
	var asked atomic.Int32
	n := serveNode(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/metrics" {
			fmt.Fprint(w, metricsPage(1, 1, 1))
		} else if r.URL.Path == "/livez" && asked.Add(1) == 1 {
			panic(http.ErrAbortHandler)
		} else {
			fmt.Fprint(w, "{}")
		}
	})
	o := Defaults()
	o.Rounds, o.Duration, o.Readers, o.Concurrency = leastRounds, time.Millisecond, 1, 1
	s := &scenario{name: Concurrent, options: &o, plan: o.plan(Concurrent), nodes: n, progress: &progress{}, result: &Result{}}
	s.plan.calm = time.Millisecond
	if err := s.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.close()
	briefly, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := s.readyFor(briefly, false, time.Now().Add(time.Hour)); err == nil || asked.Load() > 0 {
		t.Errorf("before the nodes have settled, %d connections were opened: %v", asked.Load(), err)
	}
	if err := s.readyFor(t.Context(), false, time.Time{}); err != nil || asked.Load() != 3 {
		t.Errorf("%d requests for a writer, whose first fails, and a reader: %v", asked.Load(), err)
	}
}

func TestRoundsAreJudgedByTheirMedians(t *testing.T) {
	for name, c := range map[string]struct {
		alone, both []float64 // 0: nothing was measured
		ratio       float64
		met         bool
	}{
		"two bad rounds":         {[]float64{4, 4, 4, 4, 4}, []float64{300, 6, 5, 300, 5}, 1.5, true},
		"three bad rounds":       {[]float64{4, 4, 4, 4, 4}, []float64{300, 8, 5, 300, 5}, 2, false},
		"two slow phases alone":  {[]float64{90, 2, 2, 90, 2}, []float64{6, 6, 6, 6, 6}, 3, false},
		"a round without a read": {[]float64{4, 4, 4, 4, 4}, []float64{5, 0, 5, 5, 5}, 0, false},
	} {
		var concurrent, readers []*Phase
		for i := range c.alone {
			less := &Measurement{P50: c.alone[i], P99: c.alone[i], Operations: 200}
			more := &Measurement{P50: c.both[i], P99: c.both[i], Operations: uint64(c.both[i])}
			round := sound(Concurrent).Phases
			round[1].Reads, round[2].Reads = less, more
			concurrent = append(concurrent, round...)
			readers = append(readers, &Phase{Name: oneReader.name, Reads: less}, &Phase{Name: allReaders.name, Reads: more})
		}
		got := judgeConcurrent(concurrent)
		if ratio := got[0]; ratio.Value != c.ratio || ratio.Met != c.met {
			t.Errorf("%s: %+v", name, ratio)
		}
		if reads, writes := got[1], got[2]; reads.Met != (c.ratio > 0) || writes.Value != 10 || !strings.Contains(writes.Note, "median of [10 10 10 10 10]") {
			t.Errorf("%s: %+v, %+v", name, reads, writes)
		}
		got = judgeReaders(readers)
		if count, ratio := got[0], got[2]; count.Value != 1000 || ratio.Value != c.ratio || ratio.Met != c.met {
			t.Errorf("%s: %+v, %+v", name, count, ratio)
		}
	}
}

func TestOneReaderReadsAsOftenAsAllTogether(t *testing.T) {
	n := serveNode(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/metrics":
			fmt.Fprint(w, metricsPage(1, 1, 1))
		case "/v1/assert":
			body, _ := io.ReadAll(r.Body)
			claim, err := assertion.DecodeJSON(body)
			if err != nil {
				t.Error(err)
				return
			}
			json.NewEncoder(w).Encode(map[string]any{"hash": claim.ContentHash()})
		default:
			fmt.Fprint(w, "{}")
		}
	})
	o := Defaults()
	o.Duration, o.Assertions, o.Rate, o.Readers, o.ReadRate, o.Concurrency = 8*time.Millisecond, 4, 1000, 4, 1000, 2
	s := &scenario{name: Contention, options: &o, plan: o.plan(Contention), nodes: n, progress: &progress{}, result: &Result{}}
	s.plan.calm, s.plan.settle = time.Millisecond, time.Millisecond
	if err := s.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if err := s.phases(t.Context()); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range s.result.Phases {
		if strings.HasPrefix(p.Name, unpausedReaders.name) { // whose number depends on the machine
			continue
		}
		for _, m := range p.measurements() {
			got = append(got, fmt.Sprintf("%s: %d %ss by %d", p.Name, m.Operations, m.Kind, m.Workers))
		}
	}
	want := []string{"claims to read: 4 writes by 2"}
	for round := 1; round <= leastRounds; round++ {
		want = append(want, fmt.Sprintf("one reader, round %d: 8 reads by 1", round), fmt.Sprintf("all readers, round %d: 8 reads by 4", round))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the phases are %q, want %q", got, want)
	}
}
