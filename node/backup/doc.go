// Package backup is the format of backups, and what can be done with backups
// without a node: write, receive, verify, list, prune, and plan a restore.
//
// # What it owns
//
//   - The format. A backup is a set of files: segments, then MetadataName, the
//     manifest. A segment begins with the magic bytes STEM and holds up to
//     SegmentBytes of the content, in compressed frames that each carry a
//     checksum. The manifest names every file with its size and BLAKE3, says what
//     the content is, and seals itself. docs/reference/backups.md gives the bytes.
//   - What lies beside the manifest: the list of erasures (erasure_list.go), the entry that a log
//     backup continues (history.go), and the mark of an extra backup (extra.go).
//   - The kinds. A full backup holds the state at exactly one log index, as the
//     state machine streams it. A log backup holds the entries of the log after
//     the end of the backup before it.
//   - Stores of backups, folders and buckets that speak S3: which backups there
//     are, which follow each other without a gap, which nothing needs any more.
//   - Which backup is added to a store when a log backup is asked for: a full one wherever
//     a restore could not use the log (TakeLog).
//   - The rules of the leader's schedule, as functions of plain values: which full backup is due
//     (schedule.go), which ones stay (prune.go), and to which times they restore (windows.go).
//   - Encryption of segments and erasure lists, by age, between the format and a store. An encrypted backup also
//     lists the checksums of its stored files, so that Check needs no identity.
//   - Which backups may hold erased content, and when pruning will have removed them. In a bucket
//     with versioning, that includes those which were removed.
//
// # Invariants
//
//   - A backup counts when its manifest is in place under the final name of its
//     folder. An attempt that ended earlier left a hidden folder, objects without a
//     manifest, or an open stream, and none is ever read as a backup.
//   - In a bucket, the manifest is written last, after all other objects are seen
//     to exist, and is removed first.
//   - Verify accepts exactly what Write has written: one changed bit, a missing,
//     additional, shortened or exchanged file is an error. A format version that is
//     not known is an error of its own, never guessed at.
//   - A file of a backup is in memory as a whole and is handed to a Sink as a
//     whole, so that a Sink can be a folder, a stream, or a store of objects.
//   - A store from OpenStore that holds an encrypted backup takes no unencrypted one,
//     unless its Keys allow that.
//   - A request to a bucket ends only when it stops making progress. A download continues where it
//     broke off, and a bucket that has just worked may fail for two minutes (s3_progress.go).
//   - Requests go to the region that the store names (s3_region.go). A file that cannot be fetched is
//     missing only if the store or its listing says so.
//   - Prune lets a backup go only if its cluster keeps a full one that has just passed Check. A
//     backup that cannot be checked counts neither as sound nor as damaged.
//   - A manifest gets no new field, and a backup no new visible file, without a new cluster version: the previous
//     release takes them for damage.
//   - Only Found.Erasures keeps erasure records in memory, so a listing does not grow with them.
//   - No chain or plan joins two backups that contradict each other (history.go).
//   - An extra backup never makes the schedule remove a scheduled one, or a log backup that continues one.
//   - Reading checks each byte again, also of a backup that Verify has accepted.
//
// # Edge cases
//
//   - Full backups leave no gap in the log backups, and extra ones do not put off the next full one.
//   - A damaged backup does not count among those to keep. It goes once there is a newer one, unless its age keeps it.
//   - The dates by which backups lose erased content are upper bounds while backups succeed, with one interval to
//     spare.
//
// # What it must never do
//
// Know what a segment's content means beyond the frame of a log entry, or remove
// a backup that a kept one builds on. Delete an old version in a bucket, since those protect the
// backups from a thief. Ask a machine's metadata service unless the bucket's URL says so.
package backup
