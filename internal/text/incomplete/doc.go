// Package incomplete finds the marks by which a response says that it is incomplete, and puts them into words.
//
// Whatever turns a response into rows or a file loses those marks. So it fails with a [Loss] if answers are expired or
// truncated, unless its user accepts that. A list of claims only warns, through a [Warner]. The marks are found by their
// names in JSON, so a new response needs nothing here. The SDKs for Python and TypeScript have the same rule.
//
// It must never change a response, or decide where a warning goes.
package incomplete
