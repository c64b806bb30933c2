// Package scale finds the numbers that lie near to each other, the ranges that contain others, and the
// concept paths that lie below others.
//
// Every item has a rank, where 0 is the strongest, and results name items by their ranks. The searches
// take O(n log n) time, because one question may have many thousands of values.
package scale
