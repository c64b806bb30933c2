package client

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAnOlderNodeIsAskedForTheSkepticInThePlaceOfTheDefaultLens(t *testing.T) {
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Get("lens") != "skeptic":
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"code":"unknown_lens","status":400}`)
		case r.URL.Path == "/v1/watch":
			w.Header().Set("Content-Type", "text/event-stream")
			fmt.Fprint(w, "event: resolution\nid: 2\ndata: {\"position\":\"2\",\"first\":true,\"lens\":\"skeptic\"}\n\n")
		default:
			fmt.Fprint(w, `{"resolution":{"lens":"skeptic"}}`)
		}
	}))
	defer old.Close()
	c, err := New([]string{old.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	q := Query{Subject: "HR", Predicate: "currency", Lens: assertion.DefaultLens}
	if _, err := c.Resolve(t.Context(), q.Lens, q); err != nil {
		t.Error(err)
	}
	if _, err := c.Resolve(t.Context(), "newest", q); err == nil {
		t.Error("an unknown lens was replaced")
	}
	for _, err := range c.Watch(t.Context(), "1", q) {
		if err != nil {
			t.Error(err)
		}
		break
	}
}
