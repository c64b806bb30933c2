package clusterbench

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

func TestRowsAreMediansAndRatiosArePaired(t *testing.T) {
	table := newTable("writes")
	for _, round := range []struct{ bare, full float64 }{{100, 50}, {1000, 100}, {200, 60}} {
		bare := &loadtest.Measurement{PerSecond: round.bare}
		table.row("bare").add(bare, nil)
		table.row("full").add(&loadtest.Measurement{PerSecond: round.full, P50: 2, P99: round.full}, bare)
	}
	table.fact("a fact about %d", 3)
	var out bytes.Buffer
	table.print(&out)
	for _, want := range []string{"bare 200 100 to 1000 0.00 0.0", "full 60 50 to 100 2.00 60.0 30%", "a fact about 3"} {
		if got := strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "|", "")), " "); !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%s", want, out.String())
		}
	}
	if got := loadtest.Median([]float64{4, 1, 3, 2}); got != 2.5 {
		t.Errorf("the median of four is %v, want 2.5", got)
	}
}

func TestStoredClaimsAreOnTheQuestionsTheyShouldBe(t *testing.T) {
	c := &config{hot: 50, valueBytes: 64}
	s, err := newSource(c)
	if err != nil {
		t.Fatal(err)
	}
	on, hashes := map[string]int{}, map[assertion.Hash]bool{}
	const claims = 50 + few + 3*onSubject
	for i := range claims {
		claim, err := s.claim(i).Build()
		if err != nil {
			t.Fatal(err)
		}
		hash, err := s.hash(i)
		if err != nil || hash != claim.ContentHash() {
			t.Fatalf("claim %d has the hash %s, %v", i, hash, err)
		}
		on[claim.Subject]++
		hashes[hash] = true
	}
	if on[hotSubject] != 50 || on[fewSubject] != few || len(on) < 5 || len(hashes) != claims {
		t.Errorf("claims on subjects: %v; %d different ones of %d", on, len(hashes), claims)
	}
}

func TestAPeakIsKeptWithItsParts(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	samples := []harness.Resident{{Anonymous: 300 * mebi, Mapped: 20 * mebi}, {Anonymous: 250 * mebi, Mapped: 90 * mebi}, {Anonymous: 310 * mebi, Mapped: 20 * mebi}}
	most := watch(ctx, func() (harness.Resident, error) {
		now := samples[0]
		if len(samples) > 1 {
			samples = samples[1:]
		} else {
			stop()
		}
		return now, nil
	}, time.Now())
	if got, want := most.String(), "340 MiB (250 anonymous, 90 of mapped files)"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestSettingsThatMeasureNothingAreRefused(t *testing.T) {
	good := config{sections: []string{"stored"}, rounds: 1, nodes: 3, duration: 1, concurrency: []int{1}, claims: 10_000, hot: 100}
	if err := good.check(); err != nil {
		t.Fatal(err)
	}
	for what, spoil := range map[string]func(*config){
		"section":     func(c *config) { c.sections = []string{"writes", "all"} },
		"store":       func(c *config) { c.stores = []string{"bolt"} },
		"rounds":      func(c *config) { c.rounds = 0 },
		"nodes":       func(c *config) { c.nodes = 1 },
		"duration":    func(c *config) { c.duration = 0 },
		"concurrency": func(c *config) { c.concurrency = []int{16, 0} },
		"steady":      func(c *config) { c.steady = time.Hour },
		"few of keys": func(c *config) { c.sections, c.claims = []string{"keys"}, fewestKeyClaims-1 },
		"too few":     func(c *config) { c.claims = c.hot + few },
	} {
		bad := good
		spoil(&bad)
		if bad.check() == nil {
			t.Errorf("%s: not refused", what)
		}
	}
}
