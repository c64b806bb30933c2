package rows

import (
	"fmt"
	"math"
	"reflect"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestALedgerIgnoresClaimsOfOtherForms(t *testing.T) {
	n := newFakeNode(t)
	pair, proposed := assertion.PairSubject("a:1", "b:1"), doubt{first: "a:1", second: "b:1", Similarity: 0.5, Reason: "why", Duplicates: [2]bool{false, true}}
	n.state("s", "a:1", assertion.RecordPredicate, assertion.Text("3 1 rules values whole"), nil)
	n.propose("s", proposed)
	n.state("s", "a:2", assertion.RecordPredicate, assertion.Text("3 1 rules"), nil)
	n.state("s", assertion.PairSubject("a:1", "b:2"), assertion.PairPredicate, assertion.Reference("b:3"), []byte("{}"))
	n.state("s", assertion.PairSubject("a:1", "b:4"), assertion.PairPredicate, assertion.Reference("b:4"), nil)
	n.propose("s", doubt{first: "b:1", second: "a:1"})
	n.propose("s", doubt{first: "a:1", second: "a:1"})
	got, err := readLedger(t.Context(), n.client, client.Query{})
	proposed.since = 2
	want := &ledger{notes: map[string]note{"a:1": {3, 1, "rules", "values", "whole", "", ""}}, doubts: map[string]doubt{pair: proposed}, former: map[string]note{}, undone: map[string][]pastNote{}, newest: 7}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and %v", got, err)
	}
	same(t, "a note", want.notes["a:1"].String(), "3 1 rules values whole")

	proposed.since = 9
	want.doubts[pair] = proposed
	same(t, "stored at another time", got.equal(want), true)
	proposed.Similarity = 0.6
	want.doubts[pair] = proposed
	same(t, "another similarity", got.equal(want), false)
}

func TestTheLastDecisionOnAPairCounts(t *testing.T) {
	n := newFakeNode(t)
	n.decide("a:1", "b:1", true)
	n.decide("a:2", "b:2", true)
	n.decide("a:3", "b:3", true)
	n.decide("a:1", "b:1", false)
	n.decisions = append(n.decisions, v1.PastDecision{Subject: assertion.PairSubject("a:3", "b:3"), LogIndex: 5}) // it reopens the question
	all, err := readAnswers(t.Context(), n.client)
	same(t, "the answers", fmt.Sprint(all.given(), err), "[{{a:1 b:1 false} 4} {{a:2 b:2 true} 2}] <nil>")
}

func TestAnswersAreReadUpToABudget(t *testing.T) {
	n := newFakeNode(t)
	for i := range v1.MaxLimit + 1 {
		n.decide("a:1", fmt.Sprint("b:", i), false)
	}
	for most, want := range map[int]int{0: 0, v1.MaxLimit: v1.MaxLimit, v1.MaxLimit + 1: v1.MaxLimit + 1, math.MaxInt: v1.MaxLimit + 1} {
		all := answers{}
		if complete, err := all.read(t.Context(), n.client, "", most); err != nil || len(all) != want || complete != (want > v1.MaxLimit) {
			t.Errorf("a budget of %d gives %d answers (%v, %v)", most, len(all), complete, err)
		}
	}
}

func TestWhichPairsWait(t *testing.T) {
	_, keys := new(history).plan("a:1 c:1, b:1, b:2, a:2")
	pair := func(first, second string, similarity float64) doubt {
		return doubt{first: first, second: second, Similarity: similarity, since: 5}
	}
	withDuplicates := func(d doubt, first, second bool) doubt {
		d.Duplicates = [2]bool{first, second}
		return d
	}
	rivals := []doubt{pair("a:1", "b:2", 0.5), pair("a:2", "b:1", 0.4)}
	for name, c := range map[string]struct {
		doubts []doubt
		answer storedAnswer
		want   string
	}{
		"the likeliest first":   {[]doubt{pair("a:2", "b:1", 0.5), pair("a:1", "b:2", 0.5), pair("a:1", "b:1", 0.5), pair("a:2", "b:2", 0.9)}, storedAnswer{}, "a:2?b:2 a:1?b:1 a:1?b:2 a:2?b:1 "},
		"one for two rows":      {[]doubt{pair("a:1", "b:1", 0.5), pair("b:1", "c:1", 0.6)}, storedAnswer{}, "b:1?c:1 "},
		"within one row":        {[]doubt{pair("a:1", "c:1", 0.5)}, storedAnswer{}, ""},
		"a record is gone":      {[]doubt{pair("a:1", "b:9", 0.5)}, storedAnswer{}, ""},
		"the rows are apart":    {[]doubt{pair("a:1", "b:1", 0.5)}, storedAnswer{Answer{"b:1", "c:1", false}, 1}, ""},
		"others are apart":      {rivals, storedAnswer{Answer{"a:1", "b:1", false}, 6}, "a:1?b:2 a:2?b:1 "},
		"the places are filled": {rivals, storedAnswer{Answer{"a:1", "b:1", true}, 6}, ""},
		"they were before":      {rivals, storedAnswer{Answer{"a:1", "b:1", true}, 5}, "a:1?b:2 a:2?b:1 "},
		"a has duplicates":      {[]doubt{withDuplicates(rivals[0], true, false), withDuplicates(rivals[1], true, false)}, storedAnswer{Answer{"a:1", "b:1", true}, 6}, "a:2?b:1 "},
		"b has duplicates":      {[]doubt{withDuplicates(rivals[0], false, true), withDuplicates(rivals[1], false, true)}, storedAnswer{Answer{"a:1", "b:1", true}, 6}, "a:1?b:2 "},
	} {
		doubts, got := map[string]doubt{}, ""
		for _, d := range c.doubts {
			doubts[assertion.PairSubject(d.first, d.second)] = d
		}
		for _, d := range (answers{"pair": c.answer}).waiting(doubts, keys) {
			got += d.first + "?" + d.second + " "
		}
		same(t, name, got, c.want)
	}
}
