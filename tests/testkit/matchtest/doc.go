// Package matchtest makes up sources that share no key, and grades how package match groups their records.
// The same arguments always give the same records.
package matchtest
