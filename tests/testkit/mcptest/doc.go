// Package mcptest lets tests call MCP tools as an agent does, through the
// protocol library's client.
package mcptest
