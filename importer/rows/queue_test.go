package rows

import (
	"fmt"
	"strings"
	"testing"
)

func (n *fakeNode) queue() Queue {
	queue, err := Waiting(n.t.Context(), n.client)
	if err != nil {
		n.t.Fatal(err)
	}
	return queue
}

func TestLoadsOfTheSameFilesProposeThePairsThatDidNotFit(t *testing.T) {
	const names = "Alderminster Birchington Coldharbour Dunmow Elmstead Farnley Glossop Hexham Ilkley Jarrow Newport Sutton Weston Newport Sutton Weston"
	file := "id,name"
	for i, name := range strings.Fields(names) {
		file += fmt.Sprintf("|%d,%s", i, name)
	}
	n := newFakeNode(t)
	report := n.load(byName(), file, file)
	if report.More == 0 || n.queue().More != report.More {
		t.Fatalf("the load says that %d pairs are still to come, and the queue %d", report.More, n.queue().More)
	}
	if again := n.load(byName(), file, file); again.Changed || again.More != report.More {
		t.Errorf("a load without answers gives %+v", again)
	}
	for round := 0; report.Waiting > 0 && round < 10; round++ {
		var given []Answer
		for _, p := range n.queue().Pairs {
			given = append(given, Answer{p.A.Name, p.B.Name, p.A.ID == p.B.ID})
		}
		if _, err := n.give(given...); err != nil {
			t.Fatal(err)
		}
		report = n.load(byName(), file, file)
	}
	same(t, "the rows, the waiting pairs and those to come", []int{report.Rows, report.Waiting, report.More, n.queue().More}, []int{16, 0, 0, 0})
	same(t, "another load", n.load(byName(), file, file).Changed, false)
}

func TestATiedPairNamesTheRecordThatFitsJustAsWell(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "id,name|1,Newport|2,Sutton", "id,name|1,Newport|2,Newport|3,Sutton|4,Sutton")
	var got []string
	for _, p := range n.queue().Pairs {
		for _, rival := range p.Rivals {
			got = append(got, fmt.Sprintf("%s?%s or %s", p.A.Name, p.B.Name, rival.Name))
		}
	}
	// The pair of a:2 and b:4 does not fit into the queue.
	same(t, "the rivals", got, []string{"a:1?b:1 or b:2", "a:1?b:2 or b:1", "a:2?b:3 or b:4"})
	for _, claim := range n.claims {
		if strings.Contains(string(claim.SourceMetadata), "b:") {
			t.Errorf("the metadata %s names a record, and would outlast its erasure", claim.SourceMetadata)
		}
	}
}

func TestWhichRivalsAreShown(t *testing.T) {
	n := newFakeNode(t)
	n.fill("a:1, b:1 c:1, c:2, b:2 d:2, b:3, b:4")
	l := newLayout(n.stored)
	for tied, want := range map[string]string{
		"b:1 c:1 b:gone":  "",
		"c:2 b:2 d:2":     "b:2 c:2 ",
		"c:2 b:2 b:3 b:4": "b:2 b:3 b:4 ",
	} {
		partners := []partner{{"b:4", 0.4}} // which is far less similar than the pair
		for name := range strings.FieldsSeq(tied) {
			partners = append(partners, partner{name, 0.8})
		}

		got := ""
		for _, r := range l.rivals(Pair{A: l.record("a:1"), B: l.record("b:1"), Similarity: 0.9}, map[string][]partner{"a:1": partners}) {
			got += r.Name + " "
		}
		same(t, tied, got, want)
	}
}
