// Package readiness runs the production-readiness checklist. Each row is a command that
// an operator can copy. A run writes a dated Markdown report, and the checklist's page is
// regenerated from the reports, of which the newest of each kind is kept.
// SelfTest checks the rows themselves: for each one it breaks
// something in a copy of the tree, and expects the row's command to notice.
package readiness
