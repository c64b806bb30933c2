package series_test

import (
	"strconv"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
)

func TestOnlyAnItemWhoseEndCouldBeMistakenIsQuoted(t *testing.T) {
	for _, text := range []string{"Keizer", "20 mg", "Oregon", "Paris (Texas)", "nothing more", "Zürich", "O'Hare"} {
		if got := series.Item(text); got != text {
			t.Errorf("%q became %s", text, got)
		}
	}
	for _, text := range []string{"", "a, b", "a;b", "a or b", "a OR", "a and b", "not a", "3 more", "(a)", "a)", `5"`, " a", "a ", "a\nb", "a\u202eb"} {
		if got := series.Item(text); got != strconv.Quote(text) {
			t.Errorf("%q became %s", text, got)
		}
	}
}

func TestJoinedValuesKeepTheirEnds(t *testing.T) {
	town, denial := assertion.DecidedValue{Value: assertion.Text("Salem, Oregon")}, assertion.DecidedValue{Value: assertion.Text("a, b"), Denied: true}
	for _, c := range []struct{ got, want string }{
		{series.Statement("not a", true), "not a"},
		{series.Statement("not a", false), `"not a"`},
		{series.Statement("not a, b", true), `not "a, b"`},
		{series.Cell([]string{"Salem, Oregon", `5"`}), `Salem, Oregon; 5"`},
		{series.Cell([]string{"a; b", `"c"`}), `"a; b"; """c"""`},
		{series.Decided([]assertion.DecidedValue{town}, assertion.ObjectValue.String), "Salem, Oregon"},
		{series.Decided([]assertion.DecidedValue{town, denial}, assertion.ObjectValue.String), `"Salem, Oregon", not "a, b"`},
	} {
		if c.got != c.want {
			t.Errorf("got %s, want %s", c.got, c.want)
		}
	}
}
