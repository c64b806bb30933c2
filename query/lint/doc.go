// Package lint finds what may be wrong with the stored claims: names that look like one another, values
// that do not fit their predicate, answers that have gone stale, and sources under several spellings.
//
// Lint goes through the names in stages, and its cursor says where in which stage the next page
// begins. A finding only advises, and changes no answer. The invariants of package query apply.
package lint
