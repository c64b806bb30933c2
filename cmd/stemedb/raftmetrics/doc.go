// Package raftmetrics shows Prometheus what raft and memberlist report through go-metrics.
//
// It yields the same names, types and labels as the sink of go-metrics, which updates five
// quantile streams for every sample. Raft reports some thirty values for each log entry, so
// here a sample is only stored, and quantiles are computed when they are scraped.
package raftmetrics
