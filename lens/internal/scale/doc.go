// Package scale finds the numbers that lie near to each other, and the ranges that contain others.
//
// Every item has a rank, where 0 is the strongest, and results name items by their ranks. Both searches
// take O(n log n) time, because one question may have many thousands of values.
package scale
