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
