package shape

// Question is the shape of the visible claims under one subject and predicate. The zero value says that nothing is
// known, as in a view of the past.
type Question struct {
	// Claims is at least how many there are, including those of retracted sources. Counted says that it is exact.
	Claims  int
	Counted bool
	// Qualified counts those with a period or a denial, and Values the distinct values of the others.
	Qualified, Values int
	// Listed says that the index lists all of them, and that each has one signer and is not qualified.
	Listed bool
	// Summed says that the index keeps sums for them.
	Summed bool
	// Copies says that some are known to be derived from others.
	Copies bool
}
