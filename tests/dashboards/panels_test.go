package dashboards_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/VictoriaMetrics/metricsql"

	"github.com/stemedb/stemedb/tests/dashboards"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// panelsOf returns the panels of a dashboard by their titles, without its rows.
func panelsOf(t *testing.T, name string) map[string]dashboards.Panel {
	t.Helper()
	all, err := dashboards.Panels(filepath.Join(folder, name))
	if err != nil {
		t.Fatal(err)
	}
	panels := map[string]dashboards.Panel{}
	for _, p := range all {
		if p.Type != "row" {
			panels[p.Title] = p
		}
	}
	return panels
}

func readText(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// A runbook names panels as in "the panel *A*" or "the panels *A*, *B* and *C*".
var (
	panelMention = regexp.MustCompile(`panels?((?:,? (?:and )?\*[^*]+\*)+)`)
	emphasized   = regexp.MustCompile(`\*([^*]+)\*`)
)

// An alert leads to every runbook, as TestEveryAlertHasARunbookAndATest shows.
func TestARunbookLeadsToEveryPanelOutsideTheOverview(t *testing.T) {
	overview, cluster := panelsOf(t, "stemedb-overview.json"), panelsOf(t, "stemedb-cluster.json")
	pages, err := filepath.Glob("../../docs/runbooks/*.md")
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]bool{}
	for _, page := range pages {
		text := strings.Join(strings.Fields(readText(t, page)), " ")
		for _, mention := range panelMention.FindAllStringSubmatch(text, -1) {
			for _, match := range emphasized.FindAllStringSubmatch(mention[1], -1) {
				title := match[1]
				named[title] = true
				if overview[title].Title == "" && cluster[title].Title == "" {
					t.Errorf("%s names the panel %q, which no dashboard has", page, title)
				}
			}
		}
	}
	for title := range cluster {
		if overview[title].Title == "" && !named[title] {
			t.Errorf("no runbook names the panel %q: say where it helps, or remove it", title)
		}
	}
}

func TestAllPanelsJudgeANodeAlike(t *testing.T) {
	overview, cluster := panelsOf(t, "stemedb-overview.json"), panelsOf(t, "stemedb-cluster.json")
	for title, p := range overview {
		twin, both := cluster[title]
		if both && (!slices.Equal(p.Targets, twin.Targets) || string(p.FieldConfig) != string(twin.FieldConfig)) {
			t.Errorf("the panel %q differs between the dashboards", title)
		}
	}
	overTime := strings.ReplaceAll(cluster["Keeping up over time"].Targets[0].Expr, `, instance=~"$instance"`, "")
	if !strings.Contains(overTime, overview["Keeping up"].Targets[0].Expr) {
		t.Error("Keeping up over time does not use the query of Keeping up")
	}
}

func TestEveryQueryReadsOnlyTheChosenCluster(t *testing.T) {
	for name := range shape {
		for _, variable := range []string{"namespace", "cluster"} {
			if !strings.Contains(readText(t, filepath.Join(folder, name)), `"name": "`+variable+`"`) {
				t.Errorf("%s has no variable %s", name, variable)
			}
		}

		for title, p := range panelsOf(t, name) {
			for _, target := range p.Targets {
				parsed, err := metricsql.Parse(strings.ReplaceAll(target.Expr, "$__rate_interval", "5m"))
				if err != nil {
					t.Fatalf("%s, %s: %v", name, title, err)
				}

				metricsql.VisitAll(parsed, func(e metricsql.Expr) {
					selector, is := e.(*metricsql.MetricExpr)
					if is && !strings.Contains(string(e.AppendString(nil)), `namespace="$namespace",cluster="$cluster"`) {
						t.Errorf(`%s, %s: %s lacks namespace="$namespace", cluster="$cluster"`, name, title, nameOf(selector))
					}
				})
			}
		}
	}
}

func TestGrafanasPackageHasTheMajorVersionThatComposeRuns(t *testing.T) {
	image := regexp.MustCompile(`grafana/grafana:([0-9]+\.)`).FindStringSubmatch(readText(t, "../../docker-compose.yml"))
	if image == nil || !strings.Contains(readText(t, "display/package.json"), `"@grafana/data": "`+image[1]) {
		t.Errorf("display/package.json does not pin @grafana/data to the major version of %q", image)
	}
}

// These are values that a test of a real cluster does not reach.
func TestWhatGrafanaMakesOfValues(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	if !dashboards.GrafanaInstalled() {
		suite.Missing(t, "Grafana's package is not installed: run make test-dashboards")
	}
	t.Parallel()
	grafana, panels := dashboards.StartGrafana(t), panelsOf(t, "stemedb-cluster.json")
	const hour, day = 3600, 24 * 3600
	for _, test := range []struct {
		panel string
		value float64
		want  string
	}{
		{"Keeping up", 9, "a: cannot catch up (red)"},
		{"Keeping up over time", 9, "a: cannot catch up (red)"},
		{"Keeping up over time", 10, "a: not healthy (orange)"},
		{"Lag in seconds", 0.25, "a: 250 ms (blue)"},
		{"Lag in seconds", 90, "a: 1.50 mins (orange)"},
		{"Snapshots being sent", 0.42, "a: 42%"},
		{"Age of the last backup", 2 * hour, "2 hours (green)"},
		{"Age of the last backup", 26 * hour, "1 day (orange)"},
		{"Age of the last backup", 3 * day, "3 days (red)"},
		{"Certificates expire in", 20 * day, "a: 2 weeks (orange)"},
		{"Certificates expire in", -hour, "a: 1 hour ago (red)"},
		{"Free disk", 0.125, "a: 12.5%"},
	} {
		got, err := grafana.Display(panels[test.panel], []dashboards.Value{{RefID: "A", Name: "a", Number: &test.value}})
		if err != nil || !slices.Equal(got, []string{test.want}) {
			t.Errorf("%s shows %v as %q (%v), want %q", test.panel, test.value, got, err, test.want)
		}
	}
	for _, name := range []string{"stemedb-overview.json", "stemedb-cluster.json"} {
		for title, p := range panelsOf(t, name) {
			got, err := grafana.Display(p, nil)
			if err != nil || !strings.HasPrefix(got[0], "no") || strings.Contains(got[0], "green") {
				t.Errorf("without data, %s shows %q (%v)", title, got, err)
			}
		}
	}
}
