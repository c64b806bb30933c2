// Package timing holds the two ways to wait for the clock that end with a context: a single pause,
// and a loop at a fixed interval. It also has a timeout that costs little as long as nothing waits.
package timing
