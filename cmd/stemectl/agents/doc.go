// Package agents holds `stemectl mcp`, which serves the MCP tools to an agent, installs them in the
// agent's host program, and imports its memory file. The tools themselves are in frontend/mcp.
package agents
