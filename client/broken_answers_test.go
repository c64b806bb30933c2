package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// breaks are the ways in which an answer that has begun can fail.
var breaks = map[string]http.HandlerFunc{
	"the node is killed":       func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
	"the node stops":           func(http.ResponseWriter, *http.Request) {},
	"the node stops in a line": func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, `{"row":{"sub`) },
	"the node hangs":           func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
}

// breakingNodes returns a client of three nodes in memory. They give the answers in order, and then repeat the last.
// One that ends in "…" goes on with fail.
func breakingNodes(t *testing.T, fail http.HandlerFunc, answers ...string) (*Client, *atomic.Int32) {
	var requests atomic.Int32
	nodes := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, fails := strings.CutSuffix(answers[min(int(requests.Add(1)), len(answers))-1], "…")
		_, _ = io.WriteString(w, answer)
		_ = http.NewResponseController(w).Flush()

		if fails {
			fail(w, r)
		}
	}))

	c, err := New([]string{"http://a.example.com", "http://b.example.com", "http://c.example.com"}, WithHTTPClient(nodes.Client()), WithAttempts(4))
	if err != nil {
		t.Fatal(err)
	}
	return c, &requests
}

// rowLines has a row for each letter.
func rowLines(names string) string {
	var lines strings.Builder
	for _, name := range names {
		lines.WriteString(`{"row":{"subject":"` + string(name) + `"}}` + "\n")
	}
	return lines.String()
}

// namesOfRows joins the subjects that Rows yields.
func namesOfRows(ctx context.Context, c *Client) (string, error) {
	var names strings.Builder
	for row, err := range c.Rows(ctx, TableQuery{}) {
		if err != nil {
			return names.String(), err
		}
		names.WriteString(row.Subject)
	}
	return names.String(), nil
}

func TestEachRowComesOnceAlthoughPagesBreakOff(t *testing.T) {
	for order, answers := range map[string][]string{
		"by name": {rowLines("a") + "…", rowLines("ab") + `{"end":{"next_cursor":"2","next_after":"b"}}`, rowLines("cd") + "…", rowLines("cd") + `{"end":{}}`},
		"sorted":  {rowLines("ab") + `{"end":{"next_cursor":"2"}}`, rowLines("abc") + "…", rowLines("abcd") + `{"end":{}}`},
	} {
		for how, fail := range breaks {
			synctest.Test(t, func(t *testing.T) {
				c, _ := breakingNodes(t, fail, answers...)

				if names, err := namesOfRows(t.Context(), c); names != "abcd" || err != nil {
					t.Errorf("%s, %s: got %q, %v", order, how, names, err)
				}
			})
		}
	}
}

func TestAPageThatNeverEndsYieldsNoRow(t *testing.T) {
	for answer, wantRequests := range map[string]int32{"…": 4, `{"error":"a cell does not fit"}`: 1, "<html>": 1} {
		synctest.Test(t, func(t *testing.T) {
			c, requests := breakingNodes(t, breaks["the node is killed"], rowLines("a")+answer)

			names, err := namesOfRows(t.Context(), c)
			if names != "" || !errors.Is(err, ErrIncompleteTable) || requests.Load() != wantRequests {
				t.Errorf("ending in %s: got %q, %v after %d requests", answer, names, err, requests.Load())
			}
		})
	}
}

func TestASourceReportThatBreaksOffIsReadAgain(t *testing.T) {
	for how, fail := range breaks {
		synctest.Test(t, func(t *testing.T) {
			c, _ := breakingNodes(t, fail, "{}\n…", `{"report":{}}`)

			if report, err := c.SourceReport(t.Context(), Query{}); report == nil || err != nil {
				t.Errorf("%s: got %v, %v", how, report, err)
			}
		})
	}
}
