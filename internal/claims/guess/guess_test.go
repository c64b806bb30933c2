package guess

import "testing"

func TestAGuessIsLessThanHalfAsSureAsAnotherClaim(t *testing.T) {
	for _, c := range []struct {
		confidences []float64
		want        bool
	}{
		{nil, false},
		{[]float64{0}, false},
		{[]float64{0.1, 0.1}, false},
		{[]float64{1, 0.5}, false},
		{[]float64{0.49, 1}, true},
		{[]float64{0.3, 0.5, 0.2}, true},
		{[]float64{0, 0.01}, true},
	} {
		r := Empty()
		for _, confidence := range c.confidences {
			r.Add(confidence)
		}
		if got := r.HasGuess(); got != c.want {
			t.Errorf("%v have a guess: %t, want %t", c.confidences, got, c.want)
		}
	}
}
