package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestACorrectionReadsItsClaimsAsAWriteDoes(t *testing.T) {
	f := newFixture(t)
	const start = `{"subject":"a","predicate":"p","object":{"type":"Text","value":"x"},"source":"s","timestamp":1700000000`
	for given, want := range map[string]string{
		start + `,"confidence":1}`: `"source_class":"Anecdotal"`,
		start + `}`:                `"code":"missing_field"`,
		start + `,"confidence":1,"derived_from":[null]}`: `"status":400`,
		`null`: `"status":400`,
	} {
		body := `{"agent_id":"` + assertion.AgentID{1}.String() + `","claims":[` + given + `]}`
		if answer := f.do(http.MethodPost, "/v1/correct/prepare", body, jsonType).Body.String(); !strings.Contains(answer, want) {
			t.Errorf("%s: %.300s", given, answer)
		}
	}
}
