package index

import "testing"

func TestAnUnlistedQuestionIsWeighedAfterTheLeastChange(t *testing.T) {
	for _, c := range []struct {
		values uint64
		filed  uint16
		due    bool
	}{{2, 0, true}, {2, 500, false}, {fewValues + 1, 0, false}} {
		about := questionState{values: c.values, filed: c.filed, weighed: true, changes: 1, moved: 1e-9, total: 1}
		if got := about.due(c.values); got != c.due {
			t.Errorf("%+v: due is %t", c, got)
		}
	}
}
