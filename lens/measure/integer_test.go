package measure

import (
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func TestIntegersReadAsNumbersAndFitOnlyIfWhole(t *testing.T) {
	integers := NewReader(&assertion.Schema{Type: assertion.TypeInteger, Unit: "m"})
	numbers := NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: "m"})
	for value, want := range map[assertion.ObjectValue]bool{
		assertion.Number(-3): true, assertion.Number(1<<53 - 1): true, assertion.Number(1 << 53): false, assertion.Number(2.5): false,
		assertion.Text("1,200"): true, assertion.Text("1.5 km"): true, assertion.Text("15 cm"): false, assertion.Text("2 kg"): false,
		assertion.Text("<5"): true, assertion.Text("unknown"): true, assertion.Text("many"): false,
	} {
		if got := integers.Fits(value); got != want || integers.Read(value) != numbers.Read(value) {
			t.Errorf("%v fits: %t, and is read as %v", value, got, integers.Read(value))
		}
	}
}

func TestLongWholeNumbersDifferFromTheirNeighbours(t *testing.T) {
	reader := NewReader(&assertion.Schema{Type: assertion.TypeNumber})
	read := func(text string) Reading { return reader.Read(assertion.Text(text)) }
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.Int64Range(1<<53-2, 1<<62).Draw(t, "number") * rapid.SampledFrom([]int64{1, -1}).Draw(t, "sign")
		one := read(strconv.FormatInt(n, 10))
		next := read(strconv.FormatInt(n+1, 10))
		if one == next || one.Overlaps(next) || one.Contains(next) || !one.Comparable(next) || read(one.String()) != one {
			t.Fatalf("%d is read as %#v, and its neighbour as %#v", n, one, next)
		}
	})
	for a, b := range map[string]string{"9,007,199,254,740,993": "9007199254740993", "1e20": "100000000000000000000", "9007199254740992.0": "9007199254740992"} {
		if read(a) != read(b) {
			t.Errorf("%s differs from %s", a, b)
		}
	}
}
