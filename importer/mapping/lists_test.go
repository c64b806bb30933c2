package mapping

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func TestListsInCells(t *testing.T) {
	type record struct {
		S string   `parquet:"s"`
		V []string `parquet:"v,list"`
	}
	var columnar strings.Builder
	rows := []record{{"a", []string{"x", "y"}}, {"b", nil}, {"c", []string{"z"}}, {"d", make([]string, 1001)}, {"e", []string{"p", "q"}}}
	if err := parquet.Write(&columnar, rows); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct{ name, input, split, want string }{
		{"JSON", `{"s":"a","v":["x",null,2]}` + "\n" + `{"s":"b","v":[]}` + "\n" + `{"s":"c","v":["z","z"]}`, "", "a=x* a=2* c=z"},
		{"a bad value", `{"s":"a","v":["x",["y"]]}` + "\n" + `{"s":["b"],"v":"z"}`, "", "refused refused"},
		{"Parquet", columnar.String(), "", "a=x* a=y* c=z refused e=p* e=q*"},
		{"split", "s,v\na,x; y;\nb,z\n", ";", "a=x* a=y* b=z"},
		{"not split", "s,v\na,x; y\n", "", "a=x; y"},
		{"JSON in text", "s,v\na,\"[\"\"x\"\",1]\"\nb,z\nc,[x\n", "json", "a=x* a=1* b=z refused"},
	} {
		plan, err := planOf(Mapping{SubjectColumn: "s", ValueColumns: []string{"v"}, Source: "src", SourceClass: "Expert", Confidence: 1,
			Timestamp: "2024-01-01", Split: tc.split}, tc.input)
		if err != nil {
			t.Fatalf("%s: %v", tc.name, err)
		}
		var got []string
		err = plan.Each(t.Context(), func(row MappedRow) error {
			for _, u := range row.Claims {
				got = append(got, fmt.Sprint(u.Claim.Subject, "=", u.Value(), map[bool]string{true: "*"}[u.Claim.List() != ""]))
			}
			for range row.Refusals {
				got = append(got, "refused")
			}
			return nil
		})
		if err != nil || strings.Join(got, " ") != tc.want {
			t.Errorf("%s: got %v, %v; want %s", tc.name, got, err, tc.want)
		}
	}
}
