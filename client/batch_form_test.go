package client

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestCanonicalBytesAreSentOnlyWhereTheyAreWelcome(t *testing.T) {
	unsupported := func(w http.ResponseWriter) { problem(w, http.StatusUnsupportedMediaType, v1.CodeUnsupportedMediaType) }
	for name, c := range map[string]struct {
		offers  bool
		subject string
		refuse  func(http.ResponseWriter)
		// want has J for each request in JSON, and C for each in canonical bytes.
		want string
	}{
		"a current node":                {true, "s", nil, "JCCC"},
		"a node that makes no offer":    {false, "s", unsupported, "JJJJ"},
		"a proxy that answers 415":      {true, "s", unsupported, "JCJJJ"},
		"a proxy that filters":          {true, "s", func(w http.ResponseWriter) { w.WriteHeader(http.StatusForbidden) }, "JCJJJ"},
		"a claim that is not yet valid": {true, "e\u0301", nil, "JJJJ"},
	} {
		t.Run(name, func(t *testing.T) {
			sent := make(chan byte, 8)
			node, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				canonical, count := r.Header.Get("Content-Type") == v1.MediaClaims, bytes.Count(body, []byte("atlas"))
				sent <- map[bool]byte{true: 'C', false: 'J'}[canonical]
				if canonical && c.refuse != nil {
					c.refuse(w)
					return
				}
				if c.offers {
					w.Header().Set(v1.HeaderAcceptPost, v1.MediaJSON+", "+v1.MediaClaims)
				}
				var answer v1.BatchResponse
				for i := range count {
					answer.Results = append(answer.Results, v1.BatchResult{Line: i + 1, Hash: new(assertion.Hash), Status: v1.StatusCreated})
				}
				if canonical {
					answer.Shorten()
				}
				json.NewEncoder(w).Encode(answer)
			})
			db, claims := newClient(t, []string{node.URL}), make([]*assertion.Assertion, v1.MaxBatchClaims+1)
			for i := range claims {
				claims[i] = &assertion.Assertion{Subject: c.subject, Predicate: "p", Object: assertion.Number(1), SourceHash: SourceHash("atlas")}
			}
			for range 2 {
				got, err := db.AssertBatchWithSources(t.Context(), claims, map[assertion.Hash]string{SourceHash("atlas"): "atlas"})
				if err != nil || len(got.Results) != len(claims) || got.Results[len(claims)-1].Line != len(claims) || got.Created != "" {
					t.Fatalf("%+v, %v", got, err)
				}
			}
			var forms []byte
			for len(sent) > 0 {
				forms = append(forms, <-sent)
			}
			if string(forms) != c.want {
				t.Errorf("the requests were %s, want %s", forms, c.want)
			}
		})
	}
}

func TestOnlyWhatIsLeftIsSentAgainAsJSON(t *testing.T) {
	stored, stale := v1.BatchResult{Status: v1.StatusCreated}, v1.BatchResult{Status: v1.StatusRefused, Code: v1.CodeWorkStale}
	node, asked := server(t, func(n int32, w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch {
		case n == 1:
			json.NewEncoder(w).Encode(v1.BatchResponse{Results: []v1.BatchResult{stored, stale}})
		case r.Header.Get("Content-Type") == v1.MediaClaims:
			problem(w, http.StatusUnsupportedMediaType, v1.CodeUnsupportedMediaType)
		case bytes.Contains(body, []byte("first")):
			t.Errorf("a stored claim was sent again: %s", body)
		default:
			json.NewEncoder(w).Encode(v1.BatchResponse{Results: []v1.BatchResult{stored}})
		}
	})
	db := newClient(t, []string{node.URL})
	db.form.offered.Store(true)
	got, err := db.AssertBatch(t.Context(), []*assertion.Assertion{
		{Subject: "first", Predicate: "p", Object: assertion.Number(1)}, {Subject: "second", Predicate: "p", Object: assertion.Number(1)},
	})
	if err != nil || asked.Load() != 3 || got.Results[0].Status != v1.StatusCreated || got.Results[1].Status != v1.StatusCreated || got.Results[1].Line != 2 {
		t.Errorf("%+v, %v after %d requests", got, err, asked.Load())
	}
}
