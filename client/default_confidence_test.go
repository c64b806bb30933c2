package client_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/client"
)

func TestTheDefaultConfidenceFollowsTheCluster(t *testing.T) {
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch asked.Add(1) {
		case 1: // version 0.2
			http.NotFound(w, r)
		case 2: // before command format 6
			io.WriteString(w, `{}`)
		default:
			io.WriteString(w, `{"default_confidence":1}`)
		}
	}))
	t.Cleanup(server.Close)
	c, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []float64{0.8, 0.8, 1, 1} {
		if got, err := c.DefaultConfidence(t.Context()); got != want || err != nil {
			t.Errorf("call %d: got %v (%v), want %v", i, got, err, want)
		}
	}
	if asked.Load() != 3 {
		t.Errorf("the node was asked %d times, though 1 is final", asked.Load())
	}
}
