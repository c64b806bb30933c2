// Package stepsettings stores a text, the settings with which a source was read, in the steps of an import.
//
// The text is cut into parts. Each is the file name of a step that has the action "added" and lists no claims.
// So the settings need no kind of record of their own: they belong to the import's team, are published and
// undone with the import, and an erasure removes them as it does the name of a file.
//
// Invariants
//   - A part ends only at the end of a line, so an erasure finds any name that a line has.
//   - A part is never taken for the name of a file, which has no slash.
//   - Settings of which any part is erased or missing are not given in part.
//
// It does not know what the text means. Package importer/settings does.
package stepsettings
