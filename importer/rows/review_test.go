package rows

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func (n *fakeNode) give(given ...Answer) (*Changes, error) {
	return Decide(n.t.Context(), n.client, given, Author{})
}

func TestWaitingPairsAndTheirCursors(t *testing.T) {
	n := newFakeNode(t)
	none, err := Waiting(t.Context(), n.client)
	if len(none.Pairs) > 0 || err != nil || len(n.requests) != 1 {
		t.Errorf("an empty cluster gives %#v and %v after the requests %v", none, err, n.requests)
	}
	keys := n.fill("a:1, b:1, b:2, b:3")
	for i, d := range []doubt{{Chance: 0.3, Similarity: 0.9}, {Chance: 0.5, Similarity: 0.75}, {Chance: 0.5, Similarity: 0.5}} {
		d.first, d.second, d.Reason = "a:1", fmt.Sprint("b:", i+1), "why"
		n.propose("s", d)
	}
	all := n.queue().Pairs
	same(t, "the order", n.waiting(), []string{"a:1?b:2", "a:1?b:3", "a:1?b:1"})
	same(t, "the likeliest", all[0], Pair{A: Record{"a:1", "a", "1", keys["a:1"]}, B: Record{"b:2", "b", "2", keys["b:2"]}, Similarity: 0.75, Reason: "why", Chance: 0.5})
	n.decide("a:1", "b:3", false)
	left := n.queue().Pairs
	for cursor, want := range map[string][]Pair{"": {all[0], all[2]}, all[0].Cursor(): {all[0], all[2]}, all[1].Cursor(): all[2:], all[2].Cursor(): all[2:]} {
		same(t, cursor, From(left, cursor), want)
	}
}

func TestTheRecordsOfARowAndTheirValues(t *testing.T) {
	n := newFakeNode(t)
	_, keys := n.arrange("a:* a:gone b:1")
	n.state("notes", "a:*", assertion.RecordPredicate, assertion.Text("2 0 r v -"), nil)
	n.state("notes", "b:1", assertion.RecordPredicate, assertion.Text("1 1 r v -"), nil)
	key := keys["b:1"]
	for name, want := range map[string][]Record{key: {{"b:1", "b", "1", key}, {"a:*", "a", "*", key}}, "Paris": {}} {
		got, err := Records(t.Context(), n.client, name)
		same(t, name+message(err), got, want)
	}
	n.state("a", "a:*", "name", assertion.Text("Ayr"), nil)
	n.state("a", "a:*", "name", assertion.Number(1e6), nil)
	n.state("a", "a:gone", "name", assertion.Text("Rye"), nil)
	values, err := Values(t.Context(), n.client, "a:*")
	same(t, "the values"+message(err), values, map[string][]string{"name": {"Ayr", "1000000"}})
}

func TestAnswersChangeRowsAtOnceAndAreStoredOnce(t *testing.T) {
	n := newFakeNode(t)
	keys := n.fill("a:1, b:1")
	changes, err := Decide(t.Context(), n.client, []Answer{{"b:1", "a:1", true}, {"a:1", "b:1", true}}, Author{By: "Ann", Reason: "same address"})
	same(t, "a merge"+message(err), changes, &Changes{Joined: []Change{{keys["a:1"], []string{"a:1", "b:1"}, []string{keys["b:1"]}}}})
	changes, err = n.give(Answer{"a:1", "b:1", true})
	same(t, "the same again"+message(err), changes, &Changes{})
	changes, err = Part(t.Context(), n.client, "b:1", Author{})
	same(t, "a split"+message(err), changes, &Changes{Parted: []Change{{n.keyOf("b:1"), []string{"b:1"}, []string{keys["a:1"]}}}})
	same(t, "the round of the new key", roundOf(n.keyOf("b:1")), 2)
	var stored []string
	for _, d := range n.decisions {
		stored = append(stored, fmt.Sprintf("%v, denied %v, by %q: %s", d.Value, d.Denied, d.By, d.Reason))
	}
	same(t, "the decisions", stored, []string{`→b:1, denied false, by "Ann": same address`, `→b:1, denied true, by "": compared the records`})
}

func TestRowsThatOneAnswerSplitsShareARound(t *testing.T) {
	n := newFakeNode(t)
	n.fill("a:1 b:1, a:2 b:2")
	n.count()
	_, err := n.give(Answer{"a:1", "b:1", false}, Answer{"a:2", "b:2", false})
	same(t, "the rounds"+message(err), []int{roundOf(n.keyOf("b:1")), roundOf(n.keyOf("b:2")), n.count()["/v1/concepts/aliases"]}, []int{2, 2, 1})
}

func TestWhyAnswersAreRefused(t *testing.T) {
	const unknown = " is no current record of a job that matches; a record is named SOURCE:ID, and stemectl names pairs row KEY lists those of a row"
	const apart = " are called the same, but other answers keep them apart, or their row would have more than 30 records; " +
		"change one of the answers, which stemectl names pairs part does for all of a record"
	n, full := newFakeNode(t), ""
	for i := range MaxRecords {
		full += fmt.Sprint(" f:", i)
	}
	n.fill("a:1, b:1, c:1," + full)
	n.write(assertion.Alias{Name: "p/a:1", Canonical: keyOfRound("p/", 1)})
	n.state("notes", "p/a:1", assertion.RecordPredicate, assertion.Text("1 0 r v -"), nil)
	n.decide("a:1", "c:1", false)
	for want, given := range map[string][]Answer{
		`"a:1" is named twice; a pair has two records`:                        {{"a:1", "a:1", true}},
		`"a:1" and "b:1" are called both same and different; keep one answer`: {{"a:1", "b:1", true}, {"b:1", "a:1", false}},
		`"b:9"` + unknown: {{"a:1", "b:9", false}},
		`"a:1" and "p/a:1" belong to jobs with different prefixes, so they cannot share a row`: {{"a:1", "p/a:1", true}},
		`"b:1" and "c:1"` + apart: {{"b:1", "c:1", true}, {"a:1", "b:1", true}},
	} {
		if _, err := n.give(given...); !errors.Is(err, ErrRefused) || err.Error() != "nothing was stored: "+want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	for record, want := range map[string]string{"a:1": `"a:1" is the only record of its row`, "a:9": `"a:9"` + unknown, n.keyOf("f:1"): `"` + n.keyOf("f:1") + `"` + unknown} {
		_, err := Part(t.Context(), n.client, record, Author{})
		same(t, record, message(err), "nothing was stored: "+want)
	}
	same(t, "the stored answers", len(n.decisions), 1)
}

func TestTheFasterOfTwoReviewersPrevails(t *testing.T) {
	n := newFakeNode(t)
	n.fill("a:1, a:2, b:1, b:2")
	n.before = func(r *http.Request) bool {
		if r.URL.Path == "/v1/decisions/batch" {
			n.decide("a:2", "b:2", false)
		}
		return true
	}
	changes, err := n.give(Answer{"a:1", "b:1", true}, Answer{"a:2", "b:2", true})
	same(t, "the error", message(err), `somebody has just answered on "a:2" and "b:2", and that stands unless you answer again; your other answers are stored`)
	same(t, "the rows", n.rows(), "a:1 b:1, a:2, b:2")
	same(t, "the merges", len(changes.Joined), 1)
}

func TestRowsThatSomebodyKeepsChangingAreTriedFiveTimes(t *testing.T) {
	for interferences, want := range map[int]string{3: "", 4: "the answers are stored, but the table may not show them until you give them again or load the job: " +
		"somebody else keeps changing these rows"} {
		n := newFakeNode(t)
		n.fill("a:1 b:1")
		n.before = func(r *http.Request) bool {
			if r.URL.Path == "/v1/concepts/a:1" && n.rows() == "a:1, b:1" && interferences > 0 {
				interferences--
				n.arrange("a:1 b:1")
			}
			return true
		}
		_, err := n.give(Answer{"a:1", "b:1", false})
		same(t, "the error", message(err), want)
	}
}

func fillWithNames(n *fakeNode, third string) {
	n.fill("a:1 b:1 c:1")
	for record, name := range map[string]string{"a:1": "Elkton Glass Museum", "b:1": "Ravenglass Pier", "c:1": third} {
		n.state("s", record, "name", assertion.Text(name), nil)
	}
}

func TestASplitLeavesEachOtherRecordWithTheOneItResembles(t *testing.T) {
	for third, want := range map[string]string{"Elkton Museum": "a:1 c:1, b:1", "Ravenglass": "a:1, b:1 c:1"} {
		n := newFakeNode(t)
		fillWithNames(n, third)
		_, err := n.give(Answer{"a:1", "b:1", false})
		same(t, third, n.rows()+message(err), want)
	}
}

func TestValuesAreReadOnlyToSplitARowOfThreeOrMore(t *testing.T) {
	for _, c := range []struct {
		rows   string
		answer Answer
	}{{"a:1 b:1", Answer{"a:1", "b:1", false}}, {"a:1 b:1 c:1", Answer{"a:1", "b:1", true}}, {"a:1 b:1 c:1, d:1", Answer{"a:1", "d:1", false}}} {
		n := newFakeNode(t)
		n.fill(c.rows)
		n.before = func(r *http.Request) bool { return !r.URL.Query().Has("aliases") }
		_, err := n.give(c.answer)
		same(t, c.rows, message(err), "")
	}
}

func TestAReviewThatFailsAnywhereSaysSoAndCanBeRepeated(t *testing.T) {
	failsAtEveryRequest(t, func(n *fakeNode) { fillWithNames(n, "Ravenglass") }, func(n *fakeNode) error {
		_, err := n.give(Answer{"a:1", "b:1", false})
		return err
	}, "a:1, b:1 c:1")
	failsAtEveryRequest(t, func(n *fakeNode) {
		n.fill("a:1, b:1")
		n.propose("s", doubt{first: "a:1", second: "b:1"})
	}, func(n *fakeNode) error {
		_, err := Waiting(t.Context(), n.client)
		return err
	}, "a:1, b:1")
}

func TestRepairFitsAllRowsToTheAnswers(t *testing.T) {
	prepare := func(n *fakeNode) {
		keys := n.fill("a:1, b:1, a:2 b:2, a:3, b:3")
		n.decide("a:1", "b:1", true)
		n.decide("a:2", "b:2", false)
		n.write(assertion.Alias{Name: "b:3", Canonical: keys["a:3"]}) // its older alias was not removed
	}
	const want = "a:1 b:1, a:2, a:3 b:3, b:2"
	failsAtEveryRequest(t, prepare, func(n *fakeNode) error { return repair(t.Context(), n.client) }, want)
	n := newFakeNode(t)
	same(t, "without answers", message(repair(t.Context(), n.client)), "")
	same(t, "without answers", n.count(), map[string]int{"/v1/decisions/history": 1})
	prepare(n)
	same(t, "the error", message(repair(t.Context(), n.client)), "")
	same(t, "the aliases of b:3", strings.Count(strings.Join(aliasesOf(n.stored), " "), "b:3"), 1)
	n.count()
	same(t, "the error", message(repair(t.Context(), n.client)), "")
	same(t, "once all rows fit", n.count()["/v1/concepts/NAME"], 0)
}

func TestManyRowsAreListedUnlessTheListIsFarLonger(t *testing.T) {
	const lookup, aliases, answers = "/v1/concepts/NAME", "/v1/concepts/aliases", "/v1/decisions/history"
	for _, c := range []struct {
		pairs, others int
		want          map[string]int
	}{
		{fewLookups / 2, 0, map[string]int{lookup: 32, answers: 32}},
		{fewLookups/2 + 1, 0, map[string]int{aliases: 1, answers: 1}},
		{fewLookups/2 + 1, v1.MaxLimit, map[string]int{aliases: 2, answers: 2}},
		{fewLookups/2 + 1, 2 * v1.MaxLimit, map[string]int{aliases: 2, lookup: 34, answers: 2 + 34}},
	} {
		n := newFakeNode(t)
		for i := range c.others {
			n.stored = append(n.stored, v1.Alias{Alias: assertion.Alias{Name: fmt.Sprint("name ", i), Canonical: "other"}})
		}
		var rows []string
		for i := range c.pairs {
			rows = append(rows, fmt.Sprintf("a:%d, b:%[1]d", i))
			n.propose("s", doubt{first: fmt.Sprint("a:", i), second: fmt.Sprint("b:", i)})
		}
		n.fill(strings.Join(rows, ","))
		n.decide("a:0", "b:0", false)
		for range c.others {
			n.decide("x:1", "y:1", false)
		}
		waiting, err := Waiting(t.Context(), n.client)
		c.want["/v1/query"] = 1
		same(t, fmt.Sprint(c.pairs, " pairs beside ", c.others), n.count(), c.want)
		same(t, "the waiting pairs"+message(err), len(waiting.Pairs), c.pairs-1)
	}
}

func TestARowIsLookedUpOnceAndOnlyItsRecordsHaveAnswers(t *testing.T) {
	n := newFakeNode(t)
	longest := "b:" + strings.Repeat("x", assertion.MaxRecordNameBytes-2)
	n.arrange("a:1, a:2")
	n.arrange("a:1 a:2 " + longest + "x " + longest)
	n.decide(longest, "c:1", false)
	l, entities, err := lookUpRows(t.Context(), n.client, []string{"x:unknown", "a:1", "a:2"})
	if err != nil || len(entities) != 1 {
		t.Fatalf("got %v and %v", entities, err)
	}
	found, err := l.readAnswers(t.Context(), n.client)
	same(t, "the answers"+message(err), len(found), 1)
	same(t, "the requests", n.count(), map[string]int{"/v1/concepts/NAME": 2, "/v1/decisions/history": 3})
}
