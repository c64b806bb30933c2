package httpapi_test

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// followed lets a search index follow the store of a fixture.
type followed struct {
	*store
	paused atomic.Bool
}

func (s *followed) Read(context.Context, cluster.Consistency) (*index.View, error) {
	return s.DB.View()
}

func (s *followed) DiskTrouble() error {
	if s.paused.Load() {
		return cluster.ErrDiskSpace
	}
	return nil
}

// searchable switches search on, and waits until what is stored is indexed.
func searchable(f *fixture) { f.startSearch(embedding.Service{}) }

func (f *fixture) startSearch(embedder embedding.Service) *followed {
	s := &followed{store: f.store}
	x := search.Start(s, search.Config{Dir: f.t.TempDir(), Embedder: embedder, Logger: slog.New(slog.DiscardHandler)})
	f.t.Cleanup(func() { x.Stop(context.Background()) })
	f.server.UseSearch(x)
	snapshot, err := x.Await(f.t.Context(), 0)
	if err != nil {
		f.t.Fatal(err)
	}
	snapshot.Close()
	return s
}

func (f *fixture) search(query string, headers ...string) v1.SearchResponse {
	f.t.Helper()
	return read[v1.SearchResponse](f.t, f.do(http.MethodGet, "/v1/search?"+query, "", headers...), http.StatusOK)
}

func coloured(subject, colour string, vector ...float32) *assertion.Assertion {
	return signed(claim(func(a *assertion.Assertion) {
		a.Subject, a.Predicate, a.Object, a.Vector = subject, "colour", assertion.Text(colour), vector
		a.SourceHash = a.Object.Key()
	}), colour)
}

func TestSearchAnswersAsTheSkepticDoes(t *testing.T) {
	f := newFixture(t)
	searchable(f)
	nausea(f)
	f.record(&assertion.Settlement{Subject: "Semaglutide", Predicate: "nausea_rate", Value: new(assertion.Number(1)), Reason: "so"})
	want := f.skeptic("")
	got := f.search(fmt.Sprint("q=semaglutid+nausea&status=settled&min_index=", want.Index))
	if got.Total != 1 || got.SearchIndex != want.Index {
		t.Fatalf("%+v", got)
	}
	hit := got.Hits[0]
	if *hit.Leading != want.Claims[0].Object || math.Abs(hit.Share-want.Claims[0].Share) > 1e-9 || hit.Status != want.Status ||
		math.Abs(hit.ConflictScore-want.ConflictScore) > 1e-9 || len(hit.Top) != want.Values || hit.Settled == nil || len(hit.Matched) != 2 {
		t.Errorf("%+v, the skeptic says %+v", hit, want)
	}
}

func TestSearchPagesAndCounts(t *testing.T) {
	f := newFixture(t)
	var entries []assertion.Entry
	for i := range 1200 {
		entries = append(entries, coloured(fmt.Sprint("car", i), "red"))
		if i%100 == 0 {
			entries = append(entries, coloured(fmt.Sprint("car", i), "blue"))
		}
	}
	f.record(entries...)
	searchable(f)
	for query, want := range map[string]int{
		"q=red&limit=500": 1200, "status=Contested&limit=4": 12, "status=Unanimous&limit=1000": 1188, "q=blue&subject=car1*&limit=1": 3,
	} {
		seen := map[string]bool{}
		for page := f.search(query); ; page = f.search(query + "&cursor=" + page.NextCursor) {
			if page.Total < want || page.Total > want && !page.Truncated || len(page.Hits) == 0 {
				t.Fatalf("%s: %d hits of %d, want %d", query, len(page.Hits), page.Total, want)
			}
			for _, hit := range page.Hits {
				if seen[hit.Subject] {
					t.Fatalf("%s: %s comes twice", query, hit.Subject)
				}
				seen[hit.Subject] = true
			}
			if page.NextCursor == "" {
				break
			}
		}
		if len(seen) != want {
			t.Errorf("%s: %d hits on all pages, want %d", query, len(seen), want)
		}
	}
	refused(t, f.get("/v1/search?q=blue&cursor="+f.search("q=red").NextCursor), http.StatusBadRequest, v1.CodeBadCursor)
}

func TestSearchRefuses(t *testing.T) {
	f := newFixture(t)
	refused(t, f.get("/v1/search?q=x"), http.StatusConflict, v1.CodeSearchDisabled)
	for code, queries := range map[string][]string{
		v1.CodeUnknownParameter: {"as_of=1", "known_at=1", "include=quarantined"},
		v1.CodeInvalidParameter: {"q=%ff", "q=" + strings.Repeat("x", v1.MaxSearchText+1), "time=said", "agent_name=", "status=odd", "since=2&until=1", "min_similarity=NaN", "limit=0", "by=word",
			"by=context&predicate=colour", "by=context&status=Agreed"},
	} {
		for _, query := range queries {
			refused(t, f.get("/v1/search?"+query), http.StatusBadRequest, code)
		}
	}
	for _, body := range []string{`{"vector":[]}`, `{"vector":[0,0]}`, `{"vector":[` + strings.Repeat("1,", 4096) + `1]}`} {
		refused(t, f.do(http.MethodPost, "/v1/search", body, jsonType), http.StatusBadRequest, assertion.CodeVectorInvalid)
	}
}

func TestSearchSaysWhenItIsBehind(t *testing.T) {
	f := newFixture(t, func(c *httpapi.Config) { c.RequestTimeout = 2 * time.Second })
	f.startSearch(embedding.Service{}).paused.Store(true)
	f.record(coloured("car", "red"))
	if got := f.search("q=red"); got.Index != 1 || got.SearchIndex != 0 || len(got.Warnings) != 1 {
		t.Errorf("%+v", got)
	}
	refused(t, f.get("/v1/search?q=red&consistency=local&min_index=1"), http.StatusServiceUnavailable, v1.CodeMinIndexNotReached)
}

func TestSearchKeepsToTheScopeOfAKey(t *testing.T) {
	f := guarded(t)
	f.record(coloured("ann/car", "red", 1, 0), coloured("bob/car", "blue", 1, 0), &assertion.Alias{Name: "ann/car", Canonical: "bob/car"})
	key := v1.HeaderAPIKey + ": " + f.newKey(v1.KeyRequest{Name: "ann", Role: assertion.RoleReadOnly, SubjectPrefix: "ann/"}).Secret
	searchable(f)
	for _, body := range []string{`{}`, `{"q":"bob blue car"}`, `{"vector":[1,0]}`} {
		w := f.do(http.MethodPost, "/v1/search", body, jsonType, key)
		if text := strings.Replace(w.Body.String(), `"unmatched":["bob","blue"]`, "", 1); read[v1.SearchResponse](t, w, http.StatusOK).Total != 1 || strings.Contains(text, "bob") || strings.Contains(text, "blue") {
			t.Errorf("%s: %s", body, text)
		}
	}
	refused(t, f.do(http.MethodGet, "/v1/search?subject=bob/*", "", key), http.StatusForbidden, v1.CodeOutOfScope)
}

func TestSearchByMeaningFallsBackToWords(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"data":[{"embedding":[1,2]}]}`)
	}))
	defer service.Close()
	f := newFixture(t)
	f.record(coloured("car", "red"))
	f.startSearch(embedding.Service{URL: service.URL})
	wait.For(t, "a hit by meaning", func() bool {
		got := f.search("q=automobile")
		return got.Total == 1 && got.Hits[0].Matched[0].Field == "meaning"
	})
	service.Close()
	if got := f.search("q=car"); got.Total != 1 || len(got.Warnings) != 1 {
		t.Errorf("%+v", got)
	}
}
