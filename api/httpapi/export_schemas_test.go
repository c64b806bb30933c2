package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
)

// Before version 0.9, a predicate that took over a name did not get its rules. An import must not change that.
func TestAnImportedSchemaCopiesNoRules(t *testing.T) {
	origin := waryNode(t, true)
	for _, schema := range []string{`{"name":"origin","prefer":["staff"]}`, `{"name":"country","aliases":["origin"]}`} {
		if w := origin.do(http.MethodPost, "/v1/predicates", schema, asRoot, "Content-Type: application/json", "X-Verbatim: true"); w.Code != http.StatusCreated {
			t.Fatalf("%s: %d %s", schema, w.Code, w.Body)
		}
	}

	fresh := imported(t, t, origin, "", true, 500)
	got := fresh.do(http.MethodGet, "/v1/predicates?name=country", "", asRoot).Body.String()
	if !strings.Contains(got, `"origin"`) || strings.Contains(got, "staff") {
		t.Errorf("the imported schema is %s", got)
	}
}
