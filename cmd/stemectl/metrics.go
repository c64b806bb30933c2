package main

import (
	"github.com/spf13/cobra"
)

func metricsCommand(a *app) *cobra.Command {
	return document(a, "metrics", "Print a node's metrics in the Prometheus text format", "/metrics")
}
