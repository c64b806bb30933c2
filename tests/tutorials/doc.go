// Package tutorials runs docs/start/tutorial.md and docs/use/find.md: every command of a page
// is run against a node of its own, and what it prints is compared with what the
// page says. go test ./tests/tutorials -update writes the pages anew.
package tutorials
