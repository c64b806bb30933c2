// Package balancerbench overloads two clusters side by side, whose three nodes have a small share
// of a processor each. The clients of one ask the nodes directly, and those of the other go through
// HAProxy with the file that `stemedb prepare` writes.
//
// Each client has a TLS connection of its own and tries every request once. Some write claims, and
// the others make default reads. The benchmark fails if HAProxy gets less than 90 % of the direct
// answers, or if one of its backends ever has no server left. It also reports the number of elections,
// which is the rise of the Raft term during the warm-up and the round.
//
// It needs Linux, root for cgroups of its own, which it removes again, and the HAProxy that
// scripts/debian-programs.sh fetches.
package balancerbench
