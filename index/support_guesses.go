package index

import (
	"github.com/stemedb/stemedb/internal/claims/guess"
)

// storedConfidences bounds the confidences of the claims in the sums of a question. It never narrows, so after a
// claim was hidden it may tell of a guess that is gone, but it misses none.
//
// It takes the place of two numbers and two floats that only version 0.2 has used. The versions up to 0.7 skip
// them, and write zeros when they change the question. The range is unknown from then on, as it is for all
// sums that those versions have begun.
type storedConfidences struct {
	guess.Range
	known bool
}

func (c *storedConfidences) append(b []byte) []byte {
	if !c.known {
		return append(b, make([]byte, 2+16)...) // which tells version 0.2 to work out its rank again
	}
	return appendFloat(appendFloat(append(b, 1, 0), c.Least), c.Most)
}

func decodeConfidences(n *numberReader) storedConfidences {
	known := n.uvarint() == 1
	n.uvarint()
	floats := n.take(16)
	if !known || floats == nil {
		return storedConfidences{}
	}
	return storedConfidences{guess.Range{Least: float(floats), Most: float(floats[8:])}, true}
}

// MayHaveGuesses reports whether a visible claim on a question may be a guess beside another. It reads no
// claim, and can only rule that out for a question with sums, and without periods and denials.
func (v *View) MayHaveGuesses(subject, predicate string) (bool, error) {
	if v.known != nil || v.recounting() {
		return true, nil
	}

	t, err := v.storedState(question(subject, predicate))
	if err != nil {
		return false, err
	}
	return !t.confidences.known || t.qualified > 0 || t.confidences.HasGuess(), nil
}
