// Package bytesize writes a number of bytes for a person, so that the command line and the console use the same units.
package bytesize
