// Package tutorials runs the console blocks of README.md and of every page of the manual against
// a node, and compares what each command prints with what the page shows.
// go test ./tests/tutorials -update writes the outputs into the pages.
//
// The commands print to a pseudo-terminal, so a page shows what a person sees. Nobody answers their questions. A command
// that fails on purpose is announced by a line directly above its block, with its place in the block:
//
//	<!-- command 1 exits with 2 -->
//
// Each page is typed into one shell, in a folder of its own that has bin and docs/examples. Nodes
// are shared to save time: the pages in docs/operate and docs/runbooks get one that requires API
// keys, and the others one that does not. So a page must store all that it reads, under subjects
// and predicates that no other page uses. Only the pages in docs/start and the guides in
// listingGuides get a node each.
package tutorials
