package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestNullIsNoItemOfAList(t *testing.T) {
	f := newFixture(t)
	for _, tc := range []struct{ path, body, field string }{
		{"/v1/correct/prepare", `{"corrects":[null]}`, "corrects"},
		{"/v1/blocks/check", `{"claims":[{"subject":"a"}, null ]}`, "claims"},
		{"/v1/erasures", `{"dry_run":true,"subjects":["a",null]}`, "subjects"},
		{"/v1/erasures", `{"dry_run":true,"sources":[null]}`, "sources"},
		{"/v1/search", `{"vector":[1,null]}`, "vector"},
		{"/v1/texts/extract", `{"passages":[null]}`, "passages"},
		{"/v1/texts/prepare", `{"messages":[null]}`, "messages"},
		// Null may stand for a field that is left out, and be anywhere in what is any JSON.
		{"/v1/correct/prepare", `{"corrects":null,"inherit":["null"]}`, ""},
		{"/v1/correct/prepare", `{"claims":[{"derived_from":null,"source_metadata":{"a":[null]}}]}`, ""},
		{"/v1/texts/prepare", `{"history":[null,{"content":[null]}]}`, ""},
	} {
		w := f.do(http.MethodPost, tc.path, tc.body, jsonType)
		answer := w.Body.String()
		refused := w.Code == http.StatusBadRequest && strings.Contains(answer, "contains null")
		if refused != (tc.field != "") || refused && !strings.Contains(answer, `"field":"`+tc.field+`"`) || w.Code >= 500 {
			t.Errorf("%s with %s: %d %.300s", tc.path, tc.body, w.Code, answer)
		}
	}
}

func TestAMistypedFieldIsNamedAsInTheBody(t *testing.T) {
	f := newFixture(t)
	for body, field := range map[string]string{`{"dated":1}`: "dated", `{"inherit":["denies",1]}`: "inherit"} {
		answer := f.do(http.MethodPost, "/v1/correct/prepare", body, jsonType).Body.String()
		if !strings.Contains(answer, `"field":"`+field+`"`) {
			t.Errorf("%s: %.300s", body, answer)
		}
	}
}
