// Package guess says when a claim is a guess: when another one is more than twice as sure. The lenses let no
// guess win by its date or by ageing, and the index keeps a Range for each question with sums, so that a reader
// need not go through all claims to learn that none of them is a guess.
//
// It must never look at anything but stated confidences.
package guess
