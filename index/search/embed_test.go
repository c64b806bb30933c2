package search

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// service embeds a text by whether it speaks of dogs or of cars, and refuses poison. When
// swapped, it is another model with vectors of the same length, which accepts everything.
type service struct {
	down, swapped atomic.Bool
	texts         atomic.Int64 // of questions
}

func (s *service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct{ Input []string }
	if json.NewDecoder(r.Body).Decode(&request) != nil || s.down.Load() || r.Header.Get("Authorization") != "Bearer token" {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	var data []map[string]any
	for i, text := range slices.Backward(request.Input) {
		if strings.Contains(text, "poison") && !s.swapped.Load() {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		if strings.Contains(text, "owns") {
			s.texts.Add(1)
		}
		dogs, cars := strings.Count(text, "dog")+strings.Count(text, "poodle"), strings.Count(text, "sedan")
		vector := []int{9 * dogs, 9 * cars, 1}
		if s.swapped.Load() {
			vector = []int{1, 9 * dogs, 9 * cars}
		}
		data = append(data, map[string]any{"index": i, "embedding": vector})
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
	r := s.start(Config{Embedder: embedding.Service{URL: server.URL, Model: "first", APIKey: "token"}})
	embedded := func() bool { return r.current().with(flagUnembedded).IsEmpty() }
	wait.For(t, "a request fails", func() bool { state, _ := r.embedder.Status(); return state == embedding.Failing })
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

func TestAnotherModelBehindTheSameAddress(t *testing.T) {
	mock := new(service)
	server := httptest.NewServer(mock)
	t.Cleanup(server.Close)
	s := newStore(t, claim("Ann", "owns", "poodle"), claim("Bob", "owns", "sedan"), claim("Eve", "owns", "poison dog"))
	r := s.start(Config{Embedder: embedding.Service{URL: server.URL, Model: "m", APIKey: "token"}})
	findsDogs := func(want ...string) {
		t.Helper()
		var vector []float32
		wait.For(t, "the index has the service's model", func() bool {
			var err error
			vector, err = r.Embed(t.Context(), "dog")
			return err == nil && r.current().with(flagUnembedded).IsEmpty()
		})
		r.mustFind(Query{Vector: vector, MinSimilarity: 0.3}, want...)
	}
	findsDogs("Ann/owns")
	if refused := r.current().with(flagRefused).GetCardinality(); refused != 1 {
		t.Errorf("%d texts count as refused", refused)
	}

	mock.swapped.Store(true)
	r.embedder.Forget() // as happens after a second
	if _, err := r.Embed(t.Context(), "dog"); !errors.Is(err, ErrModelChanged) {
		t.Fatalf("a query for the vectors of another model gives %v", err)
	}
	findsDogs("Ann/owns", "Eve/owns")
	if r.rebuilds.Load() != 1 || r.modelChanges.Load() != 1 {
		t.Errorf("%d builds and %d changes, want one of each", r.rebuilds.Load(), r.modelChanges.Load())
	}

	r.saveAndStop()
	mock.swapped.Store(false)
	r = s.start(r.config)
	wait.For(t, "the change is noticed without a query", func() bool { return r.modelChanges.Load() == 1 })
	findsDogs("Ann/owns")
}
