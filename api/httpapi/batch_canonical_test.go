package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
)

const canonicalType = "Content-Type: " + v1.MediaClaims

func canonical(source string, claims ...*assertion.Assertion) string {
	var body []byte
	for _, a := range claims {
		body = a.AppendLine(body, source)
	}
	return string(body)
}

func TestCanonicalBytesGetTheResultsOfJSON(t *testing.T) {
	forged := numbered(2, "x")
	forged.Signatures[0].Signature[0] ^= 1
	claims := []*assertion.Assertion{
		numbered(1, "x"), forged, numbered(1, "x"), numbered(1, "y"), numbered(3), numbered(0, "x"),
		signed(claim(func(a *assertion.Assertion) { a.Timestamp = now + 2*assertion.MaxFutureSeconds }), "x"),
		signed(claim(func(a *assertion.Assertion) { a.Confidence = 2 }), "x"),
		signed(claim(func(a *assertion.Assertion) { a.Subject = "semaglutide" }), "x"),
		signed(claim(func(a *assertion.Assertion) { a.Subject = "Metformin" }), "x"),
	}
	want := read[v1.BatchResponse](t, newFixture(t).do(http.MethodPost, "/v1/assert/batch", lines(t, claims...), ndjsonType), http.StatusOK)
	f := newFixture(t)
	w := f.do(http.MethodPost, "/v1/assert/batch", canonical("label", claims...), canonicalType)
	got := read[v1.BatchResponse](t, w, http.StatusOK)
	if want.Created != "" || !strings.HasSuffix(got.Created, claims[9].ContentHash().String()) {
		t.Errorf("created is %q for JSON and %q for canonical bytes", want.Created, got.Created)
	}
	if err := got.Expand(); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got, cmp.Comparer(func(a, b assertion.ObjectValue) bool { return a == b })); diff != "" {
		t.Error(diff)
	}
	if offer := f.do(http.MethodPost, "/v1/assert/batch", "{}", ndjsonType).Header().Get(v1.HeaderAcceptPost); !strings.Contains(offer, v1.MediaClaims) {
		t.Errorf("the node offers %q", offer)
	}
	if source := f.do(http.MethodGet, "/v1/sources/"+assertion.Hash(blake3.Sum256([]byte("label"))).String(), "").Body.String(); !strings.Contains(source, `"title":"label"`) {
		t.Errorf("the source is described as %s", source)
	}
}

func TestBytesThatAreNotCanonicalAreRefused(t *testing.T) {
	f, good := newFixture(t), canonical("", numbered(1, "x"))
	decomposed := signed(claim(func(a *assertion.Assertion) { a.Subject = "e\u0301" }), "x")
	got := read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch",
		"\x82\x41\x01\x60"+canonical("", decomposed)+canonical("another", numbered(1, "x")), canonicalType), http.StatusOK)
	var codes []string
	for _, r := range got.Results {
		codes = append(codes, r.Code)
	}
	if diff := cmp.Diff([]string{assertion.CodeRecordInvalid, assertion.CodeSubjectInvalid, assertion.CodeSourceInvalid}, codes); diff != "" {
		t.Error(diff)
	}
	for name, c := range map[string]struct {
		path, body, code string
		status           int
	}{
		"cut off":         {"assert", good + good[:len(good)-1], assertion.CodeRecordInvalid, 400},
		"a long head":     {"assert", "\x98\x02" + good[1:], assertion.CodeRecordInvalid, 400},
		"a huge length":   {"assert", good[:len(good)-1] + "\x7b\xff\xff\xff\xff\xff\xff\xff\xff", assertion.CodeRecordInvalid, 400},
		"nothing":         {"assert", "", v1.CodeBatchEmpty, 400},
		"over 1000 lines": {"assert", strings.Repeat(good, v1.MaxBatchClaims+1), v1.CodeBatchTooLong, 413},
		"aliases":         {"concepts/aliases", good, v1.CodeUnsupportedMediaType, 415},
	} {
		t.Run(name, func(t *testing.T) {
			refused(t, f.do(http.MethodPost, "/v1/"+c.path+"/batch", c.body, canonicalType), c.status, c.code)
		})
	}
	if w := f.do(http.MethodPost, "/v1/assert/batch", strings.Repeat("\x82\x40\x60", v1.MaxBatchClaims), canonicalType); w.Code != http.StatusOK {
		t.Errorf("exactly the limit of claims: status %d", w.Code)
	}
	unchanged(t, f, 0)
}

func TestCanonicalBytesCostWhatJSONCosts(t *testing.T) {
	for _, length := range []int{10, 700} { // below and above the first unit of the body
		long := signed(claim(func(a *assertion.Assertion) { a.Object = assertion.Text(strings.Repeat("word ", length/5)) }), "alice")
		var left []string
		for media, body := range map[string]string{ndjsonType: lines(t, long), canonicalType: canonical("", long)} {
			f := limited(t, limits.Config{Meter: limits.NewMeter()})
			w := f.do(http.MethodPost, "/v1/assert/batch", body, media, "X-API-Key: "+f.newKey(v1.KeyRequest{Role: assertion.RoleWrite}).Secret)
			left = append(left, w.Header().Get(v1.HeaderQuotaRemaining))
		}
		if left[0] == "" || left[0] != left[1] {
			t.Errorf("a text of %d bytes leaves %q units", length, left)
		}
	}
}
