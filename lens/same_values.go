package lens

import (
	"maps"

	"github.com/stemedb/stemedb/assertion"
)

// SameValues reports whether two lists have the same values, in any order. Values are the same if
// they count as one on the input's question, as "42 days" and "6 weeks" do.
func (in *Input) SameValues(a, b []Value) bool {
	type saying struct {
		object assertion.ObjectValue
		denied bool
	}
	surplus := map[saying]int{} // of a over b
	for _, v := range a {
		surplus[saying{v.Object, v.Denied}]++
	}
	for _, v := range b {
		surplus[saying{v.Object, v.Denied}]--
	}
	maps.DeleteFunc(surplus, func(_ saying, n int) bool { return n == 0 })

	var rest []assertion.ValueTally
	indexOf := map[assertion.ObjectValue]int{}
	for _, list := range [][]Value{a, b} {
		for _, v := range list {
			if _, known := indexOf[v.Object]; !known && surplus[saying{v.Object, v.Denied}] != 0 {
				indexOf[v.Object], rest = len(rest), append(rest, assertion.ValueTally{Object: v.Object})
			}
		}
	}
	roots, joined := in.Rules.pairJoiner(in.Grouping, in.Rules.version())(rest), map[saying]int{}
	for s, n := range surplus {
		joined[saying{rest[roots[indexOf[s.object]]].Object, s.denied}] += n
	}
	for _, n := range joined {
		if n != 0 {
			return false
		}
	}
	return true
}
