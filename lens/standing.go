package lens

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Described returns the lens that a description names, and nil if it names none. The description
// may be nil. The error is an *assertion.Error with the code predicate_invalid.
func Described(d *assertion.Schema) (Lens, error) {
	if d == nil || d.Lens == "" || d.Lens == assertion.DefaultLens {
		return nil, nil
	}
	l, err := Parse(d.Lens)
	if l == (constraints{}) || l == (epoch{constraints{}}) {
		l, err = nil, fmt.Errorf("%s does not answer ordinary questions", d.Lens)
	}
	if err != nil {
		return nil, &assertion.Error{Code: assertion.CodePredicateInvalid, Field: "lens", Detail: err.Error(), Fix: "name a lens such as recency, or clear it with an empty text"}
	}
	return l, nil
}
