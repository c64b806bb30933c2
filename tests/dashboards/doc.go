// Package dashboards reads the Grafana dashboards in docs/grafana for tests, and has Grafana's own
// package @grafana/data say which text and colour a panel gives a value. That runs under Node, from
// the folder display, in the version of the Grafana in docker-compose.yml.
//
// The tests here check that the dashboards and the alert rules only use metrics that a real node
// has, and that a runbook leads to every panel. What the panels show in each state of a cluster is
// tested in tests/clustertest/dashboards_test.go and tests/clustertest/dashboards_lag_test.go.
//
// Grafana's palettes colour a series by its place in a panel or by a hash of its name, so neither gives
// a node a colour of its own. The legend of a node's series is therefore "b of a,b,c", with all nodes of
// the cluster. Seven overrides choose the colour by the node's place in that list, and a last one
// shortens the name. Copy them into a new chart of nodes.
package dashboards
