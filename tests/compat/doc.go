// Package compat checks that the commands, flags, settings, MCP tools, metrics and Go names of the previous
// release still exist. api/httpapi/testdata/released has the lists, and says what else is checked.
package compat
