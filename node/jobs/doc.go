// Package jobs holds the work that the leader does in the background. None of it takes part in
// consensus, and no write waits for it. A read does only on an embedded node, for the truth model.
//
// # What it owns
//
//   - Trust in agents (trust_refresh.go), which is computed again when gold labels, aliases, descriptions,
//     endorsements or seeds have changed.
//   - The model of the truth lens (truth_refresh.go), which is learnt again when enough has been claimed
//     or labelled, or on demand. Of many claims it reads only those that can be compared, and of too many
//     a sample in which every source is heard (truth_sample.go).
//   - When learning begins, within the node's budget for background work (truth_schedule.go).
//   - The expiry of replaced claims: when the horizon moves and how the work gives way to requests (expiry.go),
//     and which questions are planned (expiry_sweep.go). Package index/expiry has the rule.
//   - Scheduled backups (scheduled_backups.go): their timers and retries, and the metrics
//     stemedb_backup_…. Package backup decides which full backup is due, and which old ones go.
//
// Package node starts the jobs, and implements the interfaces Node and BackupSource for them.
//
// # Invariants
//
//   - Trust and the model are each written to the log as one entry. Every node therefore reads
//     the same result, and an answer can name it.
//   - A job resumes from what the log or the backup store holds, so a change of leader neither
//     delays a backup nor repeats a full one.
//   - A new backup follows an erasure at once.
//   - Full backups and log backups fail and are retried independently.
//
// # What it must never do
//
// Import package node or raft, or stop the node. A job that fails logs the error and tries again.
package jobs
