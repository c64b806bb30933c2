package dashboards

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Panel is a panel, or a row, of a dashboard.
type Panel struct {
	Type        string
	Title       string
	Targets     []Target
	FieldConfig struct{ Defaults Display }
	Options     struct{ TextMode string }
}

// Display is how a panel shows its values.
type Display struct {
	Unit, NoValue string
	Color         struct{ Mode string }
	Thresholds    struct {
		Steps []struct {
			Color string
			Value *float64
		}
	}
	Mappings []struct{ Options map[string]json.RawMessage }
}

// Target is one query of a panel.
type Target struct {
	Expr         string
	LegendFormat string
	Instant      bool
}

// Panels are the panels of a dashboard's file, rows among them.
func Panels(path string) ([]Panel, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var d struct{ Panels []Panel }
	if err := json.Unmarshal(raw, &d); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return d.Panels, nil
}

// Fill puts values in the place of Grafana's variables.
func Fill(expr string) string {
	return strings.NewReplacer("$__rate_interval", "5m", "$instance", ".*").Replace(expr)
}

// Series is one series in an answer of Prometheus.
type Series struct {
	Labels map[string]string
	Value  float64
}

// Ask puts the query of a panel to the Prometheus at a URL, and returns the series that are finite numbers.
func Ask(ctx context.Context, base, expr string) (found []Series, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/api/v1/query?query="+url.QueryEscape(Fill(expr)), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct {
		Error string
		Data  struct {
			Result []struct {
				Metric map[string]string
				Value  [2]any
			}
		}
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return nil, err
	}
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	for _, series := range answer.Data.Result {
		text, _ := series.Value[1].(string)
		if v, err := strconv.ParseFloat(text, 64); err == nil && !math.IsNaN(v) && !math.IsInf(v, 0) {
			found = append(found, Series{series.Metric, v})
		}
	}
	return found, nil
}

var labelInLegend = regexp.MustCompile(`\{\{(.*?)\}\}`)

// Shows returns what Grafana would show in a panel now: a sorted line for each series, such as
// "node1: down (red)", or the text for no value. The lines of a graph have no colour.
func (p Panel) Shows(ctx context.Context, base string) (lines []string, err error) {
	for _, target := range p.Targets {
		found, err := Ask(ctx, base, target.Expr)
		if err != nil {
			return nil, fmt.Errorf("panel %q: %w", p.Title, err)
		}
		for _, series := range found {
			line := strings.TrimSpace(labelInLegend.ReplaceAllStringFunc(target.LegendFormat, func(label string) string { return series.Labels[strings.Trim(label, "{}")] }))
			text, colour := p.FieldConfig.Defaults.of(series.Value)
			if p.Options.TextMode != "name" {
				line += ": " + text
			}
			if p.Type != "timeseries" {
				line += " (" + colour + ")"
			}
			lines = append(lines, line)
		}
	}
	if slices.Sort(lines); lines == nil {
		lines = []string{p.FieldConfig.Defaults.NoValue}
	}
	return lines, nil
}

// of returns the text and the colour of a value. A mapping outranks the thresholds.
func (d Display) of(value float64) (text, colour string) {
	shown := struct{ Text, Color string }{Text: strconv.FormatFloat(value, 'f', -1, 64)}
	for _, step := range d.Thresholds.Steps {
		if step.Value == nil || value >= *step.Value {
			shown.Color = step.Color
		}
	}
	for _, m := range d.Mappings {
		if mapped := m.Options[shown.Text]; mapped != nil && json.Unmarshal(mapped, &shown) == nil {
			break
		}
	}
	return shown.Text, shown.Color
}
