package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestTheParametersThatAskAboutAnImport(t *testing.T) {
	f, hash := newFixture(t), strings.Repeat("ab", 32)
	for target, want := range map[string]int{
		"/v1/diff?import=" + hash:                           http.StatusNotFound,
		"/v1/diff?axis=known_at&import=" + hash:             http.StatusNotFound,
		"/v1/diff?axis=as_of&import=" + hash:                http.StatusBadRequest,
		"/v1/diff?from=1&import=" + hash:                    http.StatusBadRequest,
		"/v1/diff?import=nonsense":                          http.StatusBadRequest,
		"/v1/imports?unchanged_since=0&source_hash=" + hash: http.StatusOK,
		"/v1/imports?unchanged_since=x&source_hash=" + hash: http.StatusBadRequest,
		"/v1/imports?unchanged_since=0":                     http.StatusBadRequest,
	} {
		if w := f.do(http.MethodGet, target, ""); w.Code != want {
			t.Errorf("%s: got %d, want %d: %s", target, w.Code, want, w.Body)
		}
	}
}
