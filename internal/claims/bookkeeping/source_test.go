package bookkeeping

import "testing"

func TestOnlyTheSourcesOfNotesAreInternal(t *testing.T) {
	for name, want := range map[string]bool{
		"stemedb:matches:atlas": true, "stemedb:matches:team/atlas": true,
		"atlas": false, "matches": false, "stemedb:manual": false, "On stemedb:matches:atlas": false, "": false,
	} {
		if got := IsSource(name); got != want {
			t.Errorf("%q: got %t, want %t", name, got, want)
		}
	}
}
