package compare

import (
	"fmt"
	"testing"
)

func TestTheShareOfAColumnAndItsWarning(t *testing.T) {
	for _, tc := range []struct {
		before, after, want string
		warns               bool
	}{
		{"a,1 b,1", "a,1 b,1", "[]", false},
		{"a,1 b,1", "a,2 b,2", "[{v 2 0 2 0}]", false},
		{"a,1", "a,1 b,1 c,1 d,1", "[{v 4 3 0 0}]", false},
		{"a,1 b,1 c,1 d,1 e,1 f,1", "a,2 b,2 c,2 d,1 e,1 f,1", "[{v 6 0 3 0}]", false},
		{"a,1 b,1 c,1 d,1 e,1", "a,2 b,2 d,1 e,1 x,1 y,1", "[{v 7 2 2 1}]", true},
	} {
		c := newCluster(t)
		if first := c.edition(rows(tc.before, 100)).Report; first.Columns != nil {
			t.Errorf("a first edition has the columns %v", first.Columns)
		}
		got := c.compare(rows(tc.after, 200)).Report
		if fmt.Sprint(got.Columns) != tc.want || (got.ColumnWarning() != "") != tc.warns {
			t.Errorf("%+v: the columns are %v, and the warning is %q", tc, got.Columns, got.ColumnWarning())
		}
	}
}
