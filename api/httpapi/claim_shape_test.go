package httpapi_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnErrorOfShapeShowsAClaimOnce(t *testing.T) {
	f := newFixture(t)
	for _, body := range []string{
		``, `1`, `{`, `{}`, `{"value":1}`, `{"object":1}`, `{"object":{"type":"int","value":1}}`, `{"source_class":"shop"}`, `[{},{}]`,
	} {
		for _, path := range []string{"/v1/assert", "/v1/assert/batch", "/v1/assert/prepare"} {
			for _, media := range []string{jsonType, "Content-Type: application/x-www-form-urlencoded"} {
				got := f.do(http.MethodPost, path, body, media).Body.String()
				if strings.Count(got, "A valid claim") != 1 || !strings.Contains(got, "POST /v1/assert/prepare") {
					t.Errorf("%s with %s and %s: %s", path, body, media, got)
				}
			}
		}
	}

	overlong := signed(claim(func(a *assertion.Assertion) { a.Subject = strings.Repeat("x", 600) }), "alice")
	if got := f.assertWith("", overlong).Body.String(); strings.Contains(got, "A valid claim") {
		t.Errorf("a claim of the right shape: %s", got)
	}
}

func TestTheClaimThatAnErrorShowsCanBeStored(t *testing.T) {
	f := newFixture(t)
	problem := refused(t, f.assertWith("", numbered(0)), http.StatusBadRequest, assertion.CodeUnsigned)
	shown := regexp.MustCompile(`\{.*\}`).FindString(problem.Fix)

	prepared := read[v1.PrepareResponse](t, f.do(http.MethodPost, "/v1/assert/prepare", shown, jsonType), http.StatusOK)
	read[v1.AssertResponse](t, f.assertWith("", signed(&prepared.Assertion, "alice")), http.StatusCreated)
}
