package cluster

import "testing"

// Nodes of neighbouring versions tell each other outcomes by number.
func TestOutcomesKeepTheirNumbers(t *testing.T) {
	names := []string{"created", "exists", "cosigned", "not_owner", "parent_not_found", "v1_cosign", "too_many_signers", "target_not_found",
		"parent_differs", "outdated", "quarantined", "held", "unreviewable", "work_reused", "work_stale", "erased", "revoked", "succeeded", "key_history_full",
		"stage_closed", "other_signer"}
	for i, name := range names {
		if o := Outcome(i + 1); !o.Known() || o.String() != name {
			t.Errorf("outcome %d is %v, want %s", i+1, o, name)
		}
	}
	for _, o := range []Outcome{0, Outcome(len(names) + 1), 255} {
		if o.Known() {
			t.Errorf("%v is known", o)
		}
	}
}
