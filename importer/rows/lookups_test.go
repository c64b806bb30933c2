package rows_test

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// listWatcher counts the requests for all aliases or all answers.
type listWatcher struct{ lists int }

func (w *listWatcher) RoundTrip(r *http.Request) (*http.Response, error) {
	asked := r.URL.Query()
	if r.Method == http.MethodGet && (r.URL.Path == "/v1/concepts/aliases" && !asked.Has("newest_row") || r.URL.Path == "/v1/decisions/history" && !asked.Has("subject")) {
		w.lists++
	}
	return http.DefaultTransport.RoundTrip(r)
}

func reviewReadsOnlyItsRows(s *site) {
	s.load()
	watcher := new(listWatcher)
	s.reviewer = must(client.New(s.urls, client.WithAPIKey(s.reviewerKey), client.WithHTTPClient(&http.Client{Transport: watcher})))(s)
	defer s.reviewer.Close()
	defer http.DefaultClient.CloseIdleConnections()
	roundOf := func(ids string) int {
		_, round, _ := assertion.ParseRowKey(s.keys()[ids])
		return round
	}

	waiting := len(s.waiting())
	s.answer("atlas:5", "survey:5", true)
	s.part("survey:4")
	s.part("survey:3")
	if waiting == 0 || len(s.waiting()) != 0 || watcher.lists != 0 {
		s.Errorf("%d pairs waited and %d are left, after %d requests for whole lists", waiting, len(s.waiting()), watcher.lists)
	}
	s.part("survey:2")
	if got := []int{roundOf("|4"), roundOf("|3"), roundOf("|2")}; !slices.Equal(got, []int{2, 3, 4}) || watcher.lists != 0 {
		s.Errorf("the new rows have the rounds %v, after %d requests for whole lists", got, watcher.lists)
	}
}
