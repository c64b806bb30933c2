// Package laws tests the three laws of answers on random sources, with the real commands and a real
// node. It has no code of its own.
//
//   - No accidents. Every way of running one job gives the same table, byte for byte. The same
//     statements give the same answers whichever tool stores them.
//   - No side effects. Changing one cell of one source changes no other cell of the table. Nor does
//     a decision, a retraction, a revocation or a new rule change a cell that it is not about (events_test.go).
//   - A calm verdict hides nothing. Nobody contradicts a confirmed or single_source answer, and a
//     settled one has met no new rival.
//
// Each run draws a world from its seed (world_test.go) and delivers it twice, once plainly and once
// in another way or through other tools. These take turns, which keeps a run cheap. A delivery puts
// its own prefix before the names of subjects, predicates and sources, so that all can share a node.
//
// A job that matches records keeps its earlier matches, so it has a test of its own (matching_test.go).
// Another one changes and reuses the ids of such a job (ids_test.go). No key may then pass to another thing,
// and no decision may be lost. With renumbering, merges, splits and undoing too, a copy that only applies the
// changes must equal the table after every step (keys_test.go).
// A third mixes formats of dates, which must all be read as the same days (dates_test.go).
//
// The third law also has a test without a node (calm_test.go). Claims, denials, periods, retractions,
// revocations, tolerances, standing rules and decisions happen in random order on one question. After each
// event a plain check, which shares no code with the package lens, judges the verdict (calm_check_test.go).
// A confirmed value agrees with every claim that counts, a settled one has no ground for a challenge, and a
// challenged one has.
//
// To extend the first test, add a row to one of four tables: predicates for a kind of value or a rule, ways
// for a way to run a job, tools for a way to store claims, or laterEvents for what happens after a job.
//
//	go test ./tests/laws -runs 1000 -timeout 30m
//
// makes more runs than make test does, and -seed chooses others. With -run CalmVerdict, they need no node.
// A run that fails prints its files or its events, and the flags that repeat it alone.
package laws
