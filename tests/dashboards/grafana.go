package dashboards

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// displayFolder holds the script that calls Grafana's package. The path is that from any package in tests.
const displayFolder = "../dashboards/display"

// Grafana is a Node process in which Grafana's own code turns values into texts and colours. It is
// for one goroutine at a time.
type Grafana struct {
	requests *json.Encoder
	answers  *json.Decoder
}

// GrafanaInstalled reports whether `make test-dashboards` has run.
func GrafanaInstalled() bool {
	_, err := os.Stat(filepath.Join(displayFolder, "node_modules", ".package-lock.json"))
	return err == nil
}

// StartGrafana starts the process and waits until it answers. It ends with the test.
func StartGrafana(t testing.TB) *Grafana {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "node", filepath.Join(displayFolder, "display.js"))
	cmd.Stderr = t.Output()
	var requests io.Writer
	answers, err := cmd.StdoutPipe()
	if err == nil {
		requests, err = cmd.StdinPipe()
	}
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatalf("start Grafana's package under Node: %v", err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	g := &Grafana{requests: json.NewEncoder(requests), answers: json.NewDecoder(answers)}
	// Loading the package takes long on a busy machine, and must not count against a test's first wait.
	err = g.requests.Encode(map[string]any{"values": []Value{}})
	if err == nil {
		err = g.answers.Decode(new([]any))
	}
	if err != nil {
		t.Fatalf("display.js does not answer: %v: run make test-dashboards", err)
	}
	return g
}

// Value is the newest value of a series in a panel.
type Value struct {
	// RefID names the query that has returned the series, and Name is its legend.
	RefID  string            `json:"refId"`
	Name   string            `json:"name"`
	Labels map[string]string `json:"labels"`
	// Number is nil if the panel has no data.
	Number *float64 `json:"value"`
}

// Value gives a series of the query its legend. nodes are the instances of the cluster, in order.
func (t Target) Value(s Series, nodes []string) Value {
	legend := strings.ReplaceAll(t.LegendFormat, "${nodes:csv}", strings.Join(nodes, ","))
	name := labelInLegend.ReplaceAllStringFunc(legend, func(label string) string { return s.Labels[strings.Trim(label, "{}")] })
	return Value{RefID: t.RefID, Name: strings.TrimSpace(name), Labels: s.Labels, Number: &s.Value}
}

var labelInLegend = regexp.MustCompile(`\{\{(.*?)\}\}`)

// Shown is what Grafana makes of a value. Colour is empty if it comes from a palette.
type Shown struct{ Name, Text, Colour string }

// Format applies a panel's field configuration to values.
func (g *Grafana) Format(p Panel, values []Value) ([]Shown, error) {
	if err := g.requests.Encode(map[string]any{"fieldConfig": p.FieldConfig, "values": values}); err != nil {
		return nil, fmt.Errorf("panel %q: ask display.js: %w", p.Title, err)
	}

	var shown []Shown
	if err := g.answers.Decode(&shown); err != nil {
		return nil, fmt.Errorf("panel %q: display.js has not answered: %w", p.Title, err)
	}
	return shown, nil
}

// Display returns a sorted line for each value, such as "node1: down (red)". The colours of a chart only
// tell its series apart, so they are left out.
func (g *Grafana) Display(p Panel, values []Value) ([]string, error) {
	if len(values) == 0 {
		values = []Value{{}}
	}
	shown, err := g.Format(p, values)
	if err != nil {
		return nil, err
	}

	lines := make([]string, len(shown))
	for i, s := range shown {
		switch {
		case values[i].Number == nil || p.Options.TextMode == "value":
			lines[i] = s.Text
		case p.Options.TextMode == "name":
			lines[i] = s.Name
		default:
			lines[i] = s.Name + ": " + s.Text
		}
		if p.Type != "timeseries" {
			lines[i] += " (" + s.Colour + ")"
		}
	}
	slices.Sort(lines)
	return lines, nil
}

// Shows returns what a panel displays now, with the data of the Prometheus at a URL.
func (g *Grafana) Shows(ctx context.Context, p Panel, prometheus string) ([]string, error) {
	var values []Value
	for _, target := range p.Targets {
		found, err := Ask(ctx, prometheus, target.Expr)
		if err != nil {
			return nil, fmt.Errorf("panel %q: %w", p.Title, err)
		}
		for _, series := range found {
			values = append(values, target.Value(series, nil))
		}
	}
	return g.Display(p, values)
}
