// Package tutorials runs docs/tutorials and docs/search.md: every command of a page
// is run against a node of its own, and what it prints is compared with what the
// page says. go test ./tests/tutorials -update writes the pages anew.
package tutorials
