// Package erasure works out what an erasure removes. It reads a view and turns a request,
// which names a person or some claims, into log entries that hold only hashes.
//
// # What it owns
//
//   - Which subjects a name stands for, and which texts mention it (names.go).
//   - Which claims and entries go, whole or in part (planner.go, entries.go).
//   - Which claims of a matched record are those of whoever had its id before (reused_ids.go).
//   - Which texts go with a prefix (prefixes.go), and what keeps an erasure of names to one team (team.go).
//   - Which values an alias shows as the person, and which aliases only an erased team uses (aliases.go).
//   - Which predicates a model of trust or truth names (models.go).
//   - Which facts go with the passage that they were extracted from (extracted.go).
//   - Which names in the sources of an API key become hashes (api_keys.go).
//   - Which stages go, because they hold such a claim or entry (staged.go).
//   - Which passages and extracted claims go because of their age (retention.go).
//   - How the claims are recognised that had expired before an erasure (expired.go), and which prefixes the
//     setting of expiry loses (expiry_setting.go).
//   - Which claims stay beside the erased ones (beside.go), and what another cluster's erasure takes here (foreign.go).
//   - The order of the parts of an erasure (plan.go), and whether more are to come (progress.go).
//   - What erasures and rejections block for later editions (blocks.go), and which claims that
//     keeps out (check.go).
//
// # Invariants
//
//   - A plan's parts hold no name and no content.
//   - A subject that merely contains the name may be somebody else. It is reported, and stays. So does
//     an address or an id that differs from the erased one only in its marks.
//   - Repeating an interrupted erasure finds the rest of it.
//   - A block holds no name and no content, and changes no answer. Only imports heed it.
//   - A key that is restricted to a prefix is told only of blocks on subjects with that prefix.
//
// # Edge cases
//
//   - Erasing a prefix keeps the aliases that claims outside it also use.
//
// # What it must never do
//
// Write, log a name, or put one into an error.
package erasure
