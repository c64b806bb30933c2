package readiness

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// concurrentRun is a run of load-concurrent, in whose second half the host took a share of the CPU time.
func concurrentRun(day int, stolen float64, targets ...loadtest.Target) *Report {
	r := reportOf(day, nil, "load-concurrent")
	o := r.Outcomes[0]
	o.Load = &loadtest.Report{Results: []*loadtest.Result{{
		Scenario: "concurrent", Targets: targets,
		Processors: []loadtest.ProcessorSample{{AtSeconds: 1, Busy: 0.6}, {AtSeconds: 2, Busy: 0.7, Stolen: stolen}},
	}}}
	o.Passed = o.Load.Passed()
	return r
}

func ratioOf(value float64) loadtest.Target {
	spread := &loadtest.Spread{Least: 1.4, Most: 4.5, Count: 5, Parts: "rounds"}
	return loadtest.Target{Name: "ratio", Value: value, Limit: 2, Below: true, Met: value < 2, Unit: "x", Spread: spread}
}

func TestTheHeadlineIsTheFigureWithTheLeastMargin(t *testing.T) {
	ranked := []loadtest.Target{
		{Name: "lost", Value: 1},
		ratioOf(1.99),
		{Name: "p99", Value: 100, Limit: 200, Met: true, Unit: "ms"},
		{Name: "reported", Value: 13, Limit: 2, Reported: true, Unit: "x"},
		{Name: "rate", Value: 9000, Limit: 990, AtLeast: true, Met: true, Unit: "/s"},
	}
	for i, want := range ranked[:3] {
		rest := ranked[i:]
		for first := range rest {
			got, _ := headline(concurrentRun(5, 0, slices.Concat(rest[first:], rest[:first])...).Outcomes...)
			if got.Name != want.Name {
				t.Errorf("the headline is %q, want %q", got.Name, want.Name)
			}
		}
	}
}

func TestThePageAndTheSummariesShowFiguresBesideColours(t *testing.T) {
	const against = " x against `< 2 x` (1.4 to 4.5 in 5 rounds)"
	page := pageWith(t, concurrentRun(5, 0.02, ratioOf(1.99)), concurrentRun(6, 0.3, ratioOf(4.2)), reportOf(7, nil, "port"))
	for _, want := range []string{
		"#load-concurrent): the ratio was 4.2 x, and must be below 2 x |",
		"Missed in load-concurrent: concurrent: ratio is 4.2" + against + ". The host took CPU time away during load-concurrent (up to 30 %).",
		"least margin is load-concurrent, in concurrent: ratio is 1.99" + against + ". The host took less than 10 %",
		"| 1 of 1 rows are green. |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page does not have %q:\n%s", want, page)
		}
	}
}

func TestTheReportOfARedRowSaysHowBusyTheMachineWas(t *testing.T) {
	report, err := concurrentRun(6, 0.3, ratioOf(4.2)).markdown()
	if err != nil {
		t.Fatal(err)
	}

	const want = "the host took 15.0 % of the CPU time, and 30 % at worst; the CPUs were 65 % busy during concurrent |"
	if !strings.Contains(report, want) {
		t.Errorf("the report does not have %q:\n%s", want, report)
	}
}

func TestFiguresThatAreOnlyReportedHaveTheirOwnColumn(t *testing.T) {
	ratio := ratioOf(4.2)
	ratio.Reported = true
	p99 := loadtest.Target{Name: "p99", Value: 100, Limit: 200, Below: true, Met: true, Unit: "ms"}

	const counts = "0 of 500 acknowledged claims were lost, and 0 requests failed"
	for _, c := range []struct {
		targets          []loadtest.Target
		inReport, onPage string
	}{
		{[]loadtest.Target{ratio, p99}, "concurrent: p99 is 100 ms against `< 200 ms` (measured once)", "the p99 was 100 ms"},
		{[]loadtest.Target{ratio, {Name: "memory growth", Value: 5, Limit: 64, Met: true, Unit: "MiB"}}, counts, counts},
	} {
		r := concurrentRun(5, 0, c.targets...)
		r.Outcomes[0].Load.Results[0].Verification.Acknowledged = 500
		report, err := r.markdown()
		if err != nil {
			t.Fatal(err)
		}

		want := "| green | " + c.inReport + " | concurrent: ratio is 4.2 x (1.4 to 4.5 in 5 rounds); the host took"
		if !strings.Contains(report, want) {
			t.Errorf("want %q in\n%s", want, report)
		}
		if page := pageWith(t, r); !strings.Contains(page, "| green: "+c.onPage+" |") {
			t.Errorf("want %q in\n%s", c.onPage, page)
		}
		if strings.Contains(r.Summary(), ratio.Name) {
			t.Errorf("the summary gives a margin that is not judged: %s", r.Summary())
		}
	}
}

func TestARateThatWasNotReachedIsReportedInPlaceOfLatencies(t *testing.T) {
	ratio := ratioOf(1.5)
	ratio.Reported = true
	rate := loadtest.Target{Name: "write rate reached", Value: 840, Limit: 1000, AtLeast: true, Unit: "/s", Reported: true}

	got := concurrentRun(5, 0, ratio, rate).Outcomes[0].reported()
	if !strings.HasPrefix(got, "concurrent: write rate reached is 840 /s; the host took") {
		t.Error(got)
	}
}
