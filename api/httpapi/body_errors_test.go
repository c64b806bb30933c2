package httpapi

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

func TestAMistypedFieldIsNamedWithoutItsIndex(t *testing.T) {
	for body, want := range map[string]string{
		`{"vector":[1,1e39]}`:          "vector " + assertion.CodeVectorInvalid,
		`{"vector":[1,"2"]}`:           "vector " + assertion.CodeInvalidField,
		`{"rows":[{"n":1},{"n":"x"}]}`: "rows.n " + assertion.CodeInvalidField,
		`{"rows":[{"m":1}]}`:           "m " + assertion.CodeUnknownField,
	} {
		var into struct {
			Vector []float32 `json:"vector"`
			Rows   []struct {
				N int `json:"n"`
			} `json:"rows"`
		}
		refusal := fault.Of(decodeStrictly([]byte(body), &into))
		if got := refusal.Field + " " + refusal.Code; got != want {
			t.Errorf("%s: got %s, want %s", body, got, want)
		}
	}
}
