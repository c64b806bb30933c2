// Package match finds the records of several sources that describe the same thing, although the sources
// share no key. It needs no labels and has no settings.
//
// Match works in five steps:
//
//  1. It sees what each column holds (columns.go), and cuts texts into words and short pieces (text.go).
//  2. An index gives each record its most similar records in each source (index.go, score.go).
//  3. It estimates how likely each pair is to be one thing (odds.go). The records of a source without
//     duplicates are all different things, so their similarities show how alike strangers get by chance.
//     A pair is likely if far more pairs are that similar than chance explains.
//  4. It joins the likely pairs, best first (groups.go), unless they clearly differ (features.go) where
//     sure pairs nearly always agree (contradictions.go).
//  5. It leaves the doubtful pairs to a person, the likeliest first and without the hopeless ones (queue.go).
//
// People's answers come before any likeness, and next the codes that records share (codes.go).
//
// Follow uses the same steps, apart from contradictions, to find the rows of an edition without ids in the edition
// before, and Replaced to see whether the ids of an edition still name the same things. CompareEditions
// and Similar say how far single rows have changed, and which new rows resemble those that are gone (likeness.go).
// FollowCodes finds rows in an earlier edition by their codes (codes_editions.go).
//
// Invariants
//   - The result does not depend on the order of records or sources. Ids only order records that are alike in all else.
//   - No chain of matches joins records that a person called different, that differ in a value that must
//     be equal, or that belong to one source without duplicates.
//   - The work and the memory for each record are bounded, whatever the records hold.
//   - The reason for a doubt names columns and sources, but quotes no value.
//
// It never reads a file or asks a cluster.
//
// Edge cases:
//   - A missing value counts less against a pair than a different one.
//   - In a source with duplicates, a shared code joins nothing if the records are clearly unlike, differ where they
//     must be equal, or were answered to be different.
package match
