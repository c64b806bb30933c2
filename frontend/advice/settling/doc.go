// Package settling checks a decision that a person has typed before it is stored, so that a typing
// error does not become a new column of the table or a value that no program can read.
//
// The command line, the console and MCP share it. It only reads, and only through the HTTP API.
package settling
