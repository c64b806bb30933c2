// Package compat checks that the commands, flags, settings, MCP tools and metrics of each released
// version still exist. api/testdata/released has the lists, and says what else is checked.
package compat
