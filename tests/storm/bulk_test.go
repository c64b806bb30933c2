package storm

import (
	"errors"
	"slices"
	"testing"
)

func TestCuesAreSpreadOverTheFaults(t *testing.T) {
	for _, c := range []struct {
		name string
		busy []int // the faults at which the client does not wait
		want []int
	}{
		{"a client that always waits", nil, []int{5, 10, 15}},
		{"a client that is busy gets a later fault", []int{5, 6}, []int{7, 10, 15}},
		{"a client that is far behind catches up", []int{5, 6, 7, 8, 9, 10, 11}, []int{12, 13, 15}},
	} {
		t.Run(c.name, func(t *testing.T) {
			const faults, requests = 20, 3
			cue := newCue(faults, requests)
			var got []int
			for fault := 1; fault <= faults && len(got) < requests; fault++ {
				cue.now = make(chan struct{}, 1) // it takes a cue, as a client that waits does
				if slices.Contains(c.busy, fault) {
					cue.now = nil
				}
				if cue.give(fault) {
					got = append(got, fault)
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("cues at the faults %v, want %v", got, c.want)
			}
		})
	}
}

func TestTheShortStormsHaveEveryShapeOfBatchAndAPairOfKeys(t *testing.T) {
	for _, o := range shortStorms {
		if o.Faults/faultsPerBatch < len(shapes) || o.Faults < faultsPerPair {
			t.Errorf("the storm with the seed %d has only %d faults", o.Seed, o.Faults)
		}
	}
}

func TestTheFirstErrorsAreKept(t *testing.T) {
	errs := append(make([]error, 20), ErrOrder)
	if err := firstOf(errs); !errors.Is(err, ErrOrder) {
		t.Errorf("an error after many successes: got %v", err)
	}
}
