// Package dashboards reads the Grafana dashboards in docs/grafana for tests.
// These check that the dashboards and the alert rules only use metrics that a real
// node has, and that Prometheus has an answer to every query. What the panels show in
// each state of a cluster is tested in tests/clustertest/dashboards_test.go.
package dashboards
