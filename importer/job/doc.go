// Package job reads a job file, and brings a cluster to the state that it describes: sources
// with their files and mappings, descriptions of predicates, and aliases.
//
// Open checks the job and reads all its files. Job.Load compares them with the cluster and
// stores what differs. Each source becomes an edition, which package importer makes. If the job
// matches records, package rows names them and gives their rows keys.
//
// Invariants
//   - Nothing is written before all files have been read and compared with the cluster, and the API key
//     has been found to allow every change (rights.go).
//   - A load is one import, which counts all at once or not at all.
//   - A load changes only the fields of a schema that the job names, and clears only those that it has set (predicates.go).
//   - Its schemas change no claim from outside the job, and no decision (outside_claims.go).
//   - A source that the job has loaded before and now lacks is pruned or kept by a mapping, or the load stops (owned.go).
//   - An alias that the job has made and now lacks is removed. If over half of them would be, the load stops (aliases.go).
//   - No output lies where the job reads (outputs.go).
//   - Loading the same files again writes nothing.
//   - Descriptions and aliases are stored before claims, and an original before its copies.
//   - A copy names the original's claims on the same question in derived_from. Whether their
//     values are the same is decided when the question is answered, not here.
//
// It fetches no URL and runs no command itself: its caller does (Options.Fetch).
//
// It never changes a source, a predicate or a name that the job does not mention, unless the job has made
// it earlier. For a source or a predicate, it must also be told to prune (owned.go).
//
// Edge cases:
//   - A pruned schema keeps the fields that others have set. Adopting respells predicates and sources, but never a
//     record's id.
//   - A key that is only a reviewer's can load a job whose sources are unchanged, but that load cannot be undone.
package job
