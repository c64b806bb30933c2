package rows

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
)

func TestValuesThatTheJobCallsEqualAreEqualInBy(t *testing.T) {
	const others = "id,name,club|1,Adeline Varga,11|2,Boris Tennant,250|3,Cosima Wendt,3000|"
	number := func(unit, tolerance string) func(*fakeNode) {
		return func(n *fakeNode) {
			n.predicates = []*assertion.Schema{{Name: "club", Type: assertion.TypeNumber, Unit: unit, Tolerance: tolerance}}
		}
	}
	for name, c := range map[string]struct {
		a, b, rows string
		declare    func(*fakeNode)
	}{
		"an alias": {"4,Ng,Spurs", "4,Ng,Tottenham Hotspur", "a:4 b:4", func(n *fakeNode) { n.clubs = importer.Entities{"Spurs": "Tottenham Hotspur"} }},
		"a unit":   {"4,Ng,2 km|5,Ng,7 km", "4,Ng,7000 m|5,Ng,2000 m", "a:4 b:5", number("m", "")},
	} {
		n, spec := newFakeNode(t), Spec{By: []string{"name", "club"}}
		n.load(spec, others+c.a, others+c.b)
		same(t, "without "+name, n.holders(n.keyOf("a:4")), "a:4")
		c.declare(n)
		n.load(spec, others+c.a, others+c.b)
		same(t, "with "+name, n.holders(n.keyOf("a:4")), c.rows)
		same(t, "another load changes something", n.load(spec, others+c.a, others+c.b).Changed, false)
	}
}

func TestARecordThatTakesAnEqualValueKeepsItsKey(t *testing.T) {
	n := newFakeNode(t)
	n.load(byName(), "id,name|1,Deutschland|2,Peru")
	key := n.keyOf("a:1")
	n.load(byName(), "id,name|1,Germany|2,Peru")
	same(t, "the key", n.holders(key), "a:1")
}

func TestAddingACodeJoinsTheRowsThatShareOne(t *testing.T) {
	n, files := newFakeNode(t), []string{"id,name,iata|1,Vienna,VIE|2,Rye,", "id,name,iata|1,Wien,vie|2,Zug,"}
	n.load(byName(), files...)
	n.load(Spec{By: []string{"name"}, Code: []string{"iata"}}, files...)
	same(t, "the rows", n.rows(), "a:1 b:1, a:2, b:2")
}
