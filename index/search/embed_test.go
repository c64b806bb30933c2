package search

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// service embeds a text by whether it speaks of dogs or of cars, and refuses poison.
type service struct {
	down  atomic.Bool
	texts atomic.Int64
}

func (s *service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct{ Input []string }
	if json.NewDecoder(r.Body).Decode(&request) != nil || s.down.Load() || r.Header.Get("Authorization") != "Bearer token" {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	var data []map[string]any
	for i, text := range slices.Backward(request.Input) {
		if strings.Contains(text, "poison") {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		s.texts.Add(1)
		dogs, cars := strings.Count(text, "dog")+strings.Count(text, "poodle"), strings.Count(text, "sedan")
		data = append(data, map[string]any{"index": i, "embedding": []int{dogs, cars}})
	}
	json.NewEncoder(w).Encode(map[string]any{"data": data})
}

func TestMeaning(t *testing.T) {
	mock := new(service)
	server := httptest.NewServer(mock)
	t.Cleanup(server.Close)
	pet := claim("Ann", "owns", "poodle")
	s := newStore(t, pet, claim("Ann", "owns", "house"), claim("Bob", "owns", "sedan"), claim("Eve", "owns", "poison"))

	mock.down.Store(true)
	r := s.start(Config{Embedder: Embedder{URL: server.URL, Model: "first", APIKey: "token"}})
	embedded := func() bool { return r.current().with(flagUnembedded).IsEmpty() }
	wait.For(t, "a request fails", func() bool { return r.embeddingFailures.Load() > 0 })
	r.mustFind(Query{Text: "poodle"}, "Ann/owns")

	mock.down.Store(false)
	wait.For(t, "everything is embedded", embedded)
	vector, err := r.Embed(t.Context(), "dog")
	check(t, err)
	dog := Query{Text: "dog", Vector: vector, MinSimilarity: 0.3}
	r.mustFind(dog, "Ann/owns")

	sent := mock.texts.Load()
	r.saveAndStop()
	again := claim("Bob", "owns", "sedan")
	again.Timestamp++
	s.write(again)
	if r = s.start(r.config); !embedded() || mock.texts.Load() != sent {
		t.Error("a restart or a repeated value made new embeddings")
	}

	stale := r.current()
	s.write(retraction(pet))
	if hits, _ := s.hits(stale, dog); hits != nil {
		t.Errorf("the embedding of a retracted value finds %+v", hits)
	}

	r.saveAndStop()
	config := r.config
	config.Embedder.Model = "second"
	r = s.start(config)
	if wait.For(t, "everything is embedded again", embedded); r.rebuilds.Load() != 1 {
		t.Error("the embeddings of another model were kept")
	}
}

func TestBadEmbeddingsAreRefused(t *testing.T) {
	for _, body := range []string{
		`<html>`, `{"data":[]}`, `{"data":[{"embedding":[]}]}`, `{"data":[{"index":1,"embedding":[1]}]}`, `{"data":[{"embedding":[1e99]}]}`,
	} {
		if vectors, err := readEmbeddings(strings.NewReader(body), 1); err == nil {
			t.Errorf("%s gives %v", body, vectors)
		}
	}
}
