// Package importer signs the claims of a table and sends them to a cluster. It is the last phase of a pipeline:
//
//	table     reads a file, and returns its rows
//	mapping   returns a Plan of unsigned claims
//	compare   returns a Comparison of a plan with what is stored
//	importer  signs, stages and publishes, and undoes
//
// There are two kinds of import. The claims of a plain import count as they arrive, and the next run continues
// one that was interrupted (import.go). An edition says that the file is all that its sources now state. It
// always goes through a Transaction: Compare or Recall returns an Edition (edition.go, memo.go), Stage carries
// that out (stage.go), and Publish makes all of it count at once. Run and Preview do this for a single file, and
// package job for several. Both kinds send their claims in the same way (run.go).
//
// The signing keys are those of a keyring's folder and the environment, or of a Remote, which stands for a browser
// (signers.go). Of the keys at hand, the one that owns a source signs for it (signers_owner.go).
// Every import is recorded in signed steps, which list the claims that it has added and withdrawn (record.go).
// Further steps hold the settings with which each source was read (record_settings.go, package settings).
// Undo reverses it by those steps. Package exports imports records that are signed already.
//
// Invariants
//   - Nothing is sent before the whole input has been read without ambiguity.
//   - Importing a file again adds nothing. For that, its claims get the spellings that are in use, and the class
//     and confidence that their source had before (adopt.go). In a plain import, amounts keep their spelling too (adopt_amounts.go).
//   - The node refuses the cells that another signing key keeps, and the rest is stored (other_signer.go, kept_by_others.go).
//   - The lists of a plain import are complete, so a shorter one drops a value, and an empty one all (adopt_lists.go).
//   - An edition that lacks a source which its last file had retracts that source or keeps it, as it is told, or stops (absent_sources.go).
//   - A transaction is published only if the editions that it was compared with are still the current ones.
//   - An unchanged edition is neither read nor compared while its cached comparison (its memo) is valid.
//     A missing memo only costs time.
//   - Claims with the same question and time reach the log in the order of their rows, also
//     under aliases. Only batches that have no such claims in common overlap (order.go), and
//     no batch is begun after an earlier one has failed.
//   - Once a quota has refused a claim, its signer's later ones are refused too, so that importing
//     again stores them in their order.
//   - An import that a quota is sure to stop changes nothing (ErrQuota).
//   - If the cluster refuses a cell for another reason, a plain import goes on, and an edition is not published.
//     A fault of the file, the keyring or the cluster stops either.
//   - What a person has erased or rejected is left out and counted. That is no refusal.
//   - An import vouches for its file unless told not to; the node decides whether it may.
//   - With a state file, a plain import records how many rows were answered without a gap, with their hash.
//     The next run skips those rows only if they still have that hash.
//
// It never writes to a cluster that is too old to stage an edition (state.go).
//
// Edge cases:
//   - Taking a shared source over looks first to the editions of no team, and else replaces the signer of the team that
//     imported last.
//   - Going back to an earlier file makes a new edition, dated now. An unchanged file that is taken over keeps its date
//     unless one is given.
//   - An edition leaves out a value that waits for a review, so it is not queued twice.
//   - Once a quota refuses a claim, its signer's later ones are refused too, so that the next import keeps their order.
//   - A plain import keeps the spelling of an amount that its source has stated for the same time, with a warning. An
//     edition replaces it.
//   - A schema that an undo restores counts as the newest, so it takes the names that it shares with others.
package importer
