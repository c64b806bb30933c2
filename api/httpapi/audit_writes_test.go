package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTheAuditSearchFindsEveryWriteThatShowsAMarker(t *testing.T) {
	const marker = "73519"

	// says returns a claim on the marked question, and sets one that replaces the earlier ones.
	says := func(signer string, value float64, at uint64, change ...func(*assertion.Assertion)) *assertion.Assertion {
		return signed(claim(append(change, func(a *assertion.Assertion) { a.Object, a.Timestamp = assertion.Number(value), at })...), signer)
	}
	sets := func(signer string, value float64, at uint64) *assertion.Assertion {
		a := says(signer, value, at)
		a.Signatures = nil
		if err := assertion.MarkComplete(signer, a); err != nil {
			t.Fatal(err)
		}
		return signed(a, signer)
	}
	elsewhere := says("ann", 1, now-30, func(a *assertion.Assertion) { a.SourceHash = assertion.Hash{7} })

	stock := func(t *testing.T) *fixture {
		f := guarded(t)
		decision := settlingOn("Semaglutide", 73519, "checked")
		f.record(&assertion.Schema{Name: "nausea_rate", Type: assertion.TypeNumber, Unit: "mg"}, elsewhere, sets("ann", 73519, now-20), &decision)
		read[v1.QueryResponse](t, f.do(http.MethodGet, "/v1/query?subject=other", "", asRoot), http.StatusOK) // so that the log has a read
		return f
	}

	older, rival := text(t, sets("ann", 2, now-50)), text(t, sets("bob", 3, now-10))
	const (
		decision = `"subject":"Semaglutide","predicate":"nausea_rate","value":{"type":"Number","value":4},"last_decision":0`
		schema   = `{"name":"nausea_rate","type":"number","unit":"kg"}`
	)

	for name, tc := range map[string]struct{ method, path, body, want string }{
		"an older value":           {http.MethodPost, "/v1/assert", older, foundRead},
		"an older one in a batch":  {http.MethodPost, "/v1/assert/batch", "[" + older + "]", foundRead},
		"a claim that is replayed": {http.MethodPost, "/v1/assert", text(t, elsewhere), foundRead},
		"another signer":           {http.MethodPost, "/v1/assert", rival, mayCover},
		"another one in a batch":   {http.MethodPost, "/v1/assert/batch", "[" + rival + "]", mayCover},
		"a late decision":          {http.MethodPost, "/v1/decisions", `{"reason":"r",` + decision + `}`, mayCover},
		"a late one in a batch":    {http.MethodPost, "/v1/decisions/batch", `{"reason":"r","decisions":[{` + decision + `}]}`, mayCover},
		"a schema":                 {http.MethodPost, "/v1/predicates", schema, mayCover},
		"a change of a schema":     {http.MethodPatch, "/v1/predicates", schema, mayCover},
		"a check of a schema":      {http.MethodPost, "/v1/predicates/check", `{"schemas":[` + schema + `]}`, mayCover},
	} {
		t.Run(name, func(t *testing.T) {
			f := stock(t)
			if response := f.do(tc.method, tc.path, tc.body, jsonType, asRoot).Body.String(); !strings.Contains(response, marker) {
				t.Fatalf("the response does not show the marker: %s", response)
			}

			prints(t, "the newest read", f.audited(1, asRoot)[0].Path, tc.path)
			prints(t, "searched for its subject", f.readersOf("Semaglutide", asRoot), tc.want)
			if tc.want == foundRead {
				prints(t, "searched for another subject", f.readersOf("Kiln", asRoot), notFound)
			}
		})
	}

	t.Run("a signer's own update is no read", func(t *testing.T) {
		f := stock(t)
		updated := read[v1.AssertResponse](t, f.assertWith(rootSecret, sets("ann", 5, now-10)), http.StatusCreated)
		prints(t, "the replaced values", len(updated.Replaced), "1")
		prints(t, "the newest read", f.audited(1, asRoot)[0].Path, "/v1/query")
	})
}
