package alerts

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/VictoriaMetrics/metricsql"
	"go.yaml.in/yaml/v3"
)

const folder = "../../deploy/prometheus/"

// clusterLabels tell clusters apart.
var clusterLabels = []string{"namespace", "cluster"}

type rule struct {
	Alert string
	Expr  string
	Rest  map[string]any `yaml:",inline"`
}

type ruleGroup struct {
	Name  string
	Rules []rule
}

type ruleFile struct{ Groups []ruleGroup }

func readYAML(t *testing.T, path string, into any) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	if err := yaml.Unmarshal(raw, into); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}

func readRules(t *testing.T) (rules []rule) {
	t.Helper()
	var file ruleFile
	readYAML(t, folder+"rules.yml", &file)
	for _, group := range file.Groups {
		rules = append(rules, group.Rules...)
	}
	return rules
}

func parse(t *testing.T, expr string) metricsql.Expr {
	t.Helper()
	parsed, err := metricsql.Parse(expr)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return parsed
}

// keepsClusters reports whether a clause such as `by (…)` or `ignoring (…)` keeps the labels of a cluster.
func keepsClusters(clause metricsql.ModifierExpr) bool {
	listsKept := slices.Contains([]string{"by", "on"}, strings.ToLower(clause.Op))
	for _, label := range clusterLabels {
		if slices.Contains(clause.Args, label) != listsKept {
			return false
		}
	}
	return true
}

// mixingClusters returns the parts of an expression that would mix the series of different clusters.
func mixingClusters(expr metricsql.Expr) (parts []string) {
	metricsql.VisitAll(expr, func(e metricsql.Expr) {
		mixes := false
		switch e := e.(type) {
		case *metricsql.AggrFuncExpr:
			mixes = e.Modifier.Op == "" || !keepsClusters(e.Modifier)
		case *metricsql.BinaryOpExpr:
			mixes = !keepsClusters(e.GroupModifier)
		case *metricsql.FuncExpr:
			mixes = e.Name == "scalar" || e.Name == "vector"
		}
		if mixes {
			parts = append(parts, string(e.AppendString(nil)))
		}
	})
	return parts
}

func TestEveryRuleKeepsTheLabelsOfItsCluster(t *testing.T) {
	for _, r := range readRules(t) {
		for _, part := range mixingClusters(parse(t, r.Expr)) {
			t.Errorf("%s mixes clusters, because this does not keep namespace and cluster: %s", r.Alert, part)
		}
	}
}

func TestWhatMixesClusters(t *testing.T) {
	for expr, want := range map[string]bool{
		"a / b > 1":                               false,
		"max by (cluster, peer, namespace) (a)":   false,
		"max without (instance) (a)":              false,
		"a and on (namespace, cluster) b":         false,
		"a / ignoring (code) b":                   false,
		"max(a)":                                  true,
		"max by (namespace) (a)":                  true,
		"max by (cluster) (a)":                    true,
		"max without (cluster) (a)":               true,
		"a unless on () b":                        true,
		"a and on (namespace, instance) b":        true,
		"a / ignoring (namespace) b":              true,
		"a or vector(0)":                          true,
		"a > scalar(b)":                           true,
		"max_over_time((time() - max(a))[1h:1m])": true,
	} {
		if got := mixingClusters(parse(t, expr)); len(got) > 0 != want {
			t.Errorf("%s mixes clusters in %q", expr, got)
		}
	}
}

func TestAlertmanagerKeepsClustersApart(t *testing.T) {
	var config struct {
		Route struct {
			GroupBy []string `yaml:"group_by"`
		}
		InhibitRules []struct{ Equal []string } `yaml:"inhibit_rules"`
	}
	readYAML(t, "../../deploy/alertmanager/alertmanager.yml", &config)

	lists := [][]string{config.Route.GroupBy}
	for _, inhibit := range config.InhibitRules {
		lists = append(lists, inhibit.Equal)
	}
	for _, labels := range lists {
		if !keepsClusters(metricsql.ModifierExpr{Op: "by", Args: labels}) {
			t.Errorf("alerts are grouped or inhibited by %v, which lacks namespace or cluster", labels)
		}
	}
}
