package truth

import (
	"fmt"
	"testing"
)

func TestAgreementWithoutASharedMistakeIsNoCopying(t *testing.T) {
	for _, outvoted := range []int{0, 6, 12, 18} {
		w := new(world)
		for i := range 30 + outvoted {
			said := [][2]string{{"ann", "right"}, {"bob", "right"}, {"cat", "wrong"}, {"dan", "worse"}}
			if i >= 30 {
				said = [][2]string{said[i%2], {"cat", "wrong"}, {"dan", "wrong"}}
			}
			for _, s := range said {
				w.says(s[0], fmt.Sprint("quay ", i), "opens", s[1])
			}
		}
		if copies := w.learn(t).Copies; len(copies) > 0 {
			t.Errorf("with %d outvoted answers, the copies are %+v", outvoted, copies)
		}
	}
}
