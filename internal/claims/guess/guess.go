package guess

// Beside reports whether a claim with some confidence is a guess beside one with another.
func Beside(confidence, other float64) bool { return 2*confidence < other }

// Range holds the lowest and the highest confidence of some claims.
type Range struct{ Least, Most float64 }

// Empty returns the Range of no claims.
func Empty() Range { return Range{Least: 1} }

// Add takes in the confidence of a claim.
func (r *Range) Add(confidence float64) {
	r.Least = min(r.Least, confidence)
	r.Most = max(r.Most, confidence)
}

// HasGuess reports whether one of the claims is a guess beside another.
func (r Range) HasGuess() bool { return Beside(r.Least, r.Most) }
