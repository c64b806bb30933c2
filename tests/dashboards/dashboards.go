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
	"strconv"
	"strings"
)

// Panel is a panel, or a row, of a dashboard.
type Panel struct {
	ID      int
	Type    string
	Title   string
	Targets []Target
	// FieldConfig says how Grafana shows the panel's values.
	FieldConfig json.RawMessage
	Options     struct{ TextMode string }
	GridPos     struct{ X, Y, W, H int }
	// Panels are those of a row that is collapsed.
	Panels []Panel
}

// Target is one query of a panel.
type Target struct {
	RefID        string
	Expr         string
	LegendFormat string
	Instant      bool
}

// Panels are the panels of a dashboard's file, among them its rows, and the panels of collapsed rows.
func Panels(path string) ([]Panel, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var d struct{ Panels []Panel }
	if err := json.Unmarshal(raw, &d); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}

	var all []Panel
	for _, p := range d.Panels {
		all = append(append(all, p), p.Panels...)
	}
	return all, nil
}

// Fill puts values in the place of Grafana's variables. They choose the cluster that has no labels.
func Fill(expr string) string {
	return strings.NewReplacer("$__rate_interval", "5m", "$instance", ".*", "$namespace", "", "$cluster", "").Replace(expr)
}

// WithZeros returns a query without the " > 0" at its end that hides its zeros.
func WithZeros(expr string) string { return strings.TrimSuffix(expr, " > 0") }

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
