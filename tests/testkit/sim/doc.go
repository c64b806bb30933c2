// Package sim lets real nodes run in simulated time, over a network in memory that can misbehave.
//
//	sim.Run(t, func(t *testing.T) {
//		network := sim.NewNetwork()
//		a := network.AddHost("a") // the Network in the settings of one node
//		b := network.AddHost("b")
//		…
//		network.SetLink(a, b, sim.Link{New: sim.Refuse})
//	})
//
// # Time
//
// Run puts a test into a bubble of testing/synctest. Its clock moves only when every goroutine waits,
// and then jumps to the next timer. So waiting is free, computing and the disk take no time, and a busy
// machine causes no timeout. The order in which goroutines run is still up to chance.
//
// A goroutine that waits for a mutex, a real socket or a process keeps the clock from moving. A lock
// that is held while time passes must therefore be a network.Mutex or a channel. A watchdog ends the
// program with the stacks of all goroutines if the clock stands still.
//
// # The network
//
// A Host has a name, an address and a resolver, which can fail. It implements network.Network. From each
// host to each other one leads a Link, which is sound until the test sets it. It can refuse new
// connections or leave them unanswered, stall or reset the open ones, lose packets, and be slow.
//
// # Invariants
//
//   - A connection does only what TCP can do: no byte is changed, repeated, left out or overtaken.
//   - Errors have the types and the numbers that package net gives them.
//   - Even a sound link takes some time, so a loop of requests lets the clock move.
//   - Only one bubble runs at a time, and no other test beside it. Libraries keep channels in pools, and
//     Go ends the program if one is used in two bubbles.
//   - Every goroutine of a test has ended a simulated minute after the test, or the program ends.
//
// # What it must never do
//
// Open a real socket, know what the bytes mean, or decide which faults happen. It simulates neither
// disks nor processes: tests/storm and tests/clustertest break real ones.
package sim
