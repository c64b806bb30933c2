// Package heavyread bounds the heavy reads of a node, and shares its processors fairly among their senders.
//
// A heavy read needs two things. It holds a slot for as long as it lasts, which bounds the open views. It
// holds a time slice while it computes, which bounds the processors in use. One processor is always left idle,
// because Go has no priorities among goroutines, and small requests are answered at once only if a processor is
// free. The data that heavy reads have decoded must also fit into a common budget.
//
// # What it owns
//
//   - Who gets a slot, who waits for one, and who is refused (slots.go).
//   - Which read gets the next time slice (time_slices.go).
//   - When a read counts as heavy although it did not say so (read.go).
//   - How many decoded bytes the reads hold, and which read is refused for lack of memory (memory.go).
//
// # Invariants
//
//   - A sender gets a slot only while it holds fewer than are free, so it never takes the last one
//     from a sender that has none.
//   - A read waits for a slot for less than a second. It is then refused with the code overloaded.
//   - Time slices go round the senders, however many reads each has.
//   - A time slice ends by itself. A read that waits for a lock or a slow client therefore blocks nobody, and
//     Step may be called anywhere.
//   - A small read takes no lock here and allocates nothing.
//
// # Edge cases
//
//   - A table or list counts the claims of its current question and the answers that it keeps. A receipt counts its
//     claims twice.
//
// # What it must never do
//
// Know what a read does, or interrupt one. Work that never calls Step or a Meter is bounded only by the slots.
package heavyread
