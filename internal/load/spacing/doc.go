// Package spacing decides whether writes are held back briefly, so that more of them go on together.
//
// On a fast disk, a commit ends before the next write arrives, so a thousand writes a second take
// nearly a thousand syncs, and as many batches of the index. With 2 ms from one commit to the next they
// take half as many, and reads get the processor time. That only pays if the writes come whether or
// not the earlier ones were answered. Clients that wait for each answer would just be slowed down.
//
// Writes are spaced in two places, each with its own Policy. The group commit uses Syncs. The gate in
// package ingest uses Processors, which lets groups go every 20 ms while the node lacks processor time, at the
// same moments on all nodes, and every 40 ms while even that leaves its processors full.
// A commit is whatever such a place lets through at once.
//
// A node cannot see which kind its clients are, so a Spacer tries it out. It first observes the rate
// of writes without any delay. If commits are frequent and small, and writes sometimes overlap, it
// spaces the commits for a few seconds, and then observes again. It stops early when fewer writes arrive
// than the observed rate would bring, or when waiting brings no second writer. The next observation is
// then four times as long, so that failed trials become rare.
//
// A stall of the machine or the leader also brings fewer writes, and that is when spacing is needed most. So once
// a trial of Processors has succeeded, only a shortfall that lasts a second ends the next ones. While the rate
// stays the same, they follow each other for a minute without an observation, during which no write would be spaced.
//
// A node that cannot keep up is never proof that spacing slows the writers, although their rate falls and their
// writes come in bursts. So commits are spaced throughout a backlog, and it counts for no observation or trial.
//
// Nor is a slight shortfall while the processors stay full, since spacing that holds clients up leaves them idle.
// Clients that use several nodes send most to the one that answers first, so a node that begins to space its commits
// hands a tenth or more of its writes to the others. If that ended its trials, it would fill the log with small entries,
// and the groups of the others would wait behind them.
//
// # Invariants
//
//   - Writes that never overlap are never delayed. When the other writers leave, the last one is
//     delayed at most twelve more times.
//   - The next commit is due at most one interval, or two beats, after the last one began.
//   - A first trial ends once it has cost three times the square root of the writes that it should have had, beyond
//     those of the Policy's slack. With Syncs, that is about 20 writes of fast clients that wait for their
//     answers, and 5 % of a whole trial. While it is Strained, it may cost a quarter more.
//
// # What it must never do
//
// Read a clock, sleep, or know what is committed.
package spacing
