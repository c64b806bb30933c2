// Package webhook posts each change of an answer to a URL, in order and at least once.
//
// A Relay follows the log. For every second in which something was committed it asks for the
// diff of that second. What was known at a past second never changes, so a relay that starts
// again from its state file computes the same changes, and skips those it has posted.
// Only expiry changes the past. A question whose history has expired is posted in the second from which on it is whole.
// It never continues in another cluster, such as a restored one, unless it is told where.
//
// It does the same for every second in which the period of a claim begins or ends, or a decision ends (periods.go).
// It finds those by reading the selected claims and decisions when it starts, so its state file holds neither names nor values.
//
// While the log's time is ahead of the clock, it goes by log indexes instead of seconds (by_index.go).
//
// An erasure changes the past too, so the relay posts its hashes, and the answers beside which it lists a claim (erasure.go).
//
// For a copy, it also posts changes within a tolerance, and those of the claims that an answer quotes.
//
// Given secrets, it signs each post as Standard Webhooks specifies (sign.go). It never prints a
// secret or the URL.
package webhook
