package index

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func withAliases(name string, aliases ...string) *assertion.Schema {
	slices.Sort(aliases)
	return &assertion.Schema{Name: name, Aliases: aliases, Values: assertion.ValuesOne}
}

// ownersOf resolves some names, and checks that each result is valid and the same under all of its names.
func ownersOf(t *testing.T, v *View, names ...string) map[string]*assertion.Schema {
	t.Helper()
	owners := map[string]*assertion.Schema{}
	for _, name := range names {
		d, err := v.Predicate(name)
		if err != nil {
			t.Fatal(err)
		}
		if d != nil {
			owners[name] = d.Entry
		}
	}

	for name, d := range owners {
		if err := d.Validate(); err != nil || !d.Has(name) {
			t.Fatalf("%s belongs to %v: %v", name, d.Names(), err)
		}
		for _, other := range d.Names() {
			if !reflect.DeepEqual(owners[other], d) {
				t.Fatalf("%s belongs to %+v, but %s to %+v", name, d, other, owners[other])
			}
		}
	}
	return owners
}

func TestAPredicateThatBecomesAnAliasBringsItsAliasesAlong(t *testing.T) {
	s := newLedger(t)
	s.store(withAliases("hue", "tint"), withAliases("colour", "hue"), withAliases("shade", "tint"),
		&assertion.Schema{Name: "colour", Values: assertion.ValuesOne, Removed: true})
	for i, want := range []string{"[hue tint]", "[colour hue tint]", "[colour hue]", "[hue]"} {
		expect(t, fmt.Sprint(ownersOf(t, s.viewAt(uint64(i+1)), "hue", "tint", "colour", "shade")["hue"].Names()), want)
	}
}

func TestALongChainOfAliasesGivesAValidDescription(t *testing.T) {
	s := newLedger(t)
	names := []string{"p0"}
	for i := 1; i <= maxPredicateNames+1; i++ {
		names = append(names, fmt.Sprint("p", i))
		s.store(withAliases(names[i], names[i-1]))
		if len(names) >= maxPredicateNames {
			expect(t, fmt.Sprint(len(ownersOf(t, s.viewAt(0), names...))), fmt.Sprint(maxPredicateNames))
		}
	}
}

func TestRandomDescriptionsChangeOnlyTheAffectedNames(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	names := []string{"a", "b", "c", "d", "e", "f", "g", "h"}
	s := newLedger(t)
	var before map[string]*assertion.Schema
	for step := range uint64(300) {
		random.Shuffle(len(names), reflect.Swapper(names))
		p := withAliases(names[0], slices.Clone(names[1:1+random.IntN(3)])...)
		p.Description = fmt.Sprint(step)
		p.Removed = random.IntN(4) == 0
		s.store(p)

		v := s.viewAt(0)
		affected, err := v.AffectedNames(p, assertion.Position{Index: step + 1})
		if err != nil {
			t.Fatal(err)
		}
		after := ownersOf(t, v, names...)
		for _, name := range names {
			if p.Has(name) && !p.Removed && after[name].Name != p.Name {
				t.Fatalf("step %d: after %v, %s belongs to %s", step, p.Names(), name, after[name].Name)
			}
			if !reflect.DeepEqual(before[name], after[name]) && !slices.Contains(affected, name) {
				t.Fatalf("step %d: %s has changed, but is not among %v", step, name, affected)
			}
		}
		before = after
	}
}
