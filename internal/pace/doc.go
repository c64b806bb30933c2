// Package pace keeps work that can wait out of the way of requests. Go has no priorities
// among goroutines, so such work has to step aside by itself.
//
//   - A Gauge says whether the node has processor time to spare, on its machine and in its container.
//     It cannot tell who uses that time, so work must not rest merely because the Gauge is busy.
//   - A Pacer slows a long loop, but never stops it.
//   - A Throttle joins the two: work gives way while clients keep the node busy, unless one of them
//     waits for that very work.
//
// The package only reads the files of /proc and of the control groups, and does without those that are missing.
package pace
