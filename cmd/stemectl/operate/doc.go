// Package operate holds the commands of stemectl that inspect and change the cluster itself: its
// members, health, metrics, logs and audit.
package operate
