package rows

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// loadGoods is loadPeople for records with a name and a barcode.
func (n *fakeNode) loadGoods(edition string) {
	n.t.Helper()
	var files []string
	for records := range strings.SplitSeq(edition, ";") {
		files = append(files, "id,name,barcode|1,Fennel tea,B1|2,Spelt loaf,B2|"+strings.TrimSpace(records))
	}

	spec := Spec{By: []string{"name"}, Code: []string{"barcode"}}
	n.load(spec, files...)
	if n.load(spec, files...).Changed {
		n.t.Errorf("loading %q again changes something", edition)
	}
}

func TestCodesBetweenEditions(t *testing.T) {
	const plum, pear = "5,Old Orchard fine plum jam,X", "5,Old Orchard fine pear jam,Y"
	for name, c := range map[string]struct {
		editions []string
		// holders have the first key of a:5 in the end, and ifSame once the first pair is answered so.
		holders, pairs, ifSame string
	}{
		"a new name":              {editions: []string{plum, "5,Powidl,X"}, holders: "a:5"},
		"a new id and name":       {editions: []string{plum, "9,Powidl,x"}, holders: "a:9"},
		"the old id is reused":    {editions: []string{plum, "9,Powidl,X|" + pear}, holders: "a:9"},
		"in both sources":         {editions: []string{plum + ";" + plum, "9,Powidl,X; 8,Damson spread,X"}, holders: "a:9 b:8"},
		"in another source":       {editions: []string{plum + ";", "; 8,Powidl,X"}, holders: "b:8"},
		"after a gap":             {editions: []string{plum, "", "9,Powidl,X"}, holders: "a:9"},
		"the same id after a gap": {editions: []string{plum, "", "5,Powidl,X"}, holders: "a:5"},
		"back to the old id":      {editions: []string{plum, "9,Powidl,X", "5,Damson spread,X"}, holders: "a:5"},
		"many are renamed":        {editions: []string{plum + "|6,Oats,O|7,Rice,R", "5,Powidl,X|6,Hafer,O|7,Basmati,R"}, holders: "a:5"},
		"a corrected code":        {editions: []string{plum, "5,OLD ORCHARD fine plum jam,Y"}, holders: "a:5"},
		"the code of its row":     {editions: []string{plum + "; 5,Old Orchard fine plum jam,Y", pear + "; 5,Old Orchard fine plum jam,Y"}, holders: "a:5 b:5"},
		"two have the code now":   {editions: []string{plum, "8,Powidl,X|9,Mustard,X"}},
		"two had the code":        {editions: []string{plum + "|6,Mustard,X", "9,Powidl,X"}},
		"a placeholder":           {editions: []string{"5,Mustard,N/A", "9,Powidl,N/A"}},

		"another code and name": {[]string{plum, pear}, "", "a:5?a:5@before-2", "a:5"},
		"in one of three":       {[]string{plum + ";" + plum + ";" + plum, pear + ";" + plum + ";" + plum}, "b:5 c:5", "a:5?b:5", "a:5 b:5 c:5"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newFakeNode(t)
			n.loadGoods(c.editions[0])
			key := n.keyOf("a:5")
			for _, edition := range c.editions[1:] {
				n.loadGoods(edition)
			}
			same(t, "the key", n.holders(key), c.holders)
			same(t, "the pairs", strings.Join(n.waiting(), " "), c.pairs)
			if c.pairs == "" {
				return
			}

			first, second, _ := strings.Cut(c.pairs, "?")
			_, err := n.give(Answer{first, second, true})
			n.loadGoods("4,Sea salt,B4|" + c.editions[len(c.editions)-1])
			same(t, "the key after the answer", n.holders(key)+message(err), c.ifSame)
		})
	}
}

func TestCodesBetweenEditionsWithoutIDs(t *testing.T) {
	n := newFakeNode(t)
	load := func(record string) {
		n.load(Spec{By: []string{"name"}, Code: []string{"barcode"}},
			"name,barcode,maker|Fennel tea,B1,Herb Garden|Spelt loaf,B2,Stone Mill|"+record+",Wachau Valley Fruit Growers Cooperative of Lower Austria")
	}
	load("Powidl,X")
	record := "a:" + digest([]string{"Powidl", "X"})
	key := n.keyOf(record)

	load("Old Orchard fine plum jam,X")
	same(t, "the key under a new name", n.holders(key), record)

	load("Old Orchard fine plum jams,Y")
	same(t, "the key under a new code and name", n.holders(key), "")
	pairs := n.waiting()
	if len(pairs) != 1 {
		t.Fatalf("the pairs are %v", pairs)
	}

	first, second, _ := strings.Cut(pairs[0], "?")
	_, err := n.give(Answer{first, second, true})
	same(t, "the key after the answer", n.holders(key)+message(err), "a:"+digest([]string{"Old Orchard fine plum jams", "Y"}))
}

func TestEachCodeKeepsItsKeyThroughRandomEditions(t *testing.T) {
	for seed, goods := range []int{3, 5, 8, 13, 21, 4 * fewLookups} {
		random := rand.New(rand.NewPCG(uint64(seed), 5))
		n := newFakeNode(t)
		keys := map[int]string{}
		for edition := range 4 {
			var lines []string
			ids := map[int]int{}
			for code := range goods {
				if random.IntN(3) > 0 {
					ids[code] = 10 + 3*code + random.IntN(3)
					lines = append(lines, fmt.Sprintf("%d,n%x,C%d", ids[code], random.Uint32(), code))
				}
			}
			n.loadGoods(strings.Join(lines, "|"))

			for code, id := range ids {
				key := n.keyOf(fmt.Sprint("a:", id))
				if keys[code] != "" && keys[code] != key {
					t.Fatalf("seed %d, edition %d: C%d had the key %s, and has %s", seed, edition, code, keys[code], key)
				}
				keys[code] = key
			}
		}
	}
}
