// Package schema reads the dashboards with Grafana's own Go types. Its test is an essential one, so that
// `make test` does not compile those types.
package schema
