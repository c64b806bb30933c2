package client_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestAdoptSpellings(t *testing.T) {
	upper := func(w http.ResponseWriter, r *http.Request) {
		var req v1.SpellingsRequest
		var out v1.SpellingsResponse
		if json.NewDecoder(r.Body).Decode(&req) != nil || len(req.Subjects) > v1.MaxSpellings {
			w.WriteHeader(http.StatusBadRequest)
		}
		for _, name := range req.Subjects {
			out.Subjects = append(out.Subjects, v1.Spelling{Given: name, Use: strings.ToUpper(name), Note: "changed"})
		}
		_ = json.NewEncoder(w).Encode(out)
	}
	server := httptest.NewServer(http.HandlerFunc(upper))
	t.Cleanup(server.Close)
	c, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	names := make([]*client.Names, 2500)
	for i := range names {
		names[i] = &client.Names{Subject: fmt.Sprint("s", i), Predicate: "p"}
	}
	notes, err := c.AdoptSpellings(t.Context(), client.Spelling{}, names...)
	if got := fmt.Sprint(names[2499].Subject, " ", names[2499].Predicate, " ", notes); err != nil || got != "S2499 p [changed]" {
		t.Errorf("got %s, %v", got, err)
	}
}
