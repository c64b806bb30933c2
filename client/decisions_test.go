package client

import (
	"encoding/json"
	"net/http"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Short pages lead to every decision.
func TestDecisionsPageReachesTheEnd(t *testing.T) {
	subjects := []string{"a", "b", "c"}
	s, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query()
		if !q.Has("cursor") {
			t.Error("the request does not ask for a bounded page")
		}
		var page v1.DecisionsResponse
		if i := slices.Index(subjects, q.Get("after_subject")) + 1; i < len(subjects) {
			page.Decisions = []v1.SettledQuestion{{Subject: subjects[i], Predicate: "p", Settled: v1.Settled{Value: assertion.Number(1)}}}
			if i+1 < len(subjects) {
				page.NextCursor = "next"
			}
		}
		_ = json.NewEncoder(w).Encode(page)
	})
	c := newClient(t, []string{s.URL})
	var got []string
	for after := (assertion.Question{}); ; {
		page, more, err := c.DecisionsPage(t.Context(), after, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range page.Decisions {
			got, after = append(got, d.Subject), assertion.Question{Subject: d.Subject, Predicate: d.Predicate}
		}
		if !more {
			break
		}
	}
	if !slices.Equal(got, subjects) {
		t.Errorf("got %v", got)
	}
}
