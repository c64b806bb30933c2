// Package corpus is the demonstration corpus of pharma-ingest: published
// figures about drugs for diabetes and obesity, and figures that contradict
// them.
//
// # What it owns
//
// The sources (sources.json), the claims (base.json), the claims that disagree
// with them (conflicts.json), how values of some predicates are compared
// (predicates.json), how a row becomes a claim, and the steps of sending them (send.go).
//
// # Invariants
//
//   - A claim depends on its row and its source alone: the same row has the same
//     content hash at every run and on every machine.
//   - A claim says where it comes from: its metadata hold the citation, its
//     source_hash is BLAKE3 of the citation's identifier.
//   - What is made up says so: its source is synthetic, and no source of the
//     class Community or Anecdotal is anything else.
//   - Where a figure depends on a dose or a population, the subject names it: two
//     figures on one question contradict each other. The exception is Semaglutide's
//     nausea_rate, which shows the dispute that comes of leaving the dose out.
//   - Of one organisation, no two claims on one question share an identifier:
//     they would be one voice, of which only the newest claim counts.
//
// # What it must never do
//
// Read a clock, or give a figure without a source. It is no medical reference:
// nobody has checked it.
package corpus
