// Package memory groups the packages with which the console, MCP and the command line list, correct and forget what
// agents have remembered. It has no code of its own.
package memory
