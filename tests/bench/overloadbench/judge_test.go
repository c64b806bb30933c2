package overloadbench

import (
	"strings"
	"testing"
	"time"
)

func TestWhatFailsARun(t *testing.T) {
	for want, change := range map[string]func(*measurement){
		"":                         func(m *measurement) { m.nodes, m.steps[3].writes, m.steps[3].elections = 1, 0, 1 }, // only reported
		"for reads served at 3":    func(m *measurement) { m.steps[2].reads = 359 },
		"quiet key served at 3":    func(m *measurement) { m.steps[2].quiet.refused++ },
		"for reads served at 2":    func(m *measurement) { m.steps[1].reads-- },
		"for writes served at 2":   func(m *measurement) { m.steps[1].writes-- },
		"slowest probe at 2":       func(m *measurement) { m.steps[1].slowestProbe = time.Second },
		"elections at 2":           func(m *measurement) { m.steps[1].elections = 1 },
		"refusals at 0.5":          func(m *measurement) { m.steps[0].refused = 1 },
		"acknowledged claims lost": func(m *measurement) { m.writes.lost = 1 },
		"refused claims stored":    func(m *measurement) { m.writes.storedAnyway = 1 },
		"no server left":           func(m *measurement) { m.outages = 1 },
		"median latency after":     func(m *measurement) { m.after.latenciesMS[0] = 10 },
		"did not succeed after":    func(m *measurement) { m.after.abandoned = 1 },
	} {
		m := &measurement{nodes: 3, writeShare: 0.2, before: &tally{latenciesMS: []float64{5}}, after: &tally{latenciesMS: []float64{9}}}
		for _, multiple := range []float64{0.5, 2, 3, 5} {
			m.steps = append(m.steps, step{multiple: multiple, capacity: 100, quiet: &tally{reads: 90, failed: 10}, tally: &tally{duration: 10 * time.Second, reads: 520, writes: 130}})
		}
		change(m)

		missed := m.report(false).Missed()
		if want == "" && len(missed) > 0 || want != "" && (len(missed) != 1 || !strings.Contains(missed[0], want)) {
			t.Errorf("want %q, missed %q", want, missed)
		}
	}
}

func TestWhatFailsAComparisonOfRetries(t *testing.T) {
	for _, tc := range []struct {
		multiple                   float64
		clients, served, elections int
		latencyMS                  float64
		want                       string
	}{
		{3, 12, 65, 0, 2000, ""},
		{3, 12, 64, 0, 1, "served with retries"},
		{3, 1000, 45, 0, 1, ""},
		{3, 1000, 44, 0, 1, "served with retries"},
		{3, 12, 100, 1, 1, "elections with retries"},
		{3, 12, 100, 0, 2200, "delay of the clients"},
		{5, 12, 1, 1, 1, ""}, // only reported
	} {
		without, with := &tally{duration: time.Second}, &tally{duration: time.Second, latenciesMS: []float64{tc.latencyMS}}
		without.servedMeanwhile.Store(100)
		with.servedMeanwhile.Store(int64(tc.served))
		m := &measurement{comparisons: []comparison{{
			clientSetup: clientSetup{count: tc.clients, patience: 2 * time.Second},
			without:     step{tally: without, multiple: tc.multiple},
			with:        step{tally: with, multiple: tc.multiple, elections: tc.elections},
		}}}

		missed := strings.Join(m.report(false).Missed(), "\n")
		if (missed == "") != (tc.want == "") || !strings.Contains(missed, tc.want) {
			t.Errorf("%+v: missed %q", tc, missed)
		}
	}
}

func TestOnlyBackendsWithoutAServerAreOutages(t *testing.T) {
	got, err := countOutages(strings.NewReader("# pxname,svname,chkdown\napi,FRONTEND,\nnodes,db1,7\nnodes,BACKEND,2\nalive,BACKEND,1\n"))
	if got != 3 || err != nil {
		t.Errorf("%d outages, %v; want 3", got, err)
	}
	if _, err := countOutages(strings.NewReader("")); err == nil {
		t.Error("empty statistics count as no outage")
	}
}
