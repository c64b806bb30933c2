// Package inprocess sends HTTP requests to a handler of the same process, without
// a connection.
//
// Front ends that a node serves alongside its API, such as the MCP endpoint, call the
// API this way with their caller's API key and address. Roles, scopes, quotas and the
// audit therefore apply to them exactly as they do to any other client.
//
// Bodies stream in both directions. The handler runs in a goroutine that the
// response body owns: closing the body cancels the handler and waits for it.
package inprocess
