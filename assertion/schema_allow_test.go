package assertion_test

import (
	"reflect"
	"strings"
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

func TestOrderedValuesNeedVersion12AndChangeNoOtherRecord(t *testing.T) {
	p := &assertion.Schema{Name: "grade", Values: assertion.ValuesOne, Allow: []string{"B", "A"}}
	plain, _ := p.MarshalBinary()
	if want := "\x91egrade`\x80``cone``\xf4`\xf4\xf4\xf4``\xf6\x82aBaA"; !strings.HasSuffix(string(plain), want) {
		t.Errorf("without an order, the record is %q", plain)
	}

	p.Ordered = true
	ordered, _ := p.MarshalBinary()
	var got assertion.Schema
	if err := got.UnmarshalBinary(ordered); err != nil || !reflect.DeepEqual(&got, p) {
		t.Errorf("got %+v, %v", got, err)
	}
	if format := assertion.FormatOf(&assertion.Admitted{Entry: p, Admission: assertion.Admission{DescribedBefore: 7}}); format != 12 {
		t.Errorf("it is written from cluster version %d on", format)
	}

	p.Allow = nil
	if p.Validate() == nil {
		t.Error("an order without values is valid")
	}
}
