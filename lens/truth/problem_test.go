package truth

import (
	"reflect"
	"testing"
)

func TestQuestionsThatRepeatAnotherAreWorkedOutOnceToTheSameResult(t *testing.T) {
	b := NewBuilder(nil)
	for _, c := range copied().claims {
		b.Add(c)
	}
	p := b.grouped().corroborated()
	b.seat(p)
	p.questions[len(p.questions)-1].gold = 0
	learnAll := func() (all [][]float64, worked int) {
		c := learnCopying(p)
		for _, m := range methods() {
			r := learn(p, m, c)
			all = append(append(all, r.of, r.overall), r.beliefs(p, m, c.weights(p))...)
		}
		p.forEach(func(int, *question) []float64 { worked++; return nil })
		return all, worked
	}
	want, each := learnAll()
	p.findRepeats()
	pauses := 0
	p.Pause = func() { pauses++ }
	if got, worked := learnAll(); !reflect.DeepEqual(got, want) || 2*worked > each || pauses == 0 {
		t.Errorf("%d of %d questions are worked out, with %d pauses; the same figures: %t", worked, each, pauses, reflect.DeepEqual(got, want))
	}
}
