// Package mcphost adds a server to the configuration files of MCP hosts, such as
// editors and chat programs.
//
// The files belong to the user. Everything in them but the entry "stemedb" stays
// as it is, comments included, and a file that cannot be parsed is not touched.
package mcphost
