// Package fsm is the replicated state machine. It turns committed raft entries into writes to the
// local index, and takes and restores snapshots.
//
// # What it owns
//
//   - The commands, each of which has a type byte, a version byte, the proposer's clock and a body.
//     They are the format of the log, which every later version must read. One command carries many
//     entries that users wrote, each with its assertion.Kind.
//   - Where an administrative act is stored: directly after the entry that carries it, at the command
//     that raises the format, or at the configuration that follows its announcement.
//   - The cluster version, called the format in names: a number in the log that says which commands, versions
//     and kinds of entries may be written. A command raises it, and it never falls. A build that does
//     not know the format stops.
//   - ApplyBatch, which turns all entries that raft hands over into one index batch. The batch
//     holds both the data and the applied position (index, term and committed_at). An entry that
//     continues a background job (a slice, see index/work.go) begins a new batch, so that it reads
//     the same keys on every node. A step of expiry has a batch of its own for the same reason.
//   - The database folder of the index, and its replacement by a snapshot.
//   - The snapshot store.
//   - The new name and members of a cluster that is recovered, which are set outside the log
//     (rename_cluster.go).
//
// # Invariants
//
//   - Applying is deterministic: it uses no clock, random number or map order. An entry's
//     committed_at is the proposer's clock, but never less than that of the entry before.
//   - The records of a command are applied in their order, except that conditional writes
//     (transactions) come last.
//   - An entry at or below the stored applied index is skipped. Every entry therefore takes effect
//     exactly once, however often raft hands it over after a restart.
//   - What was applied never changes. If an entry at or below the applied index has another term
//     than the one that was applied, or a snapshot's history cannot contain the applied entry, that
//     is a Contradiction. The FSM then fails and keeps its state, which may be the only copy of
//     something. Two logs that share an entry of the same index and term agree on everything before
//     it.
//   - The raft log is the write-ahead log, and the index is not synced for each entry. A crash
//     takes the index back to a consistent earlier state, and raft hands over the rest again. A
//     snapshot is flushed and synced before raft hears of it, since raft may truncate the log up to
//     there.
//   - A snapshot is a hard-linked checkpoint at exactly one index, so its cost does not depend on
//     the size of the database, except on a disk without hard links. It becomes a stream, with a
//     checksum for each file and one over everything, only when a follower needs it.
//   - Raft labels a snapshot with the last entry that it handed to this process. After a start,
//     that entry is behind the stored state until the log has been handed over again, so no
//     snapshot is taken meanwhile. An earlier version may have taken one then, which holds more
//     than its label says. Such a snapshot is restored, and the entries in between are skipped.
//   - A copy for a backup is also a checkpoint. It is taken between two batches, with the index,
//     digest and count of exactly that state. Raft does not know of it, and truncates no log for
//     it.
//   - A restore builds the new database next to the old one, and swaps them by renaming one small
//     file. A crash at any point leaves one of the two.
//   - A rewrite, which purges erased content from the files, swaps databases in the same way. It
//     changes no key of the state, and entries are applied while it runs.
//   - The first error in applying is final: the FSM refuses reads and further entries. Diverging
//     from the other nodes is worse than stopping.
//   - Every file and folder that CURRENT or a snapshot's description refers to is synced first, and
//     so are its parents. A state folder that once held state and has no CURRENT is refused,
//     because starting empty would forget that state.
//   - A snapshot counts once its description is in place under its final name. The description has
//     its own checksum and lists the names and sizes of the files. A stream with any changed,
//     missing or additional bit is refused, and the state stays as it was. A snapshot is not
//     removed while it is being read.
//   - Damage that a read or background work finds in the live database is as final as a failed
//     apply. The database is not used again, and Rebuild makes the next start begin from an intact
//     snapshot. Damage in a snapshot that is being restored fails only that restore.
//
// # Cost
//
// BenchmarkIngest measures the CPU time of a claim, from decoding to compaction:
//
//	GOGC=50 go test ./fsm -run '^$' -bench Ingest -benchtime 200000x
//
// Much of that goes to Pebble's memtable, flushes and compactions, so it grows with the number of keys
// that a claim writes. BenchmarkSnapshot measures snapshots of databases of several sizes.
//
// # What it must never do
//
// Guess at an entry that it does not know, verify signatures (the proposing node has done so), or
// give a reader state that may be damaged.
package fsm
