package index_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// Nodes may put the same entries into one batch or into several, and must come to the same outcome.
func TestAFirstValueIsRefusedBehindAnotherSignersSet(t *testing.T) {
	sets := func(signer, subject string, value assertion.ObjectValue) *assertion.Assertion {
		a := &assertion.Assertion{Subject: subject, Predicate: "state", Object: value, Confidence: 1, SourceClass: assertion.Expert, SourceHash: assertion.Hash{1}, Timestamp: 5}
		if err := assertion.MarkComplete(signer+value.String(), a); err != nil {
			t.Fatal(err)
		}
		a.Sign(claimtest.Key(signer), 5)
		return a
	}
	first := func(a *assertion.Assertion, checked uint64) assertion.Entry {
		return &assertion.Admitted{Entry: a, Admission: assertion.Admission{First: &assertion.FirstValue{Checked: checked}}}
	}
	open, shut := assertion.Text("open"), assertion.Text("shut")
	bens := sets("ben", "door", shut)
	revocation := &assertion.Revocation{Timestamp: 5}
	revocation.Sign(claimtest.Key("ben"))

	for name, c := range map[string]struct {
		since []assertion.Entry
		want  cluster.Outcome
	}{
		"a set":            {[]assertion.Entry{bens}, cluster.OtherSigner},
		"under an alias":   {[]assertion.Entry{sets("ben", "gate", shut), &assertion.Alias{Name: "gate", Canonical: "door"}}, cluster.OtherSigner},
		"another question": {[]assertion.Entry{sets("ben", "gate", shut)}, cluster.Created},
		"an unset":         {[]assertion.Entry{sets("ben", "door", assertion.Unknown())}, cluster.Created},
		"an own set too":   {[]assertion.Entry{bens, sets("ann", "door", shut)}, cluster.Created},
		"a revoked key":    {[]assertion.Entry{bens, revocation}, cluster.Created},
		"an erased set":    {[]assertion.Entry{bens, &assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{bens.ContentHash()}}}, cluster.Created},
	} {
		for _, together := range []bool{false, true} {
			log := indextest.New(t, 10)
			write := func(entries ...assertion.Entry) cluster.Outcome {
				result, err := log.Write(t.Context(), cluster.Caller{}, entries...)
				if err != nil {
					t.Fatal(err)
				}
				return result.Results[len(entries)-1].Outcome
			}

			write(sets("cy", "door", shut)) // the node has seen this one
			entries := append([]assertion.Entry{first(sets("ann", "window", open), 0)}, c.since...)
			if !together {
				write(entries...)
				entries = nil
			}
			if got := write(append(entries, first(sets("ann", "door", open), 1))...); got != c.want {
				t.Errorf("%s, in one batch %t: got %s, want %s", name, together, got, c.want)
			}
		}
	}
}
