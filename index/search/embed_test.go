package search

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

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
	r = s.start(r.config)
	if !embedded() || mock.texts.Load() != sent {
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
	wait.For(t, "everything is embedded again", embedded)
	if r.rebuilds.Load() != 1 {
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

func TestAModelThatComesAndGoes(t *testing.T) {
	mock := new(service)
	server := httptest.NewServer(mock)
	t.Cleanup(server.Close)
	var present atomic.Bool
	locate := func() string { return map[bool]string{true: server.URL}[present.Load()] }
	s := newStore(t, claim("Ann", "owns", "poodle"), claim("Bob", "owns", "sedan"))
	r := s.start(Config{Embedder: embedding.Service{Locate: locate, APIKey: "token"}})
	findsDogs := func(sent int64, want ...string) {
		t.Helper()
		present.Store(true)
		vector, err := r.Embed(t.Context(), "dog")
		check(t, err)
		r.AwaitEmbeddings(t.Context())
		r.mustFind(Query{Vector: vector, MinSimilarity: 0.3}, want...)
		if mock.texts.Load() != sent {
			t.Errorf("%d texts were embedded, want %d", mock.texts.Load(), sent)
		}
	}
	r.mustFind(Query{Text: "poodle"}, "Ann/owns")
	if r.Embeds() {
		t.Error("the index embeds before there is a model")
	}
	findsDogs(2, "Ann/owns")
	s.write(claim("Cyd", "owns", "dog"))
	findsDogs(3, "Ann/owns", "Cyd/owns")

	present.Store(false)
	s.write(claim("Dan", "owns", "dog"))
	if _, err := r.Embed(t.Context(), "dog"); !r.Embeds() || err == nil || !strings.Contains(err.Error(), "has ended") {
		t.Errorf("a query after the model's end gives %v", err)
	}
	findsDogs(4, "Ann/owns", "Cyd/owns", "Dan/owns")

	r.saveAndStop()
	without := s.start(Config{Dir: r.config.Dir})
	again := claim("Ann", "owns", "poodle")
	again.SourceHash = sourceOf("the vet")
	s.write(again, claim("Eve", "owns", "dog"))
	without.saveAndStop()
	r = s.start(Config{Dir: r.config.Dir, Embedder: embedding.Service{URL: server.URL, APIKey: "token"}})
	findsDogs(5, "Ann/owns", "Cyd/owns", "Dan/owns", "Eve/owns")
	if builds := without.rebuilds.Load() + r.rebuilds.Load(); builds > 0 {
		t.Errorf("the index was built again %d times", builds)
	}
}

func TestSearchesWaitOnlyOnceForABacklog(t *testing.T) {
	mock := new(service)
	mock.down.Store(true)
	server := httptest.NewServer(mock)
	t.Cleanup(server.Close)
	r := newStore(t, claim("Ann", "owns", "poodle")).start(Config{Embedder: embedding.Service{URL: server.URL, APIKey: "token"}})
	r.current()
	wait.For(t, "a search gives up", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		r.AwaitEmbeddings(ctx)
		return r.backlog.Load()
	})
	mock.down.Store(false)
	wait.For(t, "searches wait again", func() bool { return !r.backlog.Load() })
	if !r.current().unembedded().IsEmpty() {
		t.Error("the backlog counts as gone too early")
	}
}
