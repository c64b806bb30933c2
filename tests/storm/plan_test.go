package storm

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// cast draws what a plan is made from.
func cast(t *rapid.T) (seed uint64, count, nodes int, kinds []string) {
	for _, name := range Kinds() {
		if rapid.Bool().Draw(t, name) {
			kinds = append(kinds, name)
		}
	}
	if len(kinds) == 0 {
		kinds = []string{"kill"}
	}
	return rapid.Uint64().Draw(t, "seed"), rapid.IntRange(0, 60).Draw(t, "count"), rapid.IntRange(fewestNodes, mostNodes).Draw(t, "nodes"), kinds
}

func TestASeedAlwaysGivesTheSamePlan(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seed, count, nodes, kinds := cast(t)
		one, err := Plan(seed, count, nodes, kinds)
		other, otherErr := Plan(seed, count, nodes, kinds)
		if (err == nil) != (otherErr == nil) || !slices.Equal(one, other) {
			t.Fatalf("%v, %v\n%v, %v", one, err, other, otherErr)
		}
	})
}

// TestNoPlanLeavesTheModel counts by itself who takes part.
func TestNoPlanLeavesTheModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seed, count, nodes, kinds := cast(t)
		plan, err := Plan(seed, count, nodes, kinds)
		if err != nil {
			return // such as one removal after the other
		}
		member := map[int]bool{}
		for n := range nodes {
			member[n+1] = true
		}
		aged := map[int]bool{} // has an older copy of its disk
		struck := map[int]effect{}
		drawn := 0
		for i, e := range plan {
			_, known := struck[e.Node]
			if e.Fault == repair {
				if !known {
					t.Fatalf("event %d repairs a node that nothing is wrong with: %v", i, plan)
				}
				delete(struck, e.Node)
				delete(aged, e.Node)
			} else {
				drawn++
				if known {
					t.Fatalf("event %d strikes a node that is not repaired: %v", i, plan)
				}
				if e.Fault == "older-copy" {
					aged[e.Node] = true
				}
				if kindOf(e.Fault).network && len(aged) > 0 {
					t.Fatalf("event %d disturbs the network while a node has an older copy: %v", i, plan)
				}
				if kindOf(e.Fault).trial && (len(struck) > 0 || e.Overlaps) {
					t.Fatalf("event %d is a trial that does not have a well cluster to itself: %v", i, plan)
				}
				of := kindOf(e.Fault).effect
				if member[e.Node] == (of == joins) {
					t.Fatalf("event %d: a newcomer must be new, and nobody else: %v", i, plan)
				}
				switch of {
				case transient:
				case leaves:
					delete(member, e.Node)
				default:
					member[e.Node] = true
					struck[e.Node] = of
				}
			}
			var lost, lessThanBefore int
			voters := len(member)
			for _, what := range struck {
				if what == joins {
					voters-- // perhaps
				} else {
					lost++ // also who has been replaced and has not caught up
				}
				if what == forgets || what == rejoins {
					lessThanBefore++
				}
			}
			if voters < nodes {
				t.Fatalf("event %d leaves %d voters: %v", i, voters, plan)
			}
			if minority := (voters - 1) / 2; lessThanBefore > minority || lost > minority && lessThanBefore > 0 {
				t.Fatalf("after event %d, %d of %d voters are gone, and %d have forgotten: %v", i, lost, voters, lessThanBefore, plan)
			} else if lost > minority && e.Writes > 0 {
				t.Fatalf("event %d waits for writes without a majority: %v", i, plan)
			}
		}
		if len(struck) > 0 || drawn != count {
			t.Fatalf("%d faults, want %d; not repaired: %v", drawn, count, struck)
		}
	})
}

func TestHalfOfTheFaultsAreInTheNetworkAndProgressIsCheckedAfterThem(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seed, count, nodes, _ := cast(t)
		plan, err := Plan(seed, count, nodes, Kinds())
		if err != nil {
			t.Fatal(err)
		}
		inNetwork := 0
		for _, e := range plan {
			if e.Fault == repair || !kindOf(e.Fault).network {
				continue
			}
			inNetwork++
			if !kindOf(e.Fault).trial && (e.Lasts <= 0 || e.Overlaps == (e.Writes > 0)) {
				t.Fatalf("%v: a network fault must end, and be followed by writes unless the next event overlaps it", e)
			}
		}
		if want := (count + 1) / 2; inNetwork != want {
			t.Fatalf("%d of %d faults are in the network, want %d", inNetwork, count, want)
		}
	})
}

func TestPlanRefusesWhatItCannotDraw(t *testing.T) {
	for _, c := range []struct {
		nodes int
		kinds []string
		want  string
	}{
		{2, Kinds(), "choose 3 to 5"},
		{6, Kinds(), "choose 3 to 5"},
		{3, nil, "no kind of fault is given"},
		{3, []string{"kill", "flood"}, `"flood" is no kind of fault`},
		{3, []string{"loss", "remove"}, "does not bear"},
	} {
		if _, err := Plan(1, 10, c.nodes, c.kinds); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%d nodes, %v: %v, want %q", c.nodes, c.kinds, err, c.want)
		}
	}
}
