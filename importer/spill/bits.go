package spill

// Bits is a set of numbers, such as those of a file's claims, with one bit for each.
type Bits []byte

// NewBits returns an empty set for the numbers from 0 to highest.
func NewBits(highest int) Bits { return make(Bits, highest/8+1) }

// Add puts a number into the set.
func (b Bits) Add(n int) { b[n/8] |= 1 << (n % 8) }

// Has reports whether a number is in the set.
func (b Bits) Has(n int) bool { return b[n/8]&(1<<(n%8)) != 0 }
