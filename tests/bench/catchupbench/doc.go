// Package catchupbench measures how a follower catches up over a slow and distant link.
//
// It starts three nodes behind a relay (tests/testkit/relay), stops a follower, and stores some
// megabytes without it. The follower then returns behind the link. It gets what it lacks from the
// leader's log, or as a snapshot if the others have dropped their logs. Each way has a cluster of its
// own, and both run side by side, because they mostly wait for their links.
//
// The time runs from the start of the follower's process until it has applied the last write. All
// bytes that the other nodes send it meanwhile count, heartbeats and gossip too. The size of the log
// is that of the encoded claims, and a snapshot has the size that the leader announces.
// The number of elections is the rise of the Raft term in that time.
//
// It fails if the follower takes more than 1.5 times what the link needs for the bytes that were
// sent, or if these are more than 1.2 times the size. A small size fails for the fixed costs alone.
package catchupbench
