package api

import "testing"

func TestTheListOfDisputesGivesWayMostToBusyWriters(t *testing.T) {
	for name, c := range map[string]struct {
		grown, busy, readers, occupied bool
		want                           int
	}{
		"a few large batches": {grown: true, busy: true, want: restWhileBusy},
		"a table or search":   {occupied: true, want: restWhileBusy},
		"a trickle of writes": {grown: true, want: restForWrites},
		"many readers":        {busy: true, readers: true, want: restForWrites},
		"only its own work":   {busy: true},
	} {
		if got := disputeRest(c.grown, c.busy, c.readers, c.occupied); got != c.want {
			t.Errorf("%s: it rests %d times as long, want %d", name, got, c.want)
		}
	}
}
