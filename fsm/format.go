//go:build !stemedb_next_format

package fsm

// FormatVersion is the highest command format that this build reads and writes.
// Nodes tell it to each other. A cluster writes the format that its log says
// (EncodeFormat). A new one begins with the highest that its founders understand;
// later it is raised when every member understands a higher one and nobody wants to
// go back. A build that is older than the cluster's format stops.
//
// Formats: 1, that of commit a51182b; 2, with the ids of members; 3, with descriptions of predicates,
// settlements, corrections and restored claims; 4, with erasures and tombstones
// (docs/operations.md lists them).
const FormatVersion uint16 = 4

// writeVersion is the version of the command of writes in a format.
func writeVersion(uint16) byte { return 1 }
