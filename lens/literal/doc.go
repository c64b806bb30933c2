// Package literal reads values and source classes as people and agents write them.
//
// The command line and MCP share it, so that 48 is the same value in both. It never changes what was
// written: a text that would not print the same as a number stays a text.
package literal
