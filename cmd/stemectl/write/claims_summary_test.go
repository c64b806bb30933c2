package write

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAClaimThatExpiryKeepsOutIsNotCalledStored(t *testing.T) {
	summary := assertSummary{claim: &assertion.Assertion{Subject: "tank", Predicate: "level", Object: assertion.Number(999)}}
	for reason, want := range map[v1.WhyNotReason]string{v1.ReasonExpired: "Did not store", v1.ReasonLaterDate: "was stored already"} {
		var said strings.Builder
		summary.say(&said, &v1.AssertResponse{Status: v1.StatusExists, WhyNot: &v1.WhyNot{Reason: reason}})
		if !strings.Contains(said.String(), want) {
			t.Errorf("for the reason %s it says %q", reason, said.String())
		}
	}
}
