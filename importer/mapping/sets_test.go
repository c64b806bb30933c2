package mapping

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestAListIsASetOrOneOrderedValue(t *testing.T) {
	const ordered = "columns: {v: {ordered: true}}"
	record := func(v string) string { return `{"s":"a","v":` + v + "}\n" }
	for _, tc := range []struct{ mapping, input, want string }{
		{"", record("[13.4,52.5]"), "a v=13.4*; a v=52.5*"},
		{"", record("[1,null]"), "a v=1"},
		{"columns: {v: {ordered: false}}", record("[2,1]"), "a v=2*; a v=1*"},
		{ordered, record("[2,8,8,2]"), "a v=[2, 8, 8, 2]"},
		{ordered + "\nobject_type: number", record("[13.40, 5.25e1, null, 12345678901234567890]"), "a v=[13.4, 52.5, null, 12345678901234567890]"},
		{ordered, record(`["b, c", "<a>", "1", "", true]`), `a v=["b, c", "<a>", "1", "", true]`},
		{ordered, record(`[[1, 2], {"x": 1}]`), `a v=[[1,2], {"x":1}]`},
		{ordered, record("[]") + record("null") + record("7"), "a v=7"},
		{ordered, record(`["\ud800"]`), "refused line 1: column v"},
		{ordered, record("[" + strings.Repeat("1,", 1000) + "1]"), "refused line 1: column v"},
		{ordered + "\nsplit: ;", "s,v\na,3.10; x;;007\nb,\nc,y\n", `a v=[3.10, "x", null, "007"]; c v=["y"]`},
		{ordered + "\nsplit: json", "s,v\na,\"[2,1]\"\nb,x\nc,[x\n", "a v=[2, 1]; b v=x; refused line 4: column v"},
		{ordered + "\nnull_pattern: ^-$\nnormalize: ['(\\d+) m=$1']", record(`["2 m","-"]`), "a v=[2, null]"},
		{ordered + "\nfields: {v: {from: v.*.x}}", record(`[{"x":2},{"x":1},{"x":2}]`), "a v=[2, 1, 2]"},
		{"fields: {v: {from: v.*.$key}}", record(`{"EUR":{"name":"Euro"},"a.b":null}`) + `{"s":"b","v":{}}` + "\n" + `{"s":"c","v":[]}`, "a v=EUR*; a v=a.b*"},
		{"fields: {v: {join: [s, v], with: ''}}", "s,v\nKX,12\n", "KX v=KX12"},
	} {
		plan, err := planOfFiles(t, map[string]string{"in": tc.input, "map.yaml": "subject_column: s\nvalue_columns: [v]\n" + tc.mapping})
		if err != nil {
			t.Fatalf("%s: %v", tc.mapping, err)
		}
		same(t, tc.mapping+"\n"+tc.input, claimsAndRefusals(t, plan, func(Refusal) error { return nil }), tc.want)
	}
}

func TestAnOrderedListIsNoNumber(t *testing.T) {
	_, err := planOfFiles(t, map[string]string{"in": "s,v\na,1\n", "map.yaml": "subject_column: s\nvalue_columns: [v]\ncolumns: {v: {ordered: true, scale: 2}}"})
	if err == nil || !strings.Contains(err.Error(), "name its parts") {
		t.Error(err)
	}
}

func TestAFieldHasTheFingerprintOfOlderStateFiles(t *testing.T) {
	if got, _ := json.Marshal(Field{From: OneOrMore{"a"}}); !strings.Contains(string(got), `"Join":null,"With":"","Normalize"`) {
		t.Errorf("got %s", got)
	}
}
