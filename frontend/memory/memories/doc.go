// Package memories lists what agents have remembered in each scope, and lets a person correct or forget it,
// so that the agents recall the new state. A memory is one claim: a passage of a text, or a value for a question.
//
// The person does not have the agent's signing key. An [Editor] therefore acts as an administrator,
// whose API key the log records, and signs with a key that it makes for one change and then forgets.
//
// Invariants:
//   - A list leaves out imported claims, and for facts the outdated ones, before it fills a page (scan.go).
//     The node skips an import without reading it.
//   - What must go for something to be forgotten is planned by the node, and carried out by package forgetting.
//     The node also plans the correction of a value (package query/corrections).
//   - A forgotten passage goes after its copies, so that an interrupted attempt can be repeated.
//   - Other agents' values stay. If they stand against a correction, a decision makes it the answer. A decision
//     has no period, so none is made for a value that ends or is yet to begin.
//
// It must never erase anything, or sign in an agent's name.
package memories
