package display

import (
	"encoding/json"
	"math"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func TestWholeNumbersKeepTheirDigits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.Int64Range(-1<<53, 1<<53).Draw(t, "number")
		if got := Value(assertion.Number(float64(n))); got != strconv.FormatInt(n, 10) {
			t.Fatalf("%d is written as %s", n, got)
		}
	})
}

func TestNumbersAreWrittenAsInJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := float64(rapid.IntRange(-999, 999).Draw(t, "digits"))
		for power := -30; power <= 30; power++ {
			number := n * math.Pow10(power)
			want, err := json.Marshal(number)
			if got := Value(assertion.Number(number)); err != nil || got != string(want) {
				t.Fatalf("%s is written as %s (%v)", want, got, err)
			}
		}
	})
}
