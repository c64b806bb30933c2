package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
)

func TestPathsAreDecodedOnce(t *testing.T) {
	f := newFixture(t, func(c *httpapi.Config) { c.Limits.Breakers = limits.NewBreakers() })
	for _, name := range []string{"100%", "50%25", "50%", "wiki://a/Caf%C3%A9", "Café", "a+b:c/d?e"} {
		f.put(signed(claim(func(a *assertion.Assertion) { a.Subject = name }), "x"))
		for _, encoded := range []string{url.PathEscape(name), url.QueryEscape(name), (&url.URL{Path: name}).EscapedPath()} {
			if got := read[v1.ConceptResponse](t, f.get("/v1/concepts/"+encoded), http.StatusOK); got.Name != name {
				t.Errorf("%s is read as %s, not %s", encoded, got.Name, name)
			}
		}
	}
	w := f.do(http.MethodPost, "/v1/admin/circuit_breakers/key%3Aingest/reset", "")
	if got := read[v1.CircuitBreakerReset](t, w, http.StatusOK); got.Principal != "key:ingest" {
		t.Errorf("reset %+v", got)
	}
}

func TestHeadOfAStreamFreesTheConnection(t *testing.T) {
	f := newFixture(t)
	web := httptest.NewServer(f.server)
	defer web.Close()
	single := &http.Client{Transport: &http.Transport{MaxConnsPerHost: 1}, Timeout: time.Minute}
	defer single.CloseIdleConnections()
	for _, path := range []string{"/v1/watch", "/v1/export", "/v1/cluster/backup", "/v1/health"} {
		answer, err := single.Head(web.URL + path)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %v, %v", path, answer, err)
		}
		answer.Body.Close()
	}
	if allow := f.do(http.MethodPut, "/v1/watch", "").Header().Get("Allow"); !strings.Contains(allow, http.MethodHead) {
		t.Errorf("Allow: %s", allow)
	}
}

func TestPagesMayTraceTheirRequests(t *testing.T) {
	f := newFixture(t, func(c *httpapi.Config) { c.AllowedOrigins = []string{"*"} })
	w := f.do(http.MethodOptions, "/v1/query", "", "Origin: http://localhost", "Access-Control-Request-Method: GET")
	if allowed := w.Header().Get("Access-Control-Allow-Headers"); !strings.Contains(allowed, "traceparent, tracestate") {
		t.Errorf("Access-Control-Allow-Headers: %s", allowed)
	}
}

func TestCodesOfBodiesThatAreNoEntries(t *testing.T) {
	f := newFixture(t)
	for body, code := range map[string]string{
		`{"vector":[1e39]}`: assertion.CodeVectorInvalid,
		`{"vector":1}`:      assertion.CodeInvalidField,
		`{"q":"a","q":"b"}`: assertion.CodeDuplicateField,
		`{"q":`:             assertion.CodeInvalidJSON,
	} {
		refused(t, f.do(http.MethodPost, "/v1/search", body, jsonType), http.StatusBadRequest, code)
	}
}

func TestAFixedPathIsNoParameter(t *testing.T) {
	refused(t, newFixture(t).get("/v1/trust/seeds"), http.StatusMethodNotAllowed, v1.CodeMethodNotAllowed)
}
