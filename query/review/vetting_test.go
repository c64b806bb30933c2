package review

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// at returns n contests of a vote with one margin.
func at(margin, n int) []contest { return slices.Repeat([]contest{{margin: margin}}, n) }

func TestWhenDecisionsHaveTestedASource(t *testing.T) {
	tie, twoToOne, fiveToOne := contest{margin: 0}, contest{margin: 33}, contest{margin: 67}
	ruled := contest{margin: 33, preferred: "registry"}
	for _, tc := range []struct {
		name   string
		record trackRecord
		open   []contest
		want   standing
	}{
		{"nothing would change", trackRecord{tie: {wins: 5}}, nil, proven},
		{"ties speak for ties", trackRecord{tie: {wins: 5}}, at(0, 1000), proven},
		{"five wins speak for a single answer", trackRecord{twoToOne: {wins: 5}}, at(33, 1), proven},
		{"ties do not speak for clear answers", trackRecord{tie: {wins: 5}}, at(67, 40), untested},
		{"nor do many ties", trackRecord{tie: {wins: 500}}, at(33, 1), untested},
		{"clear answers speak for ties", trackRecord{fiveToOne: {wins: 5}}, at(0, 40), proven},
		{"a little clearer is as clear", trackRecord{twoToOne: {wins: 5}}, at(43, 40), proven},
		{"more than a little is not", trackRecord{twoToOne: {wins: 5}}, at(44, 40), untested},
		{"the gain outweighs a few untested answers", trackRecord{tie: {wins: 20}}, slices.Concat(at(0, 40), at(49, 10)), proven},
		{"but not many", trackRecord{tie: {wins: 20}}, slices.Concat(at(0, 40), at(49, 30)), untested},
		{"and none that is far clearer", trackRecord{tie: {wins: 20}}, slices.Concat(at(0, 400), at(50, 1)), untested},
		{"a loss brings nothing into reach", trackRecord{tie: {wins: 20}, fiveToOne: {losses: 1}}, slices.Concat(at(0, 400), at(67, 1)), untested},
		{"two wins are too few", trackRecord{tie: {wins: 5}, fiveToOne: {wins: 2}}, at(67, 40), untested},
		{"four are enough", trackRecord{tie: {wins: 5}, fiveToOne: {wins: 4}}, at(67, 40), proven},
		{"a narrow lead may be luck", trackRecord{fiveToOne: {wins: 6, losses: 4}}, at(67, 40), untested},
		{"a good record is too little for one answer", trackRecord{fiveToOne: {wins: 70, losses: 30}}, at(67, 1), untested},
		{"but enough for many", trackRecord{fiveToOne: {wins: 70, losses: 30}}, at(67, 40), proven},
		{"draws thin out the gain", trackRecord{tie: {wins: 20, draws: 60}}, slices.Concat(at(0, 40), at(49, 10)), untested},
		{"four losses leave it open", trackRecord{tie: {wins: 50}, fiveToOne: {losses: 4}}, at(67, 40), untested},
		{"five end it, whatever ties would gain", trackRecord{tie: {wins: 50}, fiveToOne: {wins: 2, losses: 2, draws: 1}}, slices.Concat(at(0, 400), at(67, 1)), refuted},
		{"losses on clearer answers than the open ones do not", trackRecord{tie: {wins: 50}, fiveToOne: {losses: 5}}, at(0, 40), proven},
		{"votes do not speak for a preferred source", trackRecord{fiveToOne: {wins: 50}}, []contest{ruled}, untested},
		{"a preferred source does not speak for votes", trackRecord{ruled: {wins: 50}}, at(0, 1), untested},
		{"it speaks for itself", trackRecord{ruled: {wins: 5}}, []contest{ruled}, proven},
	} {
		if got := tc.record.vet(tc.open); got != tc.want {
			t.Errorf("%s: got the standing %d, want %d", tc.name, got, tc.want)
		}
	}
}

func TestALensNeedsAWiderLeadForFewerChanges(t *testing.T) {
	for _, tc := range []struct {
		wins, losses, overturned int
		want                     bool
	}{
		{5, 0, 0, true}, {5, 0, 1, true}, {5, 0, 1000, true}, {40, 20, 0, true}, {40, 20, 5, false}, {40, 20, 200, true},
	} {
		if got := likelyToGain(outcomes{wins: tc.wins, losses: tc.losses}, tc.overturned); got != tc.want {
			t.Errorf("%d wins, %d losses and %d changes: got %v", tc.wins, tc.losses, tc.overturned, got)
		}
	}
}

// The chance of a win falls with the margin, from any height and at any rate, and the closest calls are decided first.
func TestProvenSourcesSeldomLoseAnswers(t *testing.T) {
	random, offers, harmful := rand.New(rand.NewPCG(1, 0)), 0, 0
	for range 3000 {
		atTie, fall := 0.4+0.8*random.Float64(), 1.5*random.Float64()
		margins := make([]int, 20+random.IntN(200))
		for i := range margins {
			margins[i] = 10 * random.IntN(1+random.IntN(5))
		}
		slices.Sort(margins)
		decisions, record, gain := 5+random.IntN(len(margins)-10), trackRecord{}, 0
		var open []contest
		for i, margin := range margins {
			c, won := contest{margin: margin}, random.Float64() < atTie-fall*float64(margin)/100
			o := record[c]
			switch {
			case i < decisions && won:
				o.wins++
			case i < decisions:
				o.losses++
			case won:
				open, gain = append(open, c), gain+1
			default:
				open, gain = append(open, c), gain-1
			}
			record[c] = o
		}
		if record.vet(open) == proven {
			offers++
			if gain < 0 {
				harmful++
			}
		}
	}
	if offers < 100 || 20*harmful > offers {
		t.Errorf("%d of %d proven sources lose answers, want at most one in twenty of at least 100", harmful, offers)
	}
	t.Logf("%d of %d proven sources lose answers", harmful, offers)
}
