// Package lostkeys notices that the claims of an agent in an embedded node's folder were signed with a key that the
// agent no longer has, and says which commands pass them on to its present key. The SDKs ask through
// `stemedb local`, and `stemectl mcp` asks directly.
//
// An agent with a name is known by that name. Without one, it is taken to be the author of those among the
// newest memories whose key has no name either, and is no other agent's key in a keyring at hand.
//
// It must never write anything: only an administrator decides that two keys are one agent.
package lostkeys
