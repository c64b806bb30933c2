// Package pace keeps work that can wait out of the way of requests. Go has no priorities
// among goroutines, so such work has to step aside by itself: a Pacer slows a long loop, and
// a Gauge says whether the machine has processor time to spare.
package pace
