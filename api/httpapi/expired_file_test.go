package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

func TestAFileOfAnyLengthIsRefusedIfItsPastHasExpired(t *testing.T) {
	w := withThinnedQuestions(t, newFixture(t))
	for i := range 50 { // more than a small read may collect, before the first thinned row
		for _, team := range []string{"a/", "c/"} {
			w.record(expirytest.Update(fmt.Sprint(team, i), 0, w.first, func(a *assertion.Assertion) {
				a.Predicate, a.Object = "essay", assertion.Text(strings.Repeat("x", 30_000))
			}))
		}
	}
	team := "X-API-Key: " + w.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "c/"}).Secret

	past := fmt.Sprint("&as_of=", w.first+55)
	for _, c := range []struct {
		query   string
		headers []string
		expired bool
	}{
		{"subject=a/" + past, nil, true},
		{"subject=a/&strict=true" + past, nil, true},
		{"entity=c/*&entity=b/thin" + past, nil, true},
		{"subject=a/&show=essay&sort=level" + past, nil, true},
		{"subject=b/" + past, nil, true},
		{"subject=a/&strict=false" + past, nil, false},
		{"subject=a/&show=essay" + past, nil, false},
		{"subject=a/", nil, false},
		{"subject=c/" + past, []string{team}, false},
		{"subject=a/&limit=1" + past, nil, false},
	} {
		for _, format := range []string{"csv", "parquet"} {
			got := w.do(http.MethodGet, "/v1/table?format="+format+"&"+c.query, "", c.headers...)
			if c.expired {
				refused(t, got, http.StatusGone, v1.CodeHistoryExpired)
			} else if got.Code != http.StatusOK {
				t.Errorf("%s as %s gets %d: %s", c.query, format, got.Code, got.Body)
			}
		}
	}
}

func TestADiffIsIncompleteOnlyIfItsLaterTimeHasExpired(t *testing.T) {
	w := withThinnedQuestions(t, newFixture(t))
	for to, want := range map[string]bool{"": false, fmt.Sprint("&to=", w.first+55): true} {
		for _, subject := range []string{"a/*", "a/thin"} {
			got := read[v1.DiffResponse](t, w.get(fmt.Sprint("/v1/diff?axis=as_of&subject=", subject, "&from=", w.first+25, to)), http.StatusOK)
			if !got.Expired || got.Incomplete != want {
				t.Errorf("the diff of %s%s is expired: %t, and incomplete: %t", subject, to, got.Expired, got.Incomplete)
			}
		}
	}
}
