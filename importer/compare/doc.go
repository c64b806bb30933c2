// Package compare works out what an edition has to change. An edition is a file that holds all that its
// sources now state.
//
// Compare takes the plan of such a file and a Reader of what the cluster has stored. It returns a Comparison:
// the claims to add and to withdraw, the date of each source's next edition, the editions that all this rests
// on, the consents that it needs, and a report. A dry run prints the report, and package importer carries
// the comparison out.
//
// The unit of comparison is a cell: what one source says on one subject and predicate, for one period.
//
// A comparison comes with a Memo of all that it depended on. While that is unchanged, Recall gives the
// result for the same file without reading the file or the stored claims (memo.go).
//
// Invariants
//   - Once a comparison is carried out, each cell has all values of the file and no others, and the last
//     row is the newest. A later description of the predicate therefore finds nothing to bring back (cell.go).
//     Only a fact that is described as changing keeps its earlier values, as its history.
//   - A stored date that means the same as the file's stays, however it is written (dates.go).
//   - Comparing the same file again then finds nothing to do.
//   - Values that may be those of a refused row or cell are not withdrawn (refusals.go).
//   - A download that lacks stored rows, and may be only a first page, is no edition (consents.go).
//   - Nothing is added that was erased or rejected, or that waits for a review (blocks.go).
//   - Only the claims of the source's own signing key and its predecessors are withdrawn, unless an
//     administrator takes the source over (owner.go).
//   - An edition is refused if it would retract a value that a writer has set (set_values.go).
//   - A first edition is refused if standing rules would no longer prefer the claims of other keys (overrides.go).
//   - A take-over signs the unchanged claims as they are stored, and keeps the date of a source whose values
//     are all the same. It then changes no answer, and challenges no decision.
//   - Both sides are sorted in a temporary file (sort.go). Memory grows only with the claims that are
//     withdrawn, replaced or taken over, with the rows that are refused, kept or left out, and by one bit for each claim.
//   - The first edition of a source is usually not read and sorted, and comes out as if it had been (first.go).
//
// It never writes to the cluster, and never signs.
package compare
