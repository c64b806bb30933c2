package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// writeTarget is the p99 of writes, in seconds, that the production checklist demands. A bucket ends there, so that
// the estimated p99 is on the right side of it.
const writeTarget = 0.2

type metrics struct {
	requests *prometheus.CounterVec
	failures *prometheus.CounterVec
	writes   prometheus.Histogram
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
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "stemedb_http_failures_total",
			Help: "Requests that this node refused or failed to answer, by the code of the problem. Probes and answers with status 404 are not counted.",
		}, []string{"cause"}),
		writes: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "stemedb_write_latency_seconds",
			Help:    "Time from the arrival of a request that writes claims or other records until its answer or failure. Requests that were refused for want of a key, by a limit or for overload are not counted.",
			Buckets: prometheus.ExponentialBuckets(writeTarget/256, 2, 16),
		}),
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
	for _, c := range []prometheus.Collector{m.requests, m.failures, m.writes, m.queries, m.latency, m.backedUp} {
		if err := config.Registerer.Register(c); err != nil {
			return nil, fmt.Errorf("httpapi: register the metrics of HTTP: %w", err)
		}
	}

	// Prometheus sees no increase in a series' first value, and a failover's errors may all come before one scrape.
	for code, kind := range byCode() {
		if kind.status >= http.StatusInternalServerError {
			m.failures.WithLabelValues(code)
		}
	}
	return m, nil
}

// failed counts a request that got a problem. To hear that something does not exist, or that the node
// is not ready, is an answer.
func (m *metrics) failed(c *call, code string) {
	if !c.probe && c.Response().Status != http.StatusNotFound {
		m.failures.WithLabelValues(code).Inc()
	}
}

// overloadCounters are those that count a request on a route which is refused for overload.
func (m *metrics) overloadCounters(route string) [2]prometheus.Counter {
	return [2]prometheus.Counter{
		m.requests.WithLabelValues(route, statusLabel(http.StatusServiceUnavailable)), m.failures.WithLabelValues(v1.CodeOverloaded),
	}
}

// writes reports whether the route stores claims or other records, and does not just manage the cluster or its keys.
// Only a request that appends to the log can have an unknown outcome.
func (r *route) writes() bool {
	return r.method != http.MethodGet && !r.manages() && slices.Contains(r.codes, v1.CodeOutcomeUnknown)
}

// timeWrite counts a write that has ended, unless a limit or an overload has refused it. Refusals are quick, so
// many of them would hide how slow the other writes are.
func (s *Server) timeWrite(c *call, err error) {
	if err != nil {
		code := fault.Of(err).Code
		status := s.kinds[code].status
		if code == v1.CodeOverloaded || status == http.StatusPreconditionRequired || status == http.StatusTooManyRequests {
			return
		}
	}

	s.metrics.writes.Observe(time.Since(c.arrived).Seconds())
}

// asked counts a read that began at a time and is answered now.
func (m *metrics) asked(endpoint string, began time.Time) {
	m.queries.WithLabelValues(endpoint).Inc()
	m.latency.WithLabelValues(endpoint).Observe(time.Since(began).Seconds())
}
