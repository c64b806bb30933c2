// Package quorum holds the rule that no change of the voters may cost the cluster its majority.
//
// Raft commits such a change by the majority of the new voters, and cannot take it back. If those voters cannot
// acknowledge it, all writes stop, and so does every change that could repair it.
//
// # The rule
//
// Take the voters n1, n2 and n3, of which n1 leads. n3 answers heartbeats, but is a minute behind, so n1 and n2
// commit the writes. Without n2, each write would wait for n3. So the removal of n2 is refused, and the
// error says to wait for n3. The removal of n3 is accepted.
//
//   - After any change, a majority of the voters must answer the leader's heartbeats (CheckContact).
//   - If a member gets a vote, or one that answers loses it, a majority must also be able to acknowledge a write
//     now (Check). A voter that is low on disk space does not make up for the loss of one that has space.
//   - A member that does not answer helps no write, and nor does a non-voter. To remove one never makes a majority
//     harder to reach, so the first condition is enough. A dead member can thus be replaced beside a slow one.
//   - Force skips these conditions, but the last voter always stays.
//
// # What it must never do
//
// Wait, start a goroutine or talk to another node. Package node brings the facts.
package quorum
