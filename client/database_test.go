package client_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestAPositionIsNotLostWhileANodeIsPassedOver(t *testing.T) {
	own := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer own.Close()
	stray := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"other_database"}`, http.StatusServiceUnavailable)
	}))
	defer stray.Close()

	db, err := client.New([]string{own.URL, stray.URL}, client.StartAt(0), client.WithAttempts(2))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	brief, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := db.Feed(brief, "4", 0, client.Consistency{}); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("the node that hangs gave %v", err)
	}

	if _, err := db.Feed(t.Context(), "4", 0, client.Consistency{}); !errors.Is(err, client.Code(v1.CodeOtherDatabase)) {
		t.Errorf("two refusals by one of two nodes gave %v", err)
	}
}
