package search

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/index/search/embedding"
)

func describe(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("stemedb_search_"+name, help, nil, nil)
}

var (
	readyMetric      = describe("ready", "1 while the search index answers, 0 while it is being opened or rebuilt.")
	appliedMetric    = describe("applied_index", "Log index that the search index has reached.")
	questionsMetric  = describe("questions", "Questions in the search index.")
	bytesMetric      = describe("size_bytes", "Size of the search index's segments on disk.")
	unembeddedMetric = describe("unembedded_questions", "Questions that wait for their embedding.")
	buildsMetric     = describe("builds_total", "Builds of the search index from the store, begun or resumed.")
	failuresMetric   = describe("failures_total", "Times that the search index was reopened or discarded; the log says why.")
	embeddingMetric  = describe("embedding_failures_total", "Failed requests to the embedding service.")
	refusedMetric    = describe("refused_questions", "Questions whose text the embedding service refuses.")
	changesMetric    = describe("embedding_model_changes_total", "Times that the embedding service began to answer with another model.")
	stateMetric      = prometheus.NewDesc("stemedb_search_embedding_state", "1 for the state that the embedding service was last seen in.", []string{"state"}, nil)
)

// Describe makes an Index a prometheus.Collector.
func (x *Index) Describe(out chan<- *prometheus.Desc) { prometheus.DescribeByCollect(x, out) }

// Collect reports the state of the index.
func (x *Index) Collect(out chan<- prometheus.Metric) {
	var ready, applied, questions, size, unembedded, refused, failed uint64
	if s, err := x.Snapshot(); err == nil {
		defer s.Close()
		err := s.read(func() error {
			applied, unembedded = s.Index(), s.with(flagUnembedded).GetCardinality()
			refused = s.with(flagRefused).GetCardinality()
			for _, p := range s.parts {
				size += uint64(p.FileSize())
			}
			questions = s.all().GetCardinality()
			return nil
		})
		if err == nil {
			ready = 1
		}
	}
	var current embedding.State
	if x.Embeds() {
		current, failed = x.embedder.Status()
	}
	for _, state := range embedding.States {
		value := 0.0
		if state == current {
			value = 1
		}
		out <- prometheus.MustNewConstMetric(stateMetric, prometheus.GaugeValue, value, string(state))
	}
	for desc, value := range map[*prometheus.Desc]uint64{
		readyMetric: ready, appliedMetric: applied, questionsMetric: questions, bytesMetric: size, unembeddedMetric: unembedded, refusedMetric: refused,
	} {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value))
	}
	for desc, value := range map[*prometheus.Desc]uint64{
		buildsMetric: x.rebuilds.Load(), failuresMetric: x.failures.Load(), embeddingMetric: failed, changesMetric: x.modelChanges.Load(),
	} {
		out <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(value))
	}
}
