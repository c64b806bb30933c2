package httpapi

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

type metrics struct {
	requests *prometheus.CounterVec
	queries  *prometheus.CounterVec
	latency  *prometheus.HistogramVec
	backedUp prometheus.Gauge
}

func newMetrics(config Config) (*metrics, error) {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "stemedb_http_requests_total",
			Help: "HTTP requests answered by this node, by route pattern and status code. Requests that match no route have the route unmatched.",
		}, []string{"route", "code"}),
		queries: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "stemedb_queries_total",
			Help: "Reads of claims that this node answered or failed to answer, by endpoint; a watch counts when it begins. Requests that were refused before that, for want of a key, by a limit or for an unknown parameter, are not counted.",
		}, []string{"endpoint"}),
		latency: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "stemedb_query_latency_seconds",
			Help:    "Time to answer a read of claims, waiting for its consistency included, by endpoint. Watches, which do not end, have none.",
			Buckets: prometheus.ExponentialBuckets(0.00025, 2, 16),
		}, []string{"endpoint"}),
		backedUp: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "stemedb_backup_last_sent_timestamp_seconds",
			Help: "Unix time at which this node last finished sending a full backup to a client, such as stemectl on a timer; 0 if it has sent none since it started.",
		}),
	}
	for _, c := range []prometheus.Collector{m.requests, m.queries, m.latency, m.backedUp} {
		if err := config.Registerer.Register(c); err != nil {
			return nil, fmt.Errorf("httpapi: register the metrics of HTTP: %w", err)
		}
	}
	return m, nil
}

// asked counts a read that began at a time and is answered now.
func (m *metrics) asked(endpoint string, began time.Time) {
	m.queries.WithLabelValues(endpoint).Inc()
	m.latency.WithLabelValues(endpoint).Observe(time.Since(began).Seconds())
}
