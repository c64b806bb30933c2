package dashboards_test

import (
	"cmp"
	"encoding/json"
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
		for i := range twin.Targets {
			twin.Targets[i].Expr = strings.ReplaceAll(twin.Targets[i].Expr, `, instance=~"$instance"`, "")
		}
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

// In "a unless b > 0" the comparison hides no zeros, and without it the query never has an answer.
func TestShowingTheZerosOfAQueryExcludesNothingMore(t *testing.T) {
	for name := range shape {
		for title, p := range panelsOf(t, name) {
			for _, target := range p.Targets {
				expr := dashboards.WithZeros(target.Expr)
				parsed, err := metricsql.Parse(dashboards.Fill(expr))
				if err != nil {
					t.Fatalf("%s, %s: %v", name, title, err)
				}

				outermost, is := parsed.(*metricsql.BinaryOpExpr)
				if is && outermost.Op == "unless" && expr != target.Expr {
					t.Errorf("%s, %s: put parentheses around what follows unless", name, title)
				}
			}
		}
	}
}

func TestTheNightlyRunExpectsThreeNodesThatKeepUp(t *testing.T) {
	workflow := readText(t, "../../.github/workflows/nightly.yml")
	asked := regexp.MustCompile(`(?s)select\(\.title == "([^"]+)"\).* == \[(\d+), \d+, \d+\]`).FindStringSubmatch(workflow)
	if asked == nil {
		t.Fatal("it asks for no panel")
	}

	title, value := asked[1], asked[2]
	meaning := regexp.MustCompile(`"` + value + `":\s*\{\s*"text":\s*"keeps up"`)
	if !meaning.Match(panelsOf(t, "stemedb-overview.json")[title].FieldConfig) {
		t.Errorf(`the overview has no panel %q that shows %s as "keeps up"`, title, value)
	}
}

func TestGrafanasPackageHasTheMajorVersionThatComposeRuns(t *testing.T) {
	image := regexp.MustCompile(`grafana/grafana:([0-9]+\.)`).FindStringSubmatch(readText(t, "../../docker-compose.yml"))
	if image == nil || !strings.Contains(readText(t, "display/package.json"), `"@grafana/data": "`+image[1]) {
		t.Errorf("display/package.json does not pin @grafana/data to the major version of %q", image)
	}
}

func startGrafana(t *testing.T) *dashboards.Grafana {
	t.Helper()
	if !dashboards.GrafanaInstalled() {
		suite.Missing(t, "Grafana's package is not installed: run make test-dashboards")
	}
	return dashboards.StartGrafana(t)
}

// These are values that a test of a real cluster does not reach.
func TestWhatGrafanaMakesOfValues(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()
	grafana, panels := startGrafana(t), panelsOf(t, "stemedb-cluster.json")
	const hour, day = 3600, 24 * 3600
	for _, test := range []struct {
		panel string
		value float64
		want  string
	}{
		{"Keeping up", 9, "a: cannot catch up (red)"},
		{"Keeping up over time", 9, "a: cannot catch up (red)"},
		{"Keeping up over time", 10, "a: not healthy (orange)"},
		{"Lag", 0.25, "a: 250 ms"},
		{"Lag", 90, "a: 1.50 mins"},
		{"Recent troubles", 1, "a (orange)"},
		{"Snapshots being sent", 0.42, "a: 42%"},
		{"Age of the last backup", 2 * hour, "2 hours (green)"},
		{"Age of the last backup", 26 * hour, "1 day (orange)"},
		{"Age of the last backup", 3 * day, "3 days (red)"},
		{"Certificates expire in", 20 * day, "a: 2 weeks (orange)"},
		{"Certificates expire in", -hour, "a: 1 hour ago (red)"},
		{"Free disk", 0.125, "a: 12.5%"},
	} {
		got, err := grafana.Display(panels[test.panel], []dashboards.Value{{RefID: "A", Name: "a", Labels: map[string]string{"instance": "a"}, Number: &test.value}})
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

// A window of 1440 × 900 shows 19 lines of Grafana's grid.
func TestTheFirstScreenSaysWhetherItIsWellAndFast(t *testing.T) {
	for name := range shape {
		var queries string
		for _, p := range panelsOf(t, name) {
			if p.GridPos.Y+p.GridPos.H > 19 {
				continue
			}

			queries += p.Targets[0].Expr + p.Targets[len(p.Targets)-1].Expr
			if strings.HasPrefix(p.Title, "Write latency") && !strings.Contains(string(p.FieldConfig), `"value": 0.2}`) {
				t.Errorf("%s: %s has no line at 200 ms", name, p.Title)
			}
		}

		for _, metric := range []string{
			"stemedb_cluster_is_leader", "ALERTS", "stemedb_sync_lag_seconds", "stemedb_queries_total", "stemedb_http_failures_total",
			"stemedb_write_latency_seconds_bucket", "stemedb_query_latency_seconds_bucket",
		} {
			if !strings.Contains(queries, metric) {
				t.Errorf("the first screen of %s lacks %s", name, metric)
			}
		}
	}
}

func TestEachNodeHasItsOwnColourInEveryChart(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()
	grafana := startGrafana(t)
	nodes := []string{"10.0.0.1:18180", "[::1]:18180", "db", "db-2", "eu.db", "node1", "node10"}

	colourOf, nodeOf := map[string]string{}, map[string]string{}
	check := func(p dashboards.Panel, target dashboards.Target, node string) {
		// Each is asked about alone, since a chart may lack any of the others.
		shown, err := grafana.Format(p, []dashboards.Value{target.Value(dashboards.Series{Labels: map[string]string{"instance": node}}, nodes)})
		if err != nil {
			t.Fatal(err)
		}

		name, colour := shown[0].Name, shown[0].Colour
		colourOf[node] = cmp.Or(colourOf[node], colour)
		nodeOf[colour] = cmp.Or(nodeOf[colour], node)
		if colour == "" || colourOf[node] != colour || nodeOf[colour] != node || !strings.HasPrefix(name, node) || strings.Contains(name, ",") {
			t.Errorf("%s shows %s as %q in %q; the colours so far are %v", p.Title, node, name, colour, colourOf)
		}
	}

	for name := range shape {
		for _, p := range panelsOf(t, name) {
			for _, target := range p.Targets {
				if p.Type != "timeseries" || !strings.Contains(target.LegendFormat, "{{instance}}") {
					continue
				}
				for _, node := range nodes {
					check(p, target, node)
				}
			}
		}
	}
	if len(nodeOf) != len(nodes) {
		t.Errorf("the colours are %v", nodeOf)
	}
}

func TestAFiringAlertLinksToItsRunbook(t *testing.T) {
	panel := panelsOf(t, "stemedb-overview.json")["Firing alerts"]
	var config struct {
		Overrides []struct {
			Matcher    struct{ Options string }
			Properties []struct{ Value []struct{ URL string } }
		}
	}
	if err := json.Unmarshal(panel.FieldConfig, &config); err != nil {
		t.Fatal(err)
	}

	var file ruleFile
	readYAML(t, rules, &file)
	for _, r := range file.Groups[0].Rules {
		var links []string
		for _, override := range config.Overrides {
			if regexp.MustCompile(strings.Trim(override.Matcher.Options, "/")).MatchString(r.Alert + " node1") {
				links = append(links, override.Properties[0].Value[0].URL)
			}
		}

		want := "${runbooks:raw}/" + filepath.Base(r.Annotations["runbook"])
		if !slices.Equal(links, []string{want}) {
			t.Errorf("%s links to %q, want %s: correct the overrides of Firing alerts in both dashboards", r.Alert, links, want)
		}
	}
}
