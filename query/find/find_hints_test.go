package find

import (
	"strings"
	"testing"
)

func TestAValueThatMeansUnknownGetsNoAdviceOnManyValues(t *testing.T) {
	for operand, want := range map[string]string{"N/A": "does not know", "unknown": "does not know", "Liege": "values=many"} {
		c := &Condition{clause: clause{Predicate: "city", operator: "=", operand: operand}}
		note := outweighedNote(c, outweighedSubjects{nameSample{[]string{"loft"}, 1}, true})
		if _, advice, _ := strings.Cut(note, "; "); !strings.Contains(advice, want) || strings.Contains(advice, "; ") {
			t.Errorf("%s: the note is %s", operand, note)
		}
	}
}
