// Package few has a map for the sets that are worked out on every question. Most have one to three
// entries, and comparing so few keys costs far less than hashing them. A large one costs what a Go map does.
package few
