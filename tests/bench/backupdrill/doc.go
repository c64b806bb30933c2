// Package backupdrill rehearses the loss of a whole cluster: it takes backups of a
// cluster under a running write load, restores the last one as a new cluster, and
// compares the two: digest, count, every claim of the load, random ones, and what
// lenses answer. It also measures: time and size of backup and restore, what
// a backup costs writers, and whether claims cost more as their questions grow.
//
// For that it begins by storing 500,000 claims on 500 questions, and fails if the last 50,000 take
// more than twice the CPU time of the first. With fewer than 100,000 claims it leaves that out.
package backupdrill
