package conformance

import (
	"cmp"
	"errors"
	"slices"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// corrections is a case of client/corrections.json.
type corrections struct {
	Name, Predicate string
	Steps           []correctionStep
}

type correctionStep struct {
	Do, Value, As   string
	Of, Set, Answer []string
	Replaced        []string
	Day             uint64
	Undated         bool
	Status          v1.Status
	Kept            int
}

func (c corrections) play(t *testing.T, db *client.Client) {
	question := client.Query{Subject: c.Name, Predicate: cmp.Or(c.Predicate, "colour")}
	hashes := map[string]assertion.Hash{}
	for i, step := range c.Steps {
		result, err := step.take(t, db, question, hashes)
		if err != nil {
			t.Fatalf("step %d: %v", i+1, err)
		}
		hashes[cmp.Or(step.As, step.Value)] = result.Hash

		hasValue := func(old v1.OwnClaim, value string) bool { return old.Object == assertion.Text(value) }
		if step.Replaced != nil && !slices.EqualFunc(result.Replaced, step.Replaced, hasValue) {
			t.Errorf("step %d has replaced %v", i+1, result.Replaced)
		}

		answer, err := db.Answer(t.Context(), question)
		if err != nil {
			t.Fatal(err)
		}
		var shown []string
		for _, value := range answer.Shown {
			shown = append(shown, value.Value.String())
		}
		slices.Sort(shown)
		if !slices.Equal(shown, step.Answer) || len(result.Kept) != step.Kept || result.Status != cmp.Or(step.Status, v1.StatusCreated) {
			t.Fatalf("step %d: the answer is %q after %+v, %+v", i+1, shown, result, result.WhyNot)
		}
	}
}

func (s correctionStep) take(t *testing.T, db *client.Client, q client.Query, hashes map[string]assertion.Hash) (*v1.AssertResponse, error) {
	key, date := claimtest.Key("painter"), 1_700_000_000+86_400*s.Day
	if s.Undated {
		date = uint64(time.Now().Unix())
	}
	var targets []assertion.Hash
	for _, name := range s.Of {
		targets = append(targets, hashes[name])
	}

	switch s.Do {
	case "retract":
		return db.RetractClaim(t.Context(), key, targets[0], "")
	case "restore":
		return db.RestoreClaim(t.Context(), key, targets[0], "")
	case "set":
		writer, err := db.Writer("paint log", assertion.Anecdotal, key)
		if err != nil {
			return nil, err
		}
		written, err := writer.Set(t.Context(), q.Subject, q.Predicate, s.Set, client.Dated(time.Unix(int64(date), 0)))
		if err != nil {
			return nil, err
		}
		for i, value := range s.Set {
			hashes[value] = written.Hashes[i]
		}
		return &v1.AssertResponse{Status: written.Status}, nil
	}

	claim, err := client.NewClaim(q.Subject, q.Predicate, assertion.Text(s.Value)).Source("paint log", assertion.Anecdotal).At(date).Sign(key)
	if err != nil {
		return nil, err
	}
	if s.Do == "assert" {
		return db.Assert(t.Context(), claim)
	}
	return db.CorrectClaim(t.Context(), key, claim, "", "", targets...)
}

// correctMissingClaims checks that a correction is refused with the node's own code, and stores nothing.
func correctMissingClaims(t *testing.T, db *client.Client) {
	question := client.Query{Subject: "shed", Predicate: "colour"}
	stored, err := correctionStep{Do: "assert", Value: "mauve"}.take(t, db, question, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.Erase(t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{stored.Hash}, Reason: "ticket 1"}); err != nil {
		t.Fatal(err)
	}

	targets := map[string]assertion.Hash{v1.CodeErased: stored.Hash, v1.CodeTargetNotFound: {1}}
	for code := range targets {
		_, err := correctionStep{Do: "correct", Value: "teal", Of: []string{code}}.take(t, db, question, targets)
		if !errors.Is(err, client.Code(code)) {
			t.Errorf("got %v, want %s", err, code)
		}
	}

	page, err := db.Query(t.Context(), question)
	if err != nil {
		t.Fatal(err)
	}
	if len(page.Assertions) > 0 {
		t.Errorf("stored %v", page.Assertions)
	}
}
