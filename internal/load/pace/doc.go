// Package pace keeps work that can wait out of the way of requests. Go has no priorities
// among goroutines, so such work has to step aside by itself.
//
//   - A Gauge says whether the node has processor time to spare, on its machine and in its container.
//     It cannot tell who uses that time, so work must not rest merely because the Gauge is busy.
//   - A Budget is the time that a node gives to what it derives from its log: the search index, the list
//     of disputes, the tree of proofs and the truth model. It has the only rules by which they give way.
//     Each piece of such work is a Worker. The Budget also says when writes should be gathered (Crowded).
//     These savings make a node less busy, so one that a stream of writes has kept busy for some seconds goes on
//     with them until that stream ends, or until it has not been busy for minutes.
//     While that stream fills the processors, they get least, and catch up when there is time to spare.
//   - A Pacer slows the writing of the index's tables, but never stops it. Those cannot share the
//     Budget, because writes stall if they fall behind.
//
// A Worker holds nothing of the Budget while it works, so one that is stuck holds up no other.
//
// The package only reads the files of /proc and of the control groups, and does without those that are missing.
package pace
