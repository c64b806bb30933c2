package ingest

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/assertion"
)

type metrics struct {
	ingested prometheus.Counter
	verdicts *prometheus.CounterVec
}

func newMetrics() metrics {
	m := metrics{
		ingested: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "stemedb_assertions_ingested_total",
			Help: "Claims that were created or gained a signer through a request to this node. Each is counted once in the cluster, on the node that answered the client; claims that existed already are not counted.",
		}),
		verdicts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "stemedb_defense_claims_total",
			Help: "Claims stored through this node that its content defence flagged or quarantined.",
		}, []string{"action"}),
	}
	m.verdicts.WithLabelValues("flag")
	m.verdicts.WithLabelValues("quarantine")
	return m
}

// Collectors returns the metrics of writes, for the caller to register.
func (w *Writer) Collectors() []prometheus.Collector {
	return []prometheus.Collector{w.metrics.ingested, w.metrics.verdicts}
}

// stored counts a claim that was stored, and what the content defence made of it.
func (m *metrics) stored(a *assertion.Admission) {
	m.ingested.Inc()
	switch {
	case a.Quarantine:
		m.verdicts.WithLabelValues("quarantine").Inc()
	case len(a.Findings) > 0:
		m.verdicts.WithLabelValues("flag").Inc()
	}
}
