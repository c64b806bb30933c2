package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnswersSaySinceWhenTheyHold(t *testing.T) {
	f := newFixture(t)
	f.put(signed(claim(func(a *assertion.Assertion) {
		a.Subject, a.Predicate, a.SourceMetadata, a.Timestamp = "ferry", "fare", []byte(`{"valid_until":"2030-01-01"}`), now-86400
	}), "x"))

	want := v1.Held{Since: now, ValidUntil: 1893456000}
	answer := read[v1.AnswerResponse](t, f.get("/v1/answer?subject=ferry&predicate=fare&since=true"), http.StatusOK)
	found := read[v1.FindResponse](t, f.get("/v1/find?where=fare&since=true"), http.StatusOK)
	if answer.Held != want || found.Matches[0].Answers[0].Held != want {
		t.Errorf("the answer has %+v, and the match %+v, want %+v", answer.Held, found.Matches[0].Answers[0].Held, want)
	}

	file := f.get("/v1/table?since=true&format=csv").Body.String()
	if !strings.HasPrefix(file, "subject,fare,fare.since,fare.since_unknown,fare.valid_until\n") || !strings.HasSuffix(file, ",2027-01-15T08:00:00Z,,2030-01-01T00:00:00Z\n") {
		t.Errorf("the file is\n%s", file)
	}

	for _, target := range []string{"/v1/answer?subject=ferry&predicate=fare", "/v1/find?where=fare", "/v1/table?show=fare"} {
		if refusal := read[v1.Problem](t, f.get(target+"&since=true&as_of=2027"), http.StatusBadRequest); refusal.Field != "since" {
			t.Errorf("%s with as_of: %+v", target, refusal)
		}
	}
}
