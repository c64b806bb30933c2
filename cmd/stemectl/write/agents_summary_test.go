package write

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestAResetSaysWhetherThereWasAnythingToClear(t *testing.T) {
	for reset, want := range map[bool]string{
		true:  "Reset the circuit breaker of key:7, so it is not blocked.\n",
		false: "Nothing changed: key:7 was not blocked.\n",
	} {
		var out strings.Builder
		sayBreakerReset(&out, &v1.CircuitBreakerReset{Principal: "key:7", Reset: reset})
		if out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	}
}

func TestTheOverallTrustNamesNoOtherPredicates(t *testing.T) {
	var out strings.Builder
	sayTrust(&out, &v1.TrustResponse{Trust: 0.67, Right: 1, Basis: "1 of 1 gold labels right, on other predicates"}, "scout")
	if want := "The agent scout has an overall trust of 0.67.\nGold labels confirm 1 of its claims, and contradict 0.\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
