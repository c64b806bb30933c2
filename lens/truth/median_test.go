package truth

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// The example of docs/reference/truth-methods.md: weights 1, 3 and 1 give depths 1, 4 and 1.
func TestMedianWorked(t *testing.T) {
	got := medianBeliefs([]float64{101, 9.8, 10.1}, []weightedVoice{{0, 0.5, 1}, {1, 0.5, 1}, {2, 0.75, 1}})
	near(t, "10.1", got[2], 4.0/6)
	near(t, "101", got[0], 1.0/6)
}

func TestDeviationsOfExtremeNumbersAreFinite(t *testing.T) {
	for _, numbers := range [][]float64{{-math.MaxFloat64, math.MaxFloat64, 1e308}, {0, 5e-324, -5e-324}} {
		if got := deviations(numbers, numbers[0]); slices.ContainsFunc(got, math.IsNaN) || slices.Max(got) > maxDeviation {
			t.Errorf("%v: %v", numbers, got)
		}
	}
}

// learnInMetres learns with every predicate described as a length, and passes the model
// through its encoding.
func (w *world) learnInMetres(t *testing.T) *Model {
	t.Helper()
	b := NewBuilder(nil)
	b.Rules = func(name string) lens.Rules {
		return lens.Rules{Description: &assertion.Schema{Name: name, Type: assertion.TypeNumber, Unit: "m"}}
	}
	for _, c := range slices.Backward(w.claims) {
		b.Add(c)
	}
	m, err := b.Learn(1, 1000)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := m.Encode()
	if err == nil {
		m, err = Decode(raw)
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestAnotherUnitIsNoMistake(t *testing.T) {
	w := &world{}
	for i := 1; i <= 30; i++ {
		for _, agent := range []string{"a", "b", "c"} {
			w.says(agent, fmt.Sprint(i), "length", fmt.Sprintf("%d000 m", i))
		}
		w.says("kilo", fmt.Sprint(i), "length", fmt.Sprintf("%d km", i))
	}
	reliability := func(m *Model) float64 {
		return m.Weigh("length", 1, []lens.TruthVoice{{Agent: claimtest.Agent("kilo"), Confidence: 1}}).Weights[0].Reliability
	}
	if described, plain := reliability(w.learnInMetres(t)), reliability(w.learn(t)); described < 0.95 || plain < 0.95 {
		t.Errorf("reliability %v with the description, %v without", described, plain)
	}
}

func TestMeasurementsAreAnsweredByTheirMedian(t *testing.T) {
	w := &world{}
	for i := range 20 {
		for offset, agent := range []string{"low", "steady", "high"} {
			w.says(agent, fmt.Sprint(i), "length", fmt.Sprintf("%d m", 10*i+offset))
		}
	}
	m := w.learnInMetres(t)
	var voices []lens.TruthVoice
	for i, number := range []float64{900, 7, 8} {
		voices = append(voices, lens.TruthVoice{Agent: claimtest.Agent(i), Value: i, Confidence: 1, Number: number, Numeric: true})
	}
	if got := m.Weigh("length", 3, voices); got.Method != medianName || best(got.Beliefs) != 2 {
		t.Errorf("three strangers: %+v", got)
	}
	voices[1].Agent = claimtest.Agent("steady")
	if got := m.Weigh("length", 3, voices); best(got.Beliefs) != 1 {
		t.Errorf("one who has been precise: %+v", got)
	}
	if got := m.Weigh("postcode", 3, voices); got.Method == medianName {
		t.Errorf("numbers that are not known to scatter: %+v", got)
	}
}
