package client

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnOlderNodeIsOfferedSourceNamesOnce(t *testing.T) {
	var offers atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		result := v1.BatchResult{Status: v1.StatusCreated}
		if body, _ := io.ReadAll(r.Body); bytes.Contains(body, []byte(`"source":"atlas"`)) {
			offers.Add(1)
			result = v1.BatchResult{Status: v1.StatusRefused, Code: assertion.CodeUnknownField}
		}
		w.Header().Set("Content-Type", v1.MediaJSON)
		json.NewEncoder(w).Encode(v1.BatchResponse{Results: []v1.BatchResult{result}})
	}))
	defer node.Close()
	c, err := New([]string{node.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	claims := []*assertion.Assertion{{Object: assertion.Number(1), SourceHash: SourceHash("atlas")}}
	for range 2 {
		answer, err := c.AssertBatchWithSources(t.Context(), claims, map[assertion.Hash]string{SourceHash("atlas"): "atlas"})
		if err != nil || answer.Results[0].Status != v1.StatusCreated || offers.Load() != 1 {
			t.Fatalf("%+v, %v after %d offers", answer, err, offers.Load())
		}
	}
}
