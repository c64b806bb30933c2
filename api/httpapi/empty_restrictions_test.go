package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
)

func TestAnEmptyRestrictionIsAnError(t *testing.T) {
	f := guarded(t)
	for _, tc := range []struct{ method, target, body, field string }{
		{"POST", "/v1/keys", `{"role":"write","subject_prefix":""}`, "subject_prefix"},
		{"POST", "/v1/keys", `{"role":"write","subject_prefix": null }`, "subject_prefix"},
		{"POST", "/v1/keys", `{"role":"write","subject_prefix":"*"}`, "subject_prefix"},
		{"POST", "/v1/keys", `{"role":"write","agent_id":null}`, "agent_id"},
		{"POST", "/v1/keys", `{"role":"write","sources":null}`, "sources"},
		{"POST", "/v1/keys", `{"role":"write","sources":[]}`, "sources"},
		{"POST", "/v1/keys", `{"role":"write","max_class":null}`, "max_class"},
		{"POST", "/v1/erasures", `{"subjects":["Ada"],"prefix":"","reason":"ticket"}`, "prefix"},
		{"POST", "/v1/erasures", `{"texts":{"older_than_seconds":1,"prefix":""},"reason":"ticket"}`, "texts.prefix"},
		{"GET", "/v1/export?subject=", "", "subject"},
		{"GET", "/v1/table?subject=&format=csv", "", "subject"},
	} {
		w := f.do(tc.method, tc.target, tc.body, jsonType, "X-API-Key: "+rootSecret)
		if w.Code != http.StatusBadRequest {
			t.Errorf("%+v: %d %s", tc, w.Code, w.Body)
		} else if got := read[v1.Problem](t, w, w.Code).Field; got != tc.field {
			t.Errorf("%+v: the field %q is refused", tc, got)
		}
	}
}
