package loadtest

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"testing"
)

func TestALoneReaderAtTheFullRateSendsEveryKindOfReadToEveryNode(t *testing.T) {
	var mu sync.Mutex
	asked := map[string]int{}
	var urls []string
	for range 3 {
		urls = append(urls, serveNode(t, func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			if r.URL.Path != "/v1/admission/status" {
				asked[r.Host+r.URL.Path[:len("/v1/query")]]++
			}
			fmt.Fprint(w, "{}")
		}).urls...)
	}

	o := Defaults()
	o.Assertions, o.Concurrency = 1, 1
	s := &scenario{name: Contention, options: &o, plan: o.plan(Contention), nodes: &nodes{urls: urls}, result: &Result{}}
	if err := s.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.close()
	s.ledger.acknowledge(0)

	var got []string
	for _, p := range []phasePlan{oneReader, allReaders, unpausedReaders} {
		l := s.readLoad(p.readers)
		got = append(got, fmt.Sprintf("%d at %g", l.Workers, l.Rate))
	}
	if want := []string{"1 at 1000", "100 at 1000", "100 at 0"}; !slices.Equal(got, want) {
		t.Errorf("the readers are %q, want %q", got, want)
	}

	lone := s.readLoad(oneAtTheRate)
	for k := range uint64(18) {
		if err := lone.Do(t.Context(), 0, k); err != nil {
			t.Fatal(err)
		}
	}

	mu.Lock()
	defer mu.Unlock()
	if counts := slices.Collect(maps.Values(asked)); !slices.Equal(counts, slices.Repeat([]int{2}, 9)) {
		t.Errorf("the nodes were asked %v, want each kind twice at each", asked)
	}
}

func TestContentionIsJudgedOnlyIfBothSidesHoldTheRate(t *testing.T) {
	reads := func(rate, p99 float64) *Measurement {
		return &Measurement{AskedPerSecond: 1000, PerSecond: rate, Operations: uint64(rate), P50: p99 / 2, P99: p99}
	}

	for name, c := range map[string]struct {
		one, all, unpaused *Measurement
		missed             []string
	}{
		"at the limits":        {reads(990, 1), reads(990, 1.99), reads(5000, 40), nil},
		"twice as slow":        {reads(1000, 1), reads(1000, 2), reads(5000, 40), []string{"read p99 of all readers / one reader"}},
		"one falls behind":     {reads(989, 500), reads(1000, 2), reads(5000, 40), []string{"rate held by one reader"}},
		"all fall behind":      {reads(1000, 300), reads(989, 500), reads(5000, 40), []string{"rate held by all readers"}},
		"slow without a pause": {reads(1000, 1), reads(1000, 1), reads(300, 900), nil},
	} {
		round := []*Phase{{Name: oneReader.name, Reads: c.one}, {Name: allReaders.name, Reads: c.all}, {Name: unpausedReaders.name, Reads: c.unpaused}}

		var missed []string
		values := map[string]float64{}
		for _, target := range judgeContention(slices.Repeat(round, leastRounds)) {
			values[target.Name] = target.Value
			if !target.Met && !target.Reported {
				missed = append(missed, target.Name)
			}
		}
		if !slices.Equal(missed, c.missed) || values["rate without pauses"] != c.unpaused.PerSecond || values["read p99 without pauses"] != c.unpaused.P99 {
			t.Errorf("%s: %q are missed, want %q; the figures are %v", name, missed, c.missed, values)
		}
	}
}
