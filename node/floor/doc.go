// Package floor decides what a node may do while its state has a cluster version that is older than
// the oldest one it serves. Because of this floor, no code above the state machine has to ask which
// of the older formats a cluster writes.
//
// # What it owns
//
//   - The floor itself, [Format]. It is the format of a released version, so at most that of the release before.
//     While it is lower, a cluster of that release can be upgraded without raising its format first.
//   - Why a node below the floor serves no data, and what its operator has to do about it.
//   - Whether such a node may lead, and whether it may raise the format once it does.
//
// # Invariants
//
//   - Data of every released version opens. A node below the floor votes, follows a leader and
//     applies the log like any other.
//   - It does not stand for election while a voter of an older version answers. It waits, and says
//     that the format must be raised. If an older member does not understand the floor, it says
//     that all nodes must be stopped for the upgrade.
//   - The format is raised without an operator only if no member of an older version answers. So an
//     upgraded node can go back for as long as an older one runs beside it.
//   - A majority of the voters must also be known to be upgraded. A leader without one was elected by
//     an older voter, which may only be slow to answer.
//
// # What it must never do
//
// Call another node, read a clock or write to the log. Package node asks the members, and acts on
// the answers of this package.
package floor
