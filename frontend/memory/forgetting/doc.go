// Package forgetting carries out the node's plan for forgetting a value, a question, a text, a passage,
// a message or a scope. MCP, the console and stemectl use it. The node makes the plan in package query/texts.
//
// Invariants:
//   - All pages are read and checked before anything is signed, so a faulty plan changes nothing.
//   - A record is signed only if it is about what was asked for (check.go). The node alone decides
//     which names are aliases, and which values count as the same.
//   - Records are sent in the node's order, so an interrupted attempt can be repeated.
//
// It must never choose or order records itself, or erase anything.
package forgetting
