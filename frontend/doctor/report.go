package doctor

import (
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// Report is what a node says about itself when another node asks, for the console's cluster
// page. It holds what Look would find out over HTTP. Nodes of different versions exchange it
// as JSON, so fields may be added but not changed.
type Report struct {
	// URL is where the node serves HTTP.
	URL     string       `json:"url"`
	Health  v1.Health    `json:"health"`
	Ready   v1.Readiness `json:"ready"`
	Cluster v1.Cluster   `json:"cluster"`
	// Metrics are in Prometheus' text format.
	Metrics string `json:"metrics"`
	// Open says that the node answers without an API key.
	Open bool `json:"open"`
	// Clock is the node's time when it made the report.
	Clock time.Time `json:"clock"`
}

// Sighting turns a report into what Diagnose judges. The two times are by this machine's clock.
func (r *Report) Sighting(asked, answered time.Time) Sighting {
	return Sighting{
		URL: r.URL, Health: &r.Health, Ready: &r.Ready, Cluster: &r.Cluster, Open: r.Open,
		Metrics: samples([]byte(r.Metrics)), Ahead: r.Clock.Sub(asked.Add(answered.Sub(asked) / 2)),
	}
}
