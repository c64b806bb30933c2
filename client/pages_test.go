package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
)

// listNode pages through the names a to e.
func listNode(t *testing.T, asked *[]string) *Client {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		q, lines := r.URL.Query(), json.NewEncoder(w)
		*asked = append(*asked, q.Get("after")+q.Get("cursor"))

		offset, _ := strconv.Atoi(q.Get("cursor"))
		names := slices.DeleteFunc(strings.Split("abcde", ""), func(name string) bool { return name <= q.Get("after") })[offset:]
		var page v1.FindResponse
		if len(names) > 2 && q.Has("limit") {
			names, page.NextCursor = names[:2], strconv.Itoa(offset+2)
		}
		if page.NextCursor != "" && !q.Has("sort") {
			page.NextAfter = names[1]
		}

		for _, name := range names {
			page.Matches = append(page.Matches, v1.FindMatch{Subject: name})
		}
		if r.URL.Path == "/v1/find" {
			_ = lines.Encode(page)
			return
		}
		for _, name := range names {
			_ = lines.Encode(v1.TableLine{Row: &v1.TableRow{Subject: name}})
		}
		_ = lines.Encode(v1.TableLine{End: &v1.TableEnd{NextCursor: page.NextCursor, NextAfter: page.NextAfter, Expired: q.Has("as_of")}})
	}))
	t.Cleanup(node.Close)

	c, err := New([]string{node.URL})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestPagesContinueBehindANameOrElseReadTheListAgain(t *testing.T) {
	for name, tc := range map[string]struct {
		query                     FindQuery
		names, asked, askedOfFind string // an error is a !
	}{
		"in the order of names": {FindQuery{}, "abcde", ",b,d", ",b,d"},
		"sorted":                {FindQuery{Sort: "size"}, "abcde", ",", ",,2,4"},
		"from a cursor":         {FindQuery{Query: Query{Cursor: "1"}}, "bcde", "1,c", "1,c"},
		"from a name":           {FindQuery{After: "a"}, "bcde", "a,c", "a,c"},
	} {
		var rowsAsked, matchesAsked []string
		rows, matches := "", ""
		for row, err := range listNode(t, &rowsAsked).Rows(t.Context(), TableQuery{FindQuery: tc.query}) {
			if err != nil {
				row = &v1.TableRow{Subject: "!"}
			}
			rows += row.Subject
		}
		for page, err := range listNode(t, &matchesAsked).FindPages(t.Context(), tc.query) {
			if err != nil {
				page = &v1.FindResponse{Matches: []v1.FindMatch{{Subject: "!"}}}
			}
			for _, match := range page.Matches {
				matches += match.Subject
			}
		}

		if rows != tc.names || matches != tc.names || strings.Join(rowsAsked, ",") != tc.asked || strings.Join(matchesAsked, ",") != tc.askedOfFind {
			t.Errorf("%s: the rows %s by %q, and the matches %s by %q", name, rows, rowsAsked, matches, matchesAsked)
		}
	}
}

func TestTheFirstRowsOfASortedTableTakeOnePage(t *testing.T) {
	var asked []string
	for row, err := range listNode(t, &asked).Rows(t.Context(), TableQuery{FindQuery: FindQuery{Sort: "size"}}) {
		if err != nil || row.Subject == "b" {
			break
		}
	}

	if len(asked) != 1 {
		t.Errorf("they took the requests %q", asked)
	}
}

func TestRowsFailAtAnExpiredPastUnlessTheLossIsAccepted(t *testing.T) {
	for accepts, want := range map[bool]error{false: ErrIncompleteTable, true: nil} {
		q := TableQuery{FindQuery: FindQuery{Query: Query{AsOf: new(uint64(5))}}, AcceptLoss: accepts}
		for _, err := range listNode(t, new([]string)).Rows(t.Context(), q) {
			if !errors.Is(err, want) {
				t.Errorf("with AcceptLoss %t the error is %v", accepts, err)
			}
		}
	}
}
