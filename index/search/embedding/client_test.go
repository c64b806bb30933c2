package embedding

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// behaviour returns the status for a request; n counts them from 1.
type behaviour func(w http.ResponseWriter, r *http.Request, n int, texts []string) int

// start returns the client of a service whose vector for a text is its length and 1.
func start(t *testing.T, service Service, behave behaviour) *Client {
	t.Helper()
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Input []string }
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			return
		}
		w.WriteHeader(behave(w, r, int(requests.Add(1)), request.Input))
		var data []map[string]any
		for _, text := range request.Input {
			data = append(data, map[string]any{"embedding": []int{len(text), 1}})
		}
		json.NewEncoder(w).Encode(map[string]any{"data": data})
	}))
	t.Cleanup(server.Close)
	service.URL = server.URL
	c := NewClient(service, slog.New(slog.DiscardHandler))
	t.Cleanup(c.Close)
	return c
}

func statusIf(condition bool, status int) int {
	if condition {
		return status
	}
	return http.StatusOK
}

func TestPassagesLoseOnlyWhatTheServiceRefuses(t *testing.T) {
	texts := []string{"a", "bb", "odd", "dddd"}
	for name, tc := range map[string]struct {
		status func(n int, texts []string) int
		want   string // the first component of each vector
	}{
		"a passing 500":       {func(n int, _ []string) int { return statusIf(n <= 2, 500) }, "1234"},
		"an outage":           {func(n int, _ []string) int { return statusIf(n <= 5, 500) }, "1234"},
		"400 for every text":  {func(n int, _ []string) int { return statusIf(n <= 5, 400) }, "1234"},
		"one text at a time":  {func(_ int, in []string) int { return statusIf(len(in) > 1, 413) }, "1234"},
		"400 for one text":    {func(_ int, in []string) int { return statusIf(slices.Contains(in, "odd"), 400) }, "12-4"},
		"500 for one text":    {func(_ int, in []string) int { return statusIf(slices.Contains(in, "odd"), 500) }, "12-4"},
		"429 for a long time": {func(n int, _ []string) int { return statusIf(n <= attempts+1, 429) }, "1234"},
		"429 for every other and 400 for one": {func(n int, in []string) int {
			if n%2 == 0 {
				return 429
			}
			return statusIf(slices.Contains(in, "odd"), 400)
		}, "12-4"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := start(t, Service{}, func(_ http.ResponseWriter, _ *http.Request, n int, in []string) int { return tc.status(n, in) })
			got := ""
			err := c.Passages(t.Context(), texts, func(first int, vectors [][]float32, _ Fingerprint) error {
				if first != len(got) {
					t.Errorf("%d follows %q", first, got)
				}
				for _, vector := range vectors {
					if vector == nil {
						got += "-"
					} else {
						got += fmt.Sprint(vector[0])
					}
				}
				return nil
			})
			if state, failures := c.Status(); err != nil || got != tc.want || state != OK || failures == 0 {
				t.Errorf("got %q, %v, the state %s and %d failures; want %q", got, err, state, failures, tc.want)
			}
		})
	}
}

func TestPartialResultsAreKeptAndRetryAfterStopsAllRequests(t *testing.T) {
	var limited atomic.Bool
	c := start(t, Service{}, func(w http.ResponseWriter, _ *http.Request, _ int, texts []string) int {
		if limited.Load() {
			t.Errorf("%q was sent before Retry-After had passed", texts)
		}
		if texts[0] == "second" {
			limited.Store(true)
			w.Header().Set("Retry-After", "3600")
			return http.StatusTooManyRequests
		}
		return statusIf(len(texts) > 1, http.StatusBadRequest)
	})
	ctx, cancel := context.WithCancel(t.Context())
	ended, kept := make(chan error), 0
	go func() {
		ended <- c.Passages(ctx, []string{"first", "second"}, func(int, [][]float32, Fingerprint) error { kept++; return nil })
	}()
	wait.For(t, "the rate limit", func() bool { state, _ := c.Status(); return state == RateLimited })
	if _, _, err := c.Query(ctx, "query"); err == nil {
		t.Error("a query was embedded")
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) || kept != 1 {
		t.Errorf("kept %d: %v", kept, err)
	}
}

func TestRetryAfter(t *testing.T) {
	now := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, tc := range []struct {
		value, date string
		want        time.Duration
	}{
		{"7", "", 7 * time.Second}, {"0.5", "", time.Second / 2}, {"1e30", "", longestRetryAfter},
		{"", "", 0}, {"-3", "", 0}, {"NaN", "", 0}, {"soon", "", 0},
		{"Wed, 02 Jan 2030 03:05:05 GMT", "", time.Minute},
		{"Wed, 02 Jan 2030 01:00:09 GMT", "Wed, 02 Jan 2030 01:00:00 GMT", 9 * time.Second},
	} {
		if got := retryAfter(http.Header{"Retry-After": {tc.value}, "Date": {tc.date}}, now); got != tc.want {
			t.Errorf("%+v: %s", tc, got)
		}
	}
}

func TestAQueryThatGivesUpLetsTheModelLoad(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	loaded := make(chan struct{})
	c := start(t, Service{}, func(_ http.ResponseWriter, _ *http.Request, _ int, texts []string) int {
		if texts[0] == "early" {
			giveUp()
		}
		<-loaded
		return http.StatusOK
	})
	if _, _, err := c.Query(ctx, "early"); !errors.Is(err, context.Canceled) {
		t.Errorf("the query ends with %v", err)
	}
	close(loaded)
	c.queries.Wait()
	if state, _ := c.Status(); state != OK {
		t.Errorf("no request saw the end of the load: the state is %s", state)
	}
}

func TestHeadersAndPrefixesAreSentAndAQueryRetriesA500(t *testing.T) {
	service := Service{Headers: map[string]string{"api-key": "k"}, QueryPrefix: "q: ", PassagePrefix: "text: "}
	var failed atomic.Bool
	c := start(t, service, func(_ http.ResponseWriter, r *http.Request, _ int, texts []string) int {
		if r.Header.Get("Api-Key") != "k" || r.Header.Get("Authorization") != "" {
			t.Errorf("the headers are %v", r.Header)
		}
		return statusIf(texts[0] == "q: ab" && !failed.Swap(true), http.StatusInternalServerError)
	})
	if vector, _, err := c.Query(t.Context(), "ab"); err != nil || int(vector[0]) != len("q: ab") {
		t.Errorf("the query gives %v, %v", vector, err)
	}
	var got []float32
	err := c.Passages(t.Context(), []string{"ab"}, func(_ int, vectors [][]float32, _ Fingerprint) error { got = vectors[0]; return nil })
	if err != nil || int(got[0]) != len("text: ab") {
		t.Errorf("the passage gives %v, %v", got, err)
	}
}

func TestFingerprints(t *testing.T) {
	model := fingerprintOf([]float32{0.5, -0.2, 0.1})
	for _, tc := range []struct {
		vector []float32
		same   bool
	}{
		{[]float32{0.501, -0.19, 0.1}, true}, {[]float32{5, -2, 1}, true},
		{[]float32{0.5, 0.2, 0.1}, false}, {[]float32{0.5, -0.2}, false}, {[]float32{0, 0, 0}, false}, {nil, false},
	} {
		if model.Matches(fingerprintOf(tc.vector)) != tc.same {
			t.Errorf("%+v", tc)
		}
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
