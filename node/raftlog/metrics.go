package raftlog

import "github.com/prometheus/client_golang/prometheus"

var (
	descLogSize = prometheus.NewDesc("stemedb_log_store_size_bytes",
		"Size of the raft log's files. That of a boltdb log includes its free space; the segments of a wal log count whole.", nil, nil)
	descLogFree = prometheus.NewDesc("stemedb_log_store_free_bytes",
		"Bytes of the raft log's file that are free for later entries. Of boltdb logs only.", nil, nil)
	descLogEntries = prometheus.NewDesc("stemedb_log_store_entries",
		"Entries in the raft log of this node. Snapshots let old ones go.", nil, nil)
	descLogWrites = prometheus.NewDesc("stemedb_log_store_page_writes_total",
		"Writes to the raft log's file since the node started, each of one or more pages. Of boltdb logs only.", nil, nil)
)

// NewAppendSeconds makes the histogram for Options.AppendSeconds.
func NewAppendSeconds() prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "stemedb_log_store_sync_seconds",
		Help:    "Time of one append of entries to the raft log. A boltdb log writes and syncs twice for each: the pages, then the page that makes them valid; a wal log once.",
		Buckets: prometheus.ExponentialBuckets(0.00005, 2, 16),
	})
}

// Describe implements prometheus.Collector.
func (s *Store) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descLogSize, descLogFree, descLogEntries, descLogWrites} {
		ch <- d
	}
}

// Collect implements prometheus.Collector. It looks at the files, so it hangs if the disk
// does. Values that cannot be read are left out.
func (s *Store) Collect(ch chan<- prometheus.Metric) {
	if size, err := s.size(); err == nil {
		ch <- prometheus.MustNewConstMetric(descLogSize, prometheus.GaugeValue, float64(size))
	}
	if entries, err := s.entries(); err == nil {
		ch <- prometheus.MustNewConstMetric(descLogEntries, prometheus.GaugeValue, float64(entries))
	}
	if bolt := s.bolt(); bolt != nil {
		stats := bolt.Stats()
		ch <- prometheus.MustNewConstMetric(descLogFree, prometheus.GaugeValue, float64(stats.FreeAlloc))
		ch <- prometheus.MustNewConstMetric(descLogWrites, prometheus.CounterValue, float64(stats.TxStats.GetWrite()))
	}
}
