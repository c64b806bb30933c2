package client

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/text/incomplete"
)

func TestWhatHandsOnLessThanAResponseWarnsOnceOfItsMarks(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next := "1"
		if r.URL.Query().Has("cursor") {
			next = ""
		}

		w.Header().Set(v1.HeaderCompleteFrom, "7.2")
		fmt.Fprintf(w, `{"thinned":[{}],"next_cursor":%q}`, next)
	}))
	defer node.Close()

	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	export := func(since uint64) func(*Client) {
		return func(c *Client) {
			body, err := c.Export(t.Context(), ExportQuery{Since: since})
			check(err)
			check(body.Close())
		}
	}

	for name, tc := range map[string]struct {
		read func(*Client)
		want incomplete.Reason
	}{
		"claims": {func(c *Client) {
			for _, err := range c.All(t.Context(), Query{}) {
				check(err)
			}
		}, incomplete.Thinned},
		"an export":      {export(6), incomplete.Thinned},
		"a later export": {export(7), ""},
		"the client's own reads": {func(c *Client) {
			_, err := c.NamedAgents(t.Context(), Consistency{})
			check(err)
		}, ""},
	} {
		var log strings.Builder
		c, err := New([]string{node.URL}, WithLogger(slog.New(slog.NewTextHandler(&log, nil))))
		check(err)

		tc.read(c)
		if strings.Count(log.String(), "\n") != min(len(tc.want), 1) || !strings.Contains(log.String(), string(tc.want)) {
			t.Errorf("%s: the log has %q, want %q", name, &log, tc.want)
		}
	}
}
