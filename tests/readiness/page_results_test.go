package readiness

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/version"
)

// sustainedRun is a run of load-sustained on the fifth day.
func sustainedRun(p99 float64) *Report {
	r := reportOf(5, nil, "load-sustained")
	o := r.Outcomes[0]
	o.Load = &loadtest.Report{Results: []*loadtest.Result{{Scenario: "sustained", Targets: []loadtest.Target{
		{Name: "write p99", Value: p99, Limit: 200, Below: true, Met: p99 < 200, Unit: "ms"},
		{Name: "rate held", Value: 999, Limit: 990, AtLeast: true, Met: true, Reported: true, Unit: "/s"},
		{Name: "share of windows with a p99 below 200 ms", Value: 100, Limit: 99, AtLeast: true, Met: true, Reported: true, Unit: "%"},
	}}}}
	o.Passed = o.Load.Passed()
	return r
}

func mixedRun() *Report {
	p99 := func(name string, ms float64) loadtest.Target {
		return loadtest.Target{Name: name, Value: ms, Limit: 200, Below: true, Met: true, Unit: "ms"}
	}

	r := reportOf(5, nil, "load-mixed")
	r.Outcomes[0].Load = &loadtest.Report{Results: []*loadtest.Result{
		{Scenario: loadtest.Mixed, Targets: []loadtest.Target{p99("write p99", 1), p99("read p99", 2)}},
		{Scenario: loadtest.Hotspot, Targets: []loadtest.Target{p99("write p99", 3)}},
	}}
	return r
}

func withCommand(r *Report, command string) *Report {
	r.Outcomes[0].Command = command
	return r
}

func TestThePageShowsTheNewestRunOfEachRow(t *testing.T) {
	const (
		whole5, whole6 = "results/2026-03-05-production-readiness-102030.md", "results/2026-03-06-production-readiness-102030.md"
		some5, some6   = "results/2026-03-05-production-readiness-rows-102030.md", "results/2026-03-06-production-readiness-rows-102030.md"
		windows        = ", and below 200 ms in 100 % of the windows"
	)
	all := reportOf(5, nil)
	noRate := sustainedRun(20)
	noRate.Outcomes[0].Load.Results[0].Targets[1].Name = "another"

	lostClaims := sustainedRun(300)
	scenario := lostClaims.Outcomes[0].Load.Results[0]
	scenario.Targets = slices.Insert(scenario.Targets, 0, loadtest.Target{Name: "claims lost", Value: 3, Note: "on one node"})

	for name, c := range map[string]struct {
		reports             []*Report
		row, figure, report string
	}{
		"nothing has run":  {nil, "restart", "**not run**", ""},
		"green":            {[]*Report{all}, "wal-recovery", "green", whole5},
		"then red":         {[]*Report{all, reportOf(6, []string{"restart"})}, "restart", "[**red**](" + whole6 + "#restart)", whole6},
		"then only others": {[]*Report{all, reportOf(6, nil, "port")}, "restart", "green", whole5},
		"fixed alone":      {[]*Report{reportOf(5, []string{"restart"}), reportOf(6, nil, "restart")}, "restart", "green", some6},
		"no hour":          {[]*Report{all}, "load-hour", "**not run**", ""},
		"the hour":         {[]*Report{hourOf(3), hourOf(4), all}, "load-hour", "green", "results/2026-03-04-load-hour-102030.md"},
		"a load":           {[]*Report{sustainedRun(20)}, "load-sustained", "green: p99 20 ms at 999 /s" + windows, some5},
		"a figure missing": {[]*Report{noRate}, "load-sustained", "green: the write p99 was 20 ms", some5},
		"a red load": {[]*Report{sustainedRun(300)}, "load-sustained",
			"[**red**](" + some5 + "#load-sustained): p99 300 ms at 999 /s" + windows +
				". It failed because the write p99 was 300 ms, and must be below 200 ms", some5},
		"a red count, and a red time": {[]*Report{lostClaims}, "load-sustained",
			"[**red**](" + some5 + "#load-sustained): p99 300 ms at 999 /s" + windows + ". It failed because the number of claims lost " +
				"was 3 (on one node), and must be at most 0; the write p99 was 300 ms, and must be below 200 ms", some5},
		"two scenarios": {[]*Report{mixedRun()}, "load-mixed",
			"green: under the mixed load, the p99 is 2 ms for reads and 1 ms for writes. With every claim on one question, it is 3 ms", some5},
		"another load": {[]*Report{withCommand(sustainedRun(20), loadTest+"--nodes 1")}, "load-sustained",
			"**not run in this form.** With `--nodes 1` it was green: p99 20 ms at 999 /s" + windows, some5},
		"another script": {[]*Report{withCommand(reportOf(5, nil, "port"), "true")}, "port", "**not run in this form.** With another command it was green", some5},
	} {
		t.Run(name, func(t *testing.T) {
			date := ""
			if c.report != "" {
				date = "[" + strings.TrimPrefix(c.report, "results/")[:10] + "](" + c.report + "), " + version.Number()
			}

			want := "| `" + c.row + "` | " + rowsByName()[c.row].Shows + " | " + c.figure + " | " + date + " |\n"
			if page := pageWith(t, c.reports...); !strings.Contains(page, want) {
				t.Errorf("want\n%sin\n%s", want, page)
			}
		})
	}
}

func TestAnAreaPassesOnlyIfAllItsRowsDo(t *testing.T) {
	day := func(d string) string { return "2026-03-" + d + ", " + version.Number() }
	all := reportOf(5, nil)

	for name, c := range map[string]struct {
		reports []*Report
		want    string
	}{
		"nothing has run": {nil, "**Incomplete.** 0 of 2 rows are green. Not run: `backup-drill`, `backup-damage`. | "},
		"green":           {[]*Report{all}, "Passed. 2 of 2 rows are green. | " + day("05")},
		"then red": {[]*Report{all, reportOf(6, []string{"backup-drill"}, "backup-drill")},
			"**Failed** in `backup-drill`. 1 of 2 rows are green. | " + day("05") + "; " + day("06")},
		"another command": {[]*Report{all, withCommand(reportOf(6, nil, "backup-drill"), "true")},
			"**Incomplete.** 1 of 2 rows are green. Not run: `backup-drill`. | " + day("05")},
	} {
		t.Run(name, func(t *testing.T) {
			want := "| " + areaBackup + " | " + c.want + " |\n"
			if page := pageWith(t, c.reports...); !strings.Contains(page, want) {
				t.Errorf("want\n%sin\n%s", want, page)
			}
		})
	}
}

// A name that load-test does not have would silently leave the page without that figure.
func TestFiguresNameTargetsOfLoadTest(t *testing.T) {
	source := mustRead(t, root+"/cmd/load-test/loadtest/targets.go") + mustRead(t, root+"/tests/bench/overloadbench/report.go") + `"write p99" "read p99"` // those are put together

	// These names are put together from several literals, each of which must exist.
	literals := strings.NewReplacer(
		"below 200 ms", "below %g ms",
		" at 2 times the capacity from ", "| at %g times the capacity from %s|",
		" at 3 times the capacity from ", "| at %g times the capacity from %s|",
		loadtest.Mixed+": ", "",
		loadtest.Hotspot+": ", "",
	)

	for _, r := range rowsByName() {
		for _, name := range placeholder.FindAllString(r.Figure, -1) {
			parts := strings.Split(literals.Replace(strings.Trim(name, "{}")), "|")
			if slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(source, `"`+part+`"`) }) {
				t.Errorf("row %s shows %s, which is no target of load-test", r.Name, name)
			}
		}
	}
}

func TestThePageBeginsWithTheAreasAndIsShort(t *testing.T) {
	const mostWords, mostBeforeTheTable = 1500, 60
	page := mustRead(t, root+"/uat/production-readiness/README.md")

	// The tables that are written by hand count too, so that prose cannot hide in them.
	prose := regexp.MustCompile(`(?s)<!-- [a-z ]+: written by .*?<!-- end of [a-z ]+ -->`).ReplaceAllString(page, "")
	if words := len(strings.Fields(strings.ReplaceAll(prose, "|", " "))); words > mostWords {
		t.Errorf("the page has %d words beside its generated tables, and may have %d", words, mostWords)
	}

	before, rest, _ := strings.Cut(page, "\n|")
	if words := len(strings.Fields(before)); words > mostBeforeTheTable {
		t.Errorf("%d words come before the first table, and only %d may", words, mostBeforeTheTable)
	}

	areas, rest, _ := strings.Cut(rest, "\n\n")
	for _, r := range rowsOnPage(false) {
		if strings.Count(areas, "| "+r.Area+" |") != 1 {
			t.Errorf("the first table must have one line for the area %s", r.Area)
		}
	}

	_, rest, _ = strings.Cut(rest, "\n|")
	second, _, _ := strings.Cut(rest, "\n\n")
	for name, r := range rowsByName() {
		if strings.Contains(second, "| `"+name+"` |") == r.Own {
			t.Errorf("the second table must have the required rows and no others, which is not so for %s", name)
		}
	}
}
