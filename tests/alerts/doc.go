// Package alerts tests that the rules in deploy/prometheus keep clusters apart when they share a Prometheus.
//
// One test reads the expressions, and fails if an aggregation or a match drops the label namespace or
// cluster. Another repeats every unit test of the rules beside two healthy clusters, each of which
// differs in only one of those labels. Both cover a new alert by themselves. If it uses a new metric,
// add what a healthy cluster shows of that to testdata/healthy.yml.
package alerts
