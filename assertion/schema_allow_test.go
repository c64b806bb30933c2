package assertion_test

import (
	"reflect"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAllowedValuesAndTheConditionOfASchemaSurviveTheLog(t *testing.T) {
	for _, prefer := range [][]string{nil, {}, {"atlas"}} {
		p := &assertion.Schema{Name: "grade", Values: assertion.ValuesOne, Allow: []string{"B", "A"}, Prefer: prefer}
		sent := &assertion.Admitted{Entry: p, Admission: assertion.Admission{DescribedBefore: 7}}
		encoded, err := assertion.AppendEntry(nil, sent)
		if err != nil {
			t.Fatal(err)
		}

		kind, record, admission, err := assertion.OpenEntry(encoded)
		if err != nil {
			t.Fatal(err)
		}
		got, err := assertion.DecodeEntry(kind, record)
		if err != nil || !reflect.DeepEqual(got, p) || !reflect.DeepEqual(admission, sent.Admission) {
			t.Errorf("got %+v with %+v, %v", got, admission, err)
		}

		sent.Entry = &assertion.Schema{Name: "grade"}
		if assertion.FormatOf(p) != 11 || assertion.FormatOf(sent) != 11 {
			t.Error("a node of cluster version 10 would get what it cannot read")
		}
	}
}
