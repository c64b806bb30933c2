// Package tutorials runs the console blocks of README.md, the tutorials in docs/start,
// docs/use/find.md and docs/use/import.md against a node, and compares what each command
// prints with what the page shows. The tutorial runs twice: after the README on the same
// node, and alone. go test ./tests/tutorials -update writes the outputs into the pages.
package tutorials
