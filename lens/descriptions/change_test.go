package descriptions_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func holding(t *testing.T, schemas string) *querytest.Fixture {
	f := querytest.Empty(t)
	for text := range strings.SplitSeq(schemas, ";") {
		f.Write(schema(t, text))
	}
	return f
}

func TestWhatAChangeMakesOfASchema(t *testing.T) {
	for _, c := range []struct{ name, stored, change, want string }{
		{"the rest stays", "a values=many prefer=x", `{"name":"a","loose_text":true}`, "a values=many prefer=x loose_text"},
		{"null clears", "a type=number unit=m prefer=x lens=recency", `{"name":"a","unit":null,"prefer":null,"lens":null}`, "a type=number"},
		{"a constraint has many values", "a", `{"name":"requires","decay":"none"}`, "requires values=many decay=none"},
		{"a text drops what numbers have", "a type=number unit=m tolerance=1 allow=<5 decay=none", `{"name":"a","type":"text"}`, "a type=text decay=none"},
		{"an integer keeps it", "a type=number unit=m allow=<5", `{"name":"a","type":"integer"}`, "a type=integer unit=m allow=<5"},
		{"a number drops what texts have", "a loose_text allow=red", `{"name":"a","type":"number"}`, "a type=number"},
		{"an order goes with its values", "a allow=low,high ordered", `{"name":"a","allow":null}`, "a"},
		{"other values keep the order", "a allow=low,high ordered", `{"name":"a","allow":["s","m"]}`, "a allow=s,m ordered"},
		{"an order without values", "a", `{"name":"a","ordered":true}`, ""},
		{"a lasting fact has no rivals", "a changes rivals_within=1h", `{"name":"a","changes":false}`, "a"},
		{"a renaming", "old type=number unit=m values=many prefer=x", `{"name":"new","aliases":["old"]}`, "new aliases=old type=number unit=m values=many prefer=x"},
		{"under an old name", "old; new aliases=old type=code", `{"name":"old","decay":"none"}`, "new aliases=old type=code decay=none"},
		{"an old name only adds aliases", "new aliases=old,x", `{"name":"old","aliases":["y"]}`, "new aliases=old,x,y"},
		{"a renaming back", "old prefer=x; new aliases=old type=code", `{"name":"old","aliases":["new"]}`, "old aliases=new type=code"},
		{"a unit for a text", "a type=text", `{"name":"a","unit":"m"}`, ""},
		{"a text with a unit", "a type=number", `{"name":"a","type":"text","unit":"m"}`, ""},
		{"many values that change", "a values=many", `{"name":"a","changes":true}`, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := holding(t, c.stored)
			name, fields, err := descriptions.DecodeChange([]byte(c.change))
			if err != nil {
				t.Fatal(err)
			}

			p, err := descriptions.Apply(name, fields, reading(f))
			if (err != nil) != (c.want == "") {
				t.Fatalf("got %+v, %v", p, err)
			}
			if err != nil {
				return
			}

			f.Write(p)
			known, err := reading(f)(name)
			if err != nil || !reflect.DeepEqual(known.Description, schema(t, c.want)) {
				t.Errorf("got %+v, %v", known.Description, err)
			}
		})
	}
}

// Whatever overlaps there are, a change of one field changes nothing else for any name.
func TestAChangeTouchesOnlyItsField(t *testing.T) {
	kindtest.EachSeed(t, 8, func(t *testing.T, seed uint64) {
		f, names := querytest.Empty(t), []string{"a", "b", "c", "d"}
		h := historytest.New(f, seed, kindtest.Profile{Predicates: names, Weights: map[string]int{"schema": 200, "renaming": 50}})
		others := func() (all []descriptions.Fields) {
			for _, name := range names {
				known, err := reading(f)(name)
				if err != nil {
					t.Fatal(err)
				}
				fields := descriptions.FieldsOf(assertion.DescriptionOf(name, known.Description))
				delete(fields, "decay")
				all = append(all, fields)
			}
			return all
		}

		for range 8 {
			h.Steps(4)
			before := others()
			p, err := descriptions.Apply(kindtest.Pick(h.Random, names...), descriptions.Fields{"decay": "7d"}, reading(f))
			if err != nil {
				t.Fatal(err)
			}

			f.Write(p)
			if after := others(); !reflect.DeepEqual(before, after) {
				t.Fatalf("the schemas were %v, and are %v", before, after)
			}
		}
	})
}

func TestWhichNamesGetAnotherUnit(t *testing.T) {
	const feet, metres = " type=number unit=[ft_i]", " type=number unit=m"
	for _, c := range []struct{ name, stored, written, want string }{
		{"another unit", "a aliases=b" + feet, "a aliases=b" + metres, "a b"},
		{"a first unit", "a type=number", "a" + metres, ""},
		{"a cleared unit", "a aliases=b" + feet, "a aliases=b", ""},
		{"an alias", "a" + feet, "b aliases=a" + metres, "a"},
		{"an alias that loses its unit", "a" + feet, "b aliases=a", "a"},
		{"an alias that brings another", "a aliases=x" + feet, "b aliases=a" + metres, "a x"},
		{"an alias without the others", "a aliases=x" + feet, "b aliases=x" + metres, "x"},
		{"a released alias", "a" + feet + "; b aliases=a" + metres, "b" + metres, "a"},
		{"a removal that releases one", "a" + feet + "; b aliases=a" + metres, "b removed", "a"},
		{"a removal", "a" + feet, "a removed", ""},
		{"a schema that a later one takes over", "x" + feet, "a aliases=x" + metres + "; b aliases=a" + feet, ""},
		{"an alias of a schema that is taken over", "x" + feet, "a aliases=x" + feet + "; b aliases=a" + metres, "x"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var written []*assertion.Schema
			for text := range strings.SplitSeq(c.written, ";") {
				written = append(written, schema(t, text))
			}
			moves, err := descriptions.Moves(written, reading(holding(t, c.stored)))

			var names []string
			for _, m := range moves {
				if harms := m.Harms(false); harms != nil && harms(assertion.Number(5)) {
					names = append(names, m.Name)
				}
			}
			if err != nil || !slices.Equal(names, strings.Fields(c.want)) {
				t.Errorf("got %q, %v", names, err)
			}
		})
	}
}

func TestWhatAFileMakesOfASchema(t *testing.T) {
	for _, c := range []struct{ name, stored, change, stale, want string }{
		{"the rest stays", "a values=many prefer=x", `{"name":"a","type":"text"}`, "", "a values=many prefer=x type=text"},
		{"its own field is cleared", "a changes decay=none", `{"name":"a","values":"many"}`, "changes", "a values=many decay=none"},
		{"with what depends on it", "a type=number unit=m", `{"name":"a"}`, "type unit", "a"},
		{"unless that is another's", "a type=number unit=m tolerance=1", `{"name":"a"}`, "type tolerance", "a type=number unit=m"},
		{"an order stays", "a allow=x,y ordered", `{"name":"a","allow":["x","y","z"]}`, "allow", "a allow=x,y,z ordered"},
		{"and goes with its values", "a allow=x,y ordered", `{"name":"a"}`, "allow", "a"},
		{"a renaming", "old values=many", `{"name":"new","aliases":["old"]}`, "", "new aliases=old values=many"},
		{"an alias keeps its own schema", "old type=code; new aliases=old", `{"name":"old","decay":"none"}`, "", "old type=code decay=none"},
		{"a lost alias stays lost", "a aliases=x,y; b aliases=x", `{"name":"a","decay":"none"}`, "", "a aliases=y decay=none"},
		{"another's many values do not change", "a values=many", `{"name":"a","changes":true}`, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := holding(t, c.stored)
			name, fields, err := descriptions.DecodeChange([]byte(c.change))
			if err != nil {
				t.Fatal(err)
			}

			p, err := descriptions.Patch(name, fields, strings.Fields(c.stale), reading(f))
			if (err != nil) != (c.want == "") {
				t.Fatalf("got %+v, %v", p, err)
			}
			if err != nil {
				return
			}

			f.Write(p)
			known, err := reading(f)(name)
			if err != nil || !reflect.DeepEqual(known.Description, schema(t, c.want)) {
				t.Errorf("got %+v, %v", known.Description, err)
			}
		})
	}
}
