package archive

import "testing"

func TestTheParametersOfAReceiptAreReadable(t *testing.T) {
	for _, c := range []struct {
		name  string
		value any
		want  string
	}{
		{"as_of", 1735689600.0, "as_of = 2025-01-01T00:00:00Z"},
		{"half_life", 31536000.0, "half_life = 31536000"},
		{"decay", "none", "decay = none"},
	} {
		if got := parameterText(c.name, c.value); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
