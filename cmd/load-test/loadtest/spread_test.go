package loadtest

import (
	"slices"
	"testing"
)

func TestTargetsHaveTheSpreadOfTheirRoundsOrWindows(t *testing.T) {
	stalled := sound(Sustained)
	writes := stalled.Phases[0].Writes
	writes.Series = append(writes.Series, Window{AtSeconds: 20})
	targets := judge(stalled)
	named := func(name string) Target {
		return targets[slices.IndexFunc(targets, func(target Target) bool { return target.Name == name })]
	}
	for want, target := range map[string]Target{
		"10 to 12 in 2 windows":  named("write p99"),
		"0 to 1000 in 3 windows": named("rate held"),
		"3 to 9 in 3 rounds":     judgeRounds("p99", []float64{9, 3, 4}, 50),
		"1.5 to 4 in 3 rounds":   judgeRatio("ratio", []float64{9, 3, 4}, []float64{3, 2, 1}),
		"measured once":          judgeRatio("ratio of one round", []float64{9}, []float64{3}),
	} {
		if got := target.Spread.String(); got != want {
			t.Errorf("%s: %s, want %s", target.Name, got, want)
		}
	}
}
