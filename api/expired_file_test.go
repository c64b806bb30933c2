package api_test

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/gaps"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

func TestTheHeadersOfAFileOfAnyLengthSayThatAPastHasExpired(t *testing.T) {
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
		query         string
		headers       []string
		long, expired bool
	}{
		{"subject=a/" + past, nil, true, true},
		{"entity=c/*&entity=b/thin" + past, nil, true, true},
		{"subject=a/&show=essay&sort=level" + past, nil, true, true},
		{"subject=a/&show=essay" + past, nil, true, false},
		{"subject=a/", nil, true, false},
		{"subject=c/" + past, []string{team}, true, false},
		{"subject=b/" + past, nil, false, true},
		{"subject=a/&limit=1" + past, nil, false, false},
	} {
		header := w.do(http.MethodGet, "/v1/table?format=csv&"+c.query, "", c.headers...).Result().Header
		var end v1.TableEnd
		for _, quoted := range header.Values(v1.HeaderNote) {
			note, _ := strconv.Unquote(quoted)
			end.Notes = append(end.Notes, note)
		}

		long := header.Get(v1.HeaderTotal) == ""
		if long != c.long || slices.Contains(gaps.Own(end), gaps.Expired) != c.expired {
			t.Errorf("%s has the headers %v", c.query, header)
		}
	}
}
