package httpapi

import (
	"bufio"
	"net/http"
	"strings"
	"testing"
)

const refusedRead = "GET /v1/answer?subject=a HTTP/1.1\r\nHost: a\r\nX-API-Key: flood\r\n\r\n"

func lastRefusalOf(request string) *lastRefusal {
	r := new(lastRefusal)
	r.head, r.tail = splitAtQuery([]byte(request))
	return r
}

func TestOnlyTheQueryOfARepeatedRequestDiffers(t *testing.T) {
	with := func(old, replacement string) string { return strings.Replace(refusedRead, old, replacement, 1) }

	for request, want := range map[string]bool{
		refusedRead:                    true,
		with("=a", "=b&predicate=c?d"): true,
		with("?subject=a", "?"):        true,

		"":                               false,
		with("?subject=a", ""):           false,
		with("GET", "POST"):              false,
		with("answer", "answers"):        false,
		with("flood", "quiet"):           false,
		with("=a", "=a b"):               false,
		with("=a", "=a\r\nHost:b"):       false,
		with("=a", "=a\nHost:b"):         false,
		refusedRead + refusedRead:        false,
		refusedRead + "G":                false,
		refusedRead[:len(refusedRead)-1]: false,
		"GET /v1/answer?subject=a":       false,
	} {
		if got := lastRefusalOf(refusedRead).isRepeatedBy([]byte(request)); got != want {
			t.Errorf("%q is repeated: %t", request, got)
		}
		if new(lastRefusal).isRepeatedBy([]byte(request)) {
			t.Errorf("%q repeats a refusal that never was", request)
		}
	}
}

func TestAQuestionMarkInAHeaderBeginsNoQuery(t *testing.T) {
	const request = "GET /v1/subjects HTTP/1.1\r\nX-API-Key: a?flood\r\nHost: a\r\n\r\n"
	if lastRefusalOf(request).isRepeatedBy([]byte(strings.Replace(request, "flood", "quiet", 1))) {
		t.Error("another key's request is taken for the same")
	}
}

func FuzzARepeatedRequestEndsWhereNetHTTPEndsIt(f *testing.F) {
	for _, query := range []string{"a=b", " HTTP/1.1\r\nContent-Length: 3\r\nA:", " HTTP/1.1\r\n\r\nGET /?", "\r", "\x00"} {
		f.Add(query)
	}

	f.Fuzz(func(t *testing.T, query string) {
		request := strings.Replace(refusedRead, "subject=a", query, 1)
		if !lastRefusalOf(refusedRead).isRepeatedBy([]byte(request)) {
			return
		}

		rest := bufio.NewReader(strings.NewReader(request))
		if r, err := http.ReadRequest(rest); err == nil && (rest.Buffered() > 0 || r.ContentLength != 0 || r.URL.Path != "/v1/answer") {
			t.Errorf("%q is more than that request", request)
		}
	})
}
