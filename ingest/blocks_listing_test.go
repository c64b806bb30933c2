package ingest_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/ingest"
)

// valueBlocks returns blocks of different values, from a number on.
func valueBlocks(from, count int) []assertion.Block {
	blocks := make([]assertion.Block, count)
	for i := range blocks {
		blocks[i].Of = assertion.BlockValue
		blocks[i].Hash[0], blocks[i].Hash[1] = byte((from+i)>>8), byte(from+i)
	}
	return blocks
}

func TestTheListOfBlocksHasEachErasureOnceAndEachRejection(t *testing.T) {
	w := newWatched(t)
	if list, err := w.ListBlocks(t.Context()); err != nil || list.Blocks == nil || len(list.Blocks) != 0 {
		t.Errorf("an empty list is %+v, %v", list, err)
	}
	w.holds(&assertion.Erasure{ID: "small", Reason: "first", Blocks: valueBlocks(0, 1)})
	w.holds(&assertion.Erasure{ID: "large", Reason: "second", Part: erasure.MoreParts, Blocks: valueBlocks(10, 2)})
	w.holds(&assertion.Erasure{ID: "large", Reason: "second", Part: 1, Blocks: valueBlocks(20, 3)})
	var rejected []assertion.Hash
	for _, subject := range []string{"sky", "sea"} {
		answer, err := w.Assert(t.Context(), ingest.Request{}, text(t, says("ann", subject, "spam")))
		w.must(err)
		w.must(errorOf(w.Review(t.Context(), with(assertion.RoleReviewer, ""), answer.Hash, false, "junk")))
		rejected = append(rejected, answer.Hash)
	}
	list, err := w.ListBlocks(t.Context())
	w.must(err)
	at := func(logIndex uint64) v1.Commit {
		return v1.FromCommit(assertion.Commit{Position: assertion.Position{Index: logIndex}, At: now})
	}
	want := &v1.BlocksResponse{Index: 7, Blocks: []v1.BlockOrigin{
		{Erasure: "small", Reason: "first", Values: 1, Commit: at(1)},
		{Erasure: "large", Reason: "second", Values: 5, Commit: at(3)},
		{Rejected: &rejected[0], By: "reviewer", Reason: "junk", Values: 1, Commit: at(5)},
		{Rejected: &rejected[1], By: "reviewer", Reason: "junk", Values: 1, Commit: at(7)},
	}}
	if diff := cmp.Diff(want, list); diff != "" {
		t.Error(diff)
	}
}

func TestTheErasuresAreReadAgainOnlyAfterANewOne(t *testing.T) {
	w := newWatched(t)
	lookUps := func() int {
		w.steps = 0
		w.blocked(ingest.Request{})
		return w.steps
	}
	first, second := lookUps(), lookUps()
	w.holds(&assertion.Erasure{ID: "new", Reason: "r", Blocks: valueBlocks(0, 1)})
	if third := lookUps(); second != first-1 || third != first {
		t.Errorf("three checks took %d, %d and %d steps, of which the second should save one", first, second, third)
	}
}

func TestBlocksApplyToNamesAndValuesInAnyUnicodeForm(t *testing.T) {
	const composed, decomposed = "Ren\u00e9e", "Rene\u0301e"
	w, value := newWatched(t), says("ann", "sky", composed)
	w.holds(says("ann", composed+"/a", "red"), value)
	w.must(errorOf(w.Erase(t.Context(), ingest.Request{}, v1.EraseRequest{Subjects: []string{composed + "/*"}, Hashes: []assertion.Hash{value.ContentHash()}, Reason: "ticket 7"})))
	answer, err := w.CheckBlocks(t.Context(), ingest.Request{}, v1.BlockCheckRequest{Source: value.SourceHash, Claims: []v1.CheckedClaim{
		{Subject: "sky", Predicate: "colour", Object: new(assertion.Text("blue"))},
		{Subject: "sky", Predicate: "colour", Object: new(assertion.Text(decomposed))},
		{Subject: "sky", Predicate: "colour"},
		{Subject: decomposed + "/b"},
	}})
	if want := []v1.Blocked{{Claim: 1, Why: v1.BlockedErased}, {Claim: 3, Why: v1.BlockedErased}}; err != nil || !slices.Equal(answer.Blocked, want) {
		t.Errorf("got %+v and %v, want %+v", answer, err, want)
	}
	lifted, err := w.LiftBlocks(t.Context(), ingest.Request{}, v1.LiftRequest{Subjects: []string{decomposed + "/*"}, Reason: "ticket 8"})
	if want := (v1.LiftResponse{Prefixes: 1, Index: 3}); err != nil || *lifted != want {
		t.Errorf("got %+v and %v, want %+v", lifted, err, want)
	}
}

func TestTheBlockOfOneNameCanBeLifted(t *testing.T) {
	w := newWatched(t)
	w.holds(says("ann", "Janet", "red"), says("ann", "Bob", "red"))
	w.must(errorOf(w.Erase(t.Context(), ingest.Request{}, erases("Janet", "Bob"))))
	for _, want := range []v1.LiftResponse{{Subjects: 1, Index: 3}, {Index: 3}} {
		if got, err := w.LiftBlocks(t.Context(), ingest.Request{}, v1.LiftRequest{Subjects: []string{"Janet"}, Reason: "ticket 8"}); err != nil || *got != want {
			t.Errorf("got %+v and %v, want %+v", got, err, want)
		}
	}
	if w.blocked(ingest.Request{}, "Janet") != 0 || w.blocked(ingest.Request{}, "Bob") != 1 {
		t.Error("Bob alone should still be blocked")
	}
}

func TestTheLimitsOfALift(t *testing.T) {
	w, names := newWatched(t), slices.Repeat([]string{"a"}, v1.MaxEraseTargets)
	const invalid = assertion.CodeInvalidField + " "
	for name, c := range map[string]struct {
		request v1.LiftRequest
		want    string
	}{
		"as many as it may name": {v1.LiftRequest{Erasures: names[:1], Subjects: names[1:], Reason: "r"}, ""},
		"one more":               {v1.LiftRequest{Erasures: names[:1], Subjects: names, Reason: "r"}, invalid + "erasures"},
		"an empty id":            {v1.LiftRequest{Erasures: []string{""}, Reason: "r"}, invalid + "erasures[0]"},
		"an empty subject":       {v1.LiftRequest{Subjects: []string{"a", ""}, Reason: "r"}, invalid + "subjects[1]"},
		"no reason":              {v1.LiftRequest{Subjects: []string{"a"}}, invalid + "reason"},
	} {
		if _, err := w.LiftBlocks(t.Context(), ingest.Request{}, c.request); refusal(err) != c.want {
			t.Errorf("%s: got %q, want %q", name, refusal(err), c.want)
		}
	}
}
