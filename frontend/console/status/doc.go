// Package status sums up the nodes' reports for the console's page on them.
//
// Invariant: the headline never says that the cluster is healthy or serving while a member is down.
//
// It must never ask a node, or make a finding: that is the job of package doctor.
package status
