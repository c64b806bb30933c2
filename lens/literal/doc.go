// Package literal reads values and source classes as people and agents write them.
//
// The command line, MCP and the console share it, so that 48 is the same value in all. A text that would not
// print the same as a number stays a text, unless a type is given or [Like] finds one.
package literal
