// Package series joins words as a sentence does, so that the values of an answer read the same in
// every interface: a list as "A, B, C", and a tie as "A, B or C". A value that could be taken for
// several is put in quotes, so that a reader can see where it ends.
//
// It only arranges texts that its caller has made. It must never decide which values are tied.
package series
