// Package scope says what belongs to a prefix of subjects. Reads by a restricted API key, its writes,
// and the export and erasure of a prefix all ask it, so that they draw the same line.
//
// # What it owns
//
//   - Claims belong to the prefix that their subject has. Agents, sources, epochs and predicates
//     belong to every prefix in whose claims they occur (scope.go).
//   - A description of a source belongs to the prefix of the restricted key that wrote it, and any
//     other to the prefix that cited the source first. The rest get only the name that the source's
//     hash was made from. Readers of all subjects get no team's title for another's claims (sources.go).
//   - Who cited a source first stays so when that claim is erased (owners.go).
//   - An import belongs to a prefix if all the claims that it lists do (imports.go).
//   - Which events of the log a prefix is told of (events.go). Those of a new kind are told to none
//     until they are listed there.
//
// # Invariants
//
//   - What lies outside the prefix gets the same result as what does not exist.
//   - The empty prefix has everything, and asking it reads nothing.
//   - A Cache changes no result, and holds no text.
//
// # Edge cases
//
//   - A source with over 100,000 claims counts as cited by others.
//   - If an administrator joins subjects of two teams, readers of all subjects get both under either name. A team's
//     decision does not count under the other's name, and neither team can replace one that counts under both.
//
// # What it must never do
//
// Write, or decide an answer.
package scope
