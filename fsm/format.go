//go:build !stemedb_next_format

package fsm

// FormatVersion is the highest cluster version that this build reads and writes.
// Nodes tell it to each other. A cluster writes the format that its log says
// (EncodeFormat). A new one begins with the highest that its founders understand;
// later it is raised when every member understands a higher one and nobody wants to
// go back. A build that is older than the cluster's format stops.
//
// Versions 0.1 to 0.10 write the formats 1, 4, 5, 6, 7, 7, 8, 9, 10 and 11. assertion.FormatOf says which entries
// each format can hold, and package node/floor which formats a node serves.
const FormatVersion uint16 = 12

// writeVersion is the version of the command of writes in a format.
func writeVersion(uint16) byte { return 1 }
