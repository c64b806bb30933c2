// Package dashboards reads the Grafana dashboards in docs/grafana for tests, and has Grafana's own
// package @grafana/data say which text and colour a panel gives a value. That runs under Node, from
// the folder display, in the version of the Grafana in docker-compose.yml.
//
// The tests here check that the dashboards and the alert rules only use metrics that a real node
// has, and that a runbook leads to every panel. What the panels show in each state of a cluster is
// tested in tests/clustertest/dashboards_test.go.
package dashboards
