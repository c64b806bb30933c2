package alerts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/VictoriaMetrics/metricsql"
	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// promtool is where scripts/debian-programs.sh puts it.
const promtool = "../../.cache/debian/prometheus/root/usr/bin/promtool"

// testFile is a file of unit tests for promtool.
type testFile struct {
	RuleFiles          []string `yaml:"rule_files"`
	EvaluationInterval string   `yaml:"evaluation_interval"`
	Tests              []unitTest
}

type unitTest struct {
	Name     string
	Interval string
	Inputs   []input `yaml:"input_series"`
	Checks   []struct {
		Time   string `yaml:"eval_time"`
		Alert  string `yaml:"alertname"`
		Alerts []struct {
			Labels      map[string]string `yaml:"exp_labels"`
			Annotations map[string]string `yaml:"exp_annotations"`
		} `yaml:"exp_alerts"`
	} `yaml:"alert_rule_test"`
}

type input struct{ Series, Values string }

// healthySeries is a line of testdata/healthy.yml.
type healthySeries struct {
	Series    string
	Value     float64
	PerSecond float64 `yaml:"per_second"`
}

func (s healthySeries) metric() string {
	name, _, _ := strings.Cut(s.Series, "{")
	return name
}

// inputs returns the series for every node of a cluster that has these labels.
func (s healthySeries) inputs(labels string, interval, length time.Duration) (inputs []input) {
	series := withLabels(s.Series, labels)
	if !strings.Contains(series, "job=") {
		series = withLabels(series, `job="stemedb"`)
	}

	values := fmt.Sprintf("%f+%fx%d", s.Value, s.PerSecond*interval.Seconds(), length/interval+1)
	if strings.Contains(series, "instance=") {
		return []input{{series, values}}
	}
	for _, node := range []string{"a", "b", "c"} {
		inputs = append(inputs, input{withLabels(series, `instance="`+node+`"`), values})
	}
	return inputs
}

func withLabels(series, labels string) string {
	name, rest, found := strings.Cut(series, "{")
	if !found {
		return name + "{" + labels + "}"
	}
	return name + "{" + labels + ", " + rest
}

func metricsOf(t *testing.T, rules ...rule) (names []string) {
	t.Helper()
	for _, r := range rules {
		metricsql.VisitAll(parse(t, r.Expr), func(e metricsql.Expr) {
			if selector, is := e.(*metricsql.MetricExpr); is {
				names = append(names, selector.LabelFilterss[0][0].Value)
			}
		})
	}
	return names
}

func duration(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func writeYAML(t *testing.T, path string, content any) {
	t.Helper()
	raw, err := yaml.Marshal(content)
	if err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(path, raw, 0o600); err != nil {
		t.Fatal(err)
	}
}

// besideHealthyClusters gives the cluster of a test labels, and adds two healthy clusters. It returns the
// rules that the test checks, since evaluating the others would only take time.
func besideHealthyClusters(t *testing.T, test *unitTest, rules []rule, healthy []healthySeries) (checked []rule) {
	t.Helper()
	for i := range test.Inputs {
		test.Inputs[i].Series = withLabels(test.Inputs[i].Series, `namespace="production", cluster="east"`)
	}

	var length time.Duration
	alerts := map[string]bool{}
	for _, check := range test.Checks {
		length = max(length, duration(t, check.Time))
		alerts[check.Alert] = true
		for _, alert := range check.Alerts {
			alert.Labels["namespace"], alert.Labels["cluster"] = "production", "east"
		}
	}
	checked = slices.DeleteFunc(slices.Clone(rules), func(r rule) bool { return !alerts[r.Alert] })

	used := metricsOf(t, checked...)
	for _, s := range healthy {
		if !slices.Contains(used, s.metric()) {
			continue
		}
		for _, labels := range []string{`namespace="staging", cluster="east"`, `namespace="production", cluster="west"`} {
			test.Inputs = append(test.Inputs, s.inputs(labels, duration(t, test.Interval), length)...)
		}
	}
	return checked
}

func TestTheHealthyClusterHasEveryMetricOfTheRules(t *testing.T) {
	var healthy []healthySeries
	readYAML(t, "testdata/healthy.yml", &healthy)

	for _, r := range readRules(t) {
		for _, name := range metricsOf(t, r) {
			if !slices.ContainsFunc(healthy, func(s healthySeries) bool { return s.metric() == name }) {
				t.Errorf("%s uses %s: add what a healthy cluster shows of it to tests/alerts/testdata/healthy.yml", r.Alert, name)
			}
		}
	}
}

// Exactly the same alerts must fire, and each must name the cluster that it is about.
func TestEveryUnitTestPassesBesideHealthyClusters(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	if _, err := os.Stat(promtool); err != nil {
		suite.Missing(t, "promtool is not installed: run make rules")
	}

	var healthy []healthySeries
	readYAML(t, "testdata/healthy.yml", &healthy)
	originals, err := filepath.Glob(folder + "*_test.yml")
	if err != nil {
		t.Fatal(err)
	}

	rules, dir := readRules(t), t.TempDir()
	var paths []string
	for _, original := range originals {
		var file testFile
		readYAML(t, original, &file)
		for _, test := range file.Tests {
			checked := besideHealthyClusters(t, &test, rules, healthy)

			name := filepath.Join(dir, fmt.Sprint(len(paths)))
			writeYAML(t, name+".yml", ruleFile{[]ruleGroup{{"stemedb", checked}}})
			writeYAML(t, name+"_test.yml", testFile{[]string{name + ".yml"}, file.EvaluationInterval, []unitTest{test}})
			paths = append(paths, name+"_test.yml")
		}
	}

	output, err := exec.CommandContext(t.Context(), promtool, append([]string{"test", "rules"}, paths...)...).CombinedOutput()
	if err != nil {
		t.Errorf("promtool: %v\n%s", err, output)
	}
}
