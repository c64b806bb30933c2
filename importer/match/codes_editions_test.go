package match

import (
	"fmt"
	"strings"
	"testing"
)

func TestFollowCodes(t *testing.T) {
	// A record is written as its thing, two codes, and a value that must be equal.
	records := func(text string) (all []Record) {
		for record := range strings.FieldsSeq(text) {
			cells := strings.Split(record, ",")
			all = append(all, Record{Was: cells[0], Codes: cells[1:3], Equal: cells[3:]})
		}
		return all
	}
	for name, c := range map[string]struct{ before, after, want string }{
		"either code":             {"a,X,, b,Y,2,", "c,Z,2, d,x,,", "[1 0]"},
		"the first code prevails": {"a,X,1,", "c,Y,1, d,X,2,", "[-1 0]"},
		"duplicates of one thing": {"a,X,, a,X,,", "c,X,, c,X,,", "[0 0]"},
		"a code of two things":    {"a,X,, b,X,,", "c,X,,", "[-1]"},
		"an unequal value":        {"a,X,,red b,Y,,red", "c,X,,blue d,Y,,RED", "[-1 1]"},
	} {
		if got := fmt.Sprint(FollowCodes(records(c.before), records(c.after))); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
