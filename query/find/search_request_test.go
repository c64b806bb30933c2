package find_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestASearchContinuesOnlyItsOwnCursors(t *testing.T) {
	for text, valid := range map[string]bool{
		"2a-5-3": true, "2a-0-0": true, "2a-10000-10000": true,
		"2b-5-3": false, "2a-3-4": false, "2a-5--1": false, "2a-10001-1": false, "2a-05-3": false, "2a-5": false, "": false,
	} {
		cursor := find.SearchCursor{Search: 0x2a}
		if err := cursor.Continue(text); valid && (err != nil || cursor.String() != text) || !valid && !errors.Is(err, cluster.ErrBadCursor) {
			t.Errorf("%q continues at %v: %v", text, cursor, err)
		}
	}
}

func TestATextIsEmbeddedIfTheServiceAnswers(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"data":[{"embedding":[1,2]}]}`)
	}))
	defer service.Close()
	w := scenario.New(t)
	w.Write("dealer: car colour red")
	w.StartSearch(service.URL)
	engine := w.NewEngine(nil)
	search := func(req find.SearchRequest) *v1.SearchResponse {
		req.Limit = 1
		find.Embed(t.Context(), engine, &req)
		result, err := query.Run(t.Context(), engine, query.Options{At: w.Log.Clock}, find.Search, req)
		if err != nil {
			t.Fatal(err)
		}
		return result.Response
	}
	wait.For(t, "a hit by meaning, without a warning", func() bool {
		got := search(find.SearchRequest{Text: "automobile"})
		return got.Total == 1 && got.Hits[0].Matched[0].Field == "meaning" && got.Warnings == nil
	})
	service.Close()
	for want, req := range map[string]find.SearchRequest{
		"1 []": {},
		"1 [no stored vector within the filters has 3 components]":                               {Text: "car", Vector: []float32{1, 2, 3}},
		"1 [the embedding service failed, so only words were searched; the node's log says why]": {Text: "car"},
	} {
		if got := search(req); fmt.Sprint(got.Total, got.Warnings) != want {
			t.Errorf("got %d hits and %q, want %s", got.Total, got.Warnings, want)
		}
	}
}
