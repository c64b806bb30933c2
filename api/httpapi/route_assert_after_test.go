package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestABatchNamesTheClaimThatItFollows(t *testing.T) {
	f := newFixture(t)
	earlier := signed(claim(), "ann")
	f.record(earlier)
	after := fmt.Sprint("after=", earlier.ContentHash())
	body := "[" + text(t, signed(claim(func(a *assertion.Assertion) { a.Subject = "Kiln" }), "ann")) + "]"
	for query, want := range map[string]string{
		after:                     v1.CodeMissingParameter,
		"after_index=0":           v1.CodeMissingParameter,
		after + "&after_index=-1": v1.CodeInvalidParameter,
		fmt.Sprint(after, "&after_index=", f.store.Entries): v1.CodeTargetNotFound,
	} {
		w := f.do(http.MethodPost, "/v1/assert/batch?"+query, body, jsonType)
		if got := read[v1.Problem](t, w, w.Code); got.Code != want {
			t.Errorf("%s: %s, want %s", query, w.Body, want)
		}
	}
	got := read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch?after_index=0&"+after, body, jsonType), http.StatusOK)
	if got.Results[0].Status != v1.StatusCreated {
		t.Errorf("after a claim that is new: %+v", got)
	}
}
