package clustertest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/webhook"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// webhookCopy is a receiver that keeps the prices of shop/* as the manual says, together with its node.
type webhookCopy struct {
	*Cluster
	db        *client.Client
	stateFile string

	mu   sync.Mutex
	rows map[string]webhook.Change
	keys map[string]bool
}

func newWebhookCopy(t *testing.T) *webhookCopy {
	c := Start(t, Options{Nodes: 1})
	w := &webhookCopy{Cluster: c, db: c.Client(), stateFile: filepath.Join(t.TempDir(), "state"), rows: map[string]webhook.Change{}}
	_, err := w.db.DescribePredicate(t.Context(), &assertion.Schema{Name: "price", Aliases: []string{"cost"},
		Values: assertion.ValuesOne, Type: assertion.TypeNumber, Tolerance: "1%"})
	w.do(err)
	return w
}

func (w *webhookCopy) ServeHTTP(_ http.ResponseWriter, request *http.Request) {
	var post struct {
		webhook.Change
		Erasure *v1.ErasureEvent
	}
	if err := json.NewDecoder(request.Body).Decode(&post); err != nil {
		return // the relay was stopped, and will post it again
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	key := request.Header.Get("Idempotency-Key")
	if w.keys[key] {
		w.t.Errorf("one run has posted %q twice", post.Text)
	}
	w.keys[key] = true

	switch {
	case post.Erasure != nil:
		for _, erased := range post.Erasure.Claims {
			maps.DeleteFunc(w.rows, func(_ string, row webhook.Change) bool { return slices.Contains(row.Claims, erased) })
		}
	case post.After.Answer.Verdict == v1.VerdictNone:
		delete(w.rows, post.Subject)
	default:
		w.rows[post.Subject] = post.Change
	}
}

// relay runs one until stop is called.
func (w *webhookCopy) relay(after string, asCopy bool) (stop func()) {
	w.keys = map[string]bool{}
	server := httptest.NewServer(w)
	relay := webhook.Relay{Cluster: w.db, Query: client.Query{Subject: "shop/*", Predicate: "price"}, Copy: asCopy,
		URL: server.URL, StateFile: w.stateFile, Out: io.Discard, Log: io.Discard}
	ctx, cancel := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := relay.Run(ctx, after); err != nil {
			w.t.Errorf("the relay has ended: %v", err)
		}
	})

	stop = func() {
		cancel()
		running.Wait()
		server.Close()
	}
	w.t.Cleanup(stop)
	return stop
}

func (w *webhookCopy) state(subject, predicate string, value float64, metadata string) assertion.Hash {
	w.t.Helper()
	claim := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Number(value), Confidence: 1,
		SourceClass: assertion.Expert, SourceHash: client.SourceHash("list"), Timestamp: uint64(time.Now().Unix())}
	if metadata != "" {
		claim.SourceMetadata = []byte(metadata)
	}
	claim.Sign(claimtest.Key(0), claim.Timestamp)
	_, err := w.db.Assert(w.t.Context(), claim)
	w.do(err)
	return claim.ContentHash()
}

func (w *webhookCopy) await(want map[string]string) {
	w.t.Helper()
	w.WaitFor(fmt.Sprint("the copy ", want), func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		return maps.EqualFunc(w.rows, want, func(row webhook.Change, text string) bool { return row.After.Answer.Text == text })
	})
}

// awaitEnd waits for the post that takes a subject from its decision to another value.
func (w *webhookCopy) awaitEnd(subject, want string) {
	w.t.Helper()
	w.WaitFor("the end of the decision on "+subject, func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		row := w.rows[subject]
		return row.Before != nil && row.Before.Settled != nil && row.At == row.Before.Settled.ValidUntil && row.After.Answer.Text == want
	})
}

func TestAWebhookPostsPeriods(t *testing.T) {
	t.Parallel()
	w := newWebhookCopy(t)
	soon := func(bound string) string {
		return fmt.Sprintf(`{%q:%q}`, bound, time.Now().Add(3*time.Second).UTC().Format(time.RFC3339))
	}
	_, err := w.db.SetAlias(t.Context(), &assertion.Alias{Name: "depot/7", Canonical: "shop/pan"})
	w.do(err)

	// Nothing is written when these periods begin and end.
	stop := w.relay("0", false)
	w.state("shop/mug", "price", 3, soon("valid_until"))
	w.state("depot/8", "price", 9, soon("valid_from"))
	w.state("shop/kettle", "weight", 2, soon("valid_from"))
	w.state("shop/kettle", "price", 15, soon("valid_from"))
	w.await(map[string]string{"shop/kettle": "15"})

	// The second run begins behind these claims, which have other names than those that it selects.
	w.state("depot/7", "price", 30, soon("valid_from"))
	w.state("shop/pot", "cost", 40, soon("valid_from"))
	for _, subject := range []string{"shop/lid", "shop/jar"} { // each is posted in a later second
		w.state(subject, "price", 1, "")
		w.WaitFor("the post on "+subject, func() bool {
			w.mu.Lock()
			defer w.mu.Unlock()
			_, posted := w.rows[subject]
			return posted
		})
	}
	stop()
	w.relay("", false)
	w.await(map[string]string{"shop/kettle": "15", "shop/pan": "30", "shop/pot": "40", "shop/lid": "1", "shop/jar": "1"})
}

func TestAWebhookPostsTheEndOfADecision(t *testing.T) {
	t.Parallel()
	w := newWebhookCopy(t)
	settle := func(subject string) *v1.AssertResponse {
		stored, err := w.db.Settle(t.Context(), &assertion.Settlement{Subject: subject, Predicate: "price", Value: new(assertion.Number(1)),
			ValidUntil: uint64(time.Now().Unix()) + 4, Reason: "a sale"})
		w.do(err)
		return stored
	}

	// One decision is older than the relay, and one comes as an event.
	w.state("shop/mug", "price", 3, "")
	w.state("shop/pan", "price", 4, "")
	stored := settle("shop/mug")
	w.relay(fmt.Sprint(stored.Index), false)
	w.awaitEnd("shop/mug", "3")

	settle("shop/pan")
	w.awaitEnd("shop/pan", "4")
}

func TestAWebhookKeepsACopy(t *testing.T) {
	t.Parallel()
	w := newWebhookCopy(t)
	stop := w.relay("0", true)
	w.state("shop/gold", "price", 1000, "")
	w.state("shop/Ines Harrach", "price", 7, "")
	first := w.state("shop/tin", "price", 5, "")
	w.await(map[string]string{"shop/gold": "1000", "shop/Ines Harrach": "7", "shop/tin": "5"})

	w.state("shop/tin", "price", 5, "") // so the erasure of the first claim must leave the row
	w.state("shop/gold", "price", 1004, "")
	w.await(map[string]string{"shop/gold": "1004", "shop/Ines Harrach": "7", "shop/tin": "5"})

	stop()
	saved, err := os.ReadFile(w.stateFile)
	w.do(err)
	if strings.Contains(string(saved), "shop/") {
		t.Errorf("the state file has a name: %s", saved)
	}
	_, err = w.db.Erase(t.Context(), v1.EraseRequest{Subjects: []string{"shop/Ines Harrach"}, Hashes: []assertion.Hash{first}, Reason: "a test"})
	w.do(err)
	w.relay("", true)
	w.await(map[string]string{"shop/gold": "1004", "shop/tin": "5"})
}

func TestAWebhookPostsTheAnswerThatAnErasureLeaves(t *testing.T) {
	t.Parallel()
	for _, asCopy := range []bool{false, true} {
		w := newWebhookCopy(t)
		w.stored(w.db.SetAlias(t.Context(), &assertion.Alias{Name: "depot/7", Canonical: "shop/pan"}))
		w.state("shop/pan", "price", 30, "")
		stop := w.relay("0", asCopy)
		w.await(map[string]string{"shop/pan": "30"})
		wrong := w.state("depot/7", "cost", 300, "") // in a later second, since that one was posted
		w.await(map[string]string{"shop/pan": "300"})

		stop()
		erased, err := w.db.Erase(t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{wrong}, Reason: "a test"})
		w.do(err)
		w.relay(fmt.Sprint(erased.Index), asCopy) // the saved progress is earlier, and so it counts
		w.await(map[string]string{"shop/pan": "30"})

		w.stored(w.db.Erase(t.Context(), v1.EraseRequest{Subjects: []string{"shop/pan"}, Reason: "a test"}))
		w.await(map[string]string{})
	}
}

func TestAWebhookWithoutProgressSkipsNothing(t *testing.T) {
	t.Parallel()
	w := newWebhookCopy(t)
	w.state("shop/pan", "price", 30, "")

	relay := webhook.Relay{Cluster: w.db, StateFile: w.stateFile, Out: io.Discard, Log: io.Discard}
	for range 2 { // the refusal saves no progress
		if err := relay.Run(t.Context(), ""); !errors.Is(err, webhook.ErrNoProgress) || !strings.Contains(err.Error(), "lasting disk") {
			t.Fatal(err)
		}
	}
}
