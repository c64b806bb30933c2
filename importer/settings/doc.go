// Package settings says how a source was last read, so that its next file can be read in the same way.
//
// Of takes the settings from a plan, and package importer stores them with the record of the import, in the form
// of package stepsettings. Find reads them back, and Settings.Fit applies them to the source's next file.
//
// Invariants
//   - Settings hold no path, nothing of a job's URLs and commands, and no entry of a lookup file.
//   - What was true of one file only, such as its date or its last row, is never applied to the next.
//   - A source that has an edition is read as its latest edition was. A plain import since may be a mere correction.
//   - Fit never adds a column, and names those that are new or missing.
//   - A remembered encoding, sheet or decimal mark yields to what the next file proves. The rest of the mapping stays.
//   - A mapping that is not stored whole is not proposed at all.
//
// It never writes to a cluster.
package settings
