// Package demand lets an embedded node put off its derived data until a request needs it. Those parts are
// the search index, the model of the truth lens and the list of disputes. A server keeps them current
// all the time. Its requests carry no Node, and the functions here do nothing for them.
//
// # What it owns
//
//   - One build of each part at a time, which outlives the requests that wait for it (node.go).
//   - How long a request waits, and the refusal with the code building, which says how far the work
//     has come and makes the client ask again (request.go).
//   - The switch to keeping the parts current, which lasts until the node stops.
//
// # Invariants
//
//   - Need returns nil only if the part is complete for the state that the request reads. The one
//     exception is a part that is waived, for which Gates is false afterwards.
//   - One request waits for at most two builds of a part for one state.
//   - On a node that keeps the parts current, requests wait for each part until it has been complete once.
//   - A request is not asked to come back for a build that has stopped making progress.
//
// # What it must never do
//
// Know what a part is made of, or start work that no request has asked for.
package demand
