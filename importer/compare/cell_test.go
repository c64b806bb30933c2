package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
)

// storedCell is what a cluster has of one cell, newest first.
type storedCell []storedClaim

// statedRows makes the claims of rows such as "a" and "b+c", which is a list. "a@3" has a date of its own.
func statedRows(rows []string) (stated []fileClaim) {
	for _, row := range rows {
		var list []*assertion.Assertion
		values, date, _ := strings.Cut(row, "@")
		for value := range strings.SplitSeq(values, "+") {
			claim := &assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Text(value)}
			fmt.Sscan(date, &claim.Timestamp)
			list = append(list, claim)
		}
		if err := assertion.MarkLists(list...); err != nil {
			panic(err)
		}
		for _, claim := range list {
			stated = append(stated, fileClaim{Unsigned: mapping.Unsigned{Claim: claim, Number: len(stated)}, content: contentOf(claim)})
		}
	}
	return stated
}

// edition carries out what compare asks for, and returns how many claims that stores and withdraws.
// A date of 0 leaves the rows their own.
func (c *storedCell) edition(rows []string, rules valueRules, date uint64) (writes int) {
	change := (&cell{file: statedRows(rows), stored: *c}).compare(rules, date == 0, date)
	for _, s := range change.counting {
		if _, isStored := change.storedAs[s.Number]; isStored {
			continue
		}
		claim := *s.Claim
		claim.Timestamp = max(claim.Timestamp, date)
		if hash := claim.ContentHash(); !slices.ContainsFunc(*c, func(h storedClaim) bool { return h.hash == hash }) {
			*c = slices.Insert(*c, 0, storedClaim{hash: hash, content: s.content, timestamp: claim.Timestamp, value: claim.Object, list: claim.List()})
		}
		writes++
	}
	*c = slices.DeleteFunc(*c, func(h storedClaim) bool { return slices.Contains(change.withdraw, h.hash) })
	slices.SortStableFunc(*c, func(a, b storedClaim) int { return int(b.timestamp) - int(a.timestamp) })
	return writes + len(change.withdraw)
}

// answer lists the values that count, as the lenses read them.
func (c storedCell) answer(many bool) string {
	var values []string
	for i, h := range c {
		if many || i == 0 || h.list != "" && h.list == c[0].list {
			values = append(values, h.value.String())
		}
	}
	slices.Sort(values)
	return strings.Join(slices.Compact(values), " ")
}

func TestACellSaysWhatItsLastFileSaysHoweverItIsDescribed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var stored storedCell
		rows, dated := []string{"a", "b", "c", "a+b", "b+c"}, rapid.Bool().Draw(t, "dated")
		if dated {
			rows = []string{"a@1", "b@1", "a@2", "b@2", "c@2", "a+b@2"}
		}
		for range 6 {
			file := rapid.SliceOfNDistinct(rapid.SampledFrom(rows), 0, 3, rapid.ID).Draw(t, "file")
			rules := rapid.SampledFrom([]valueRules{{}, {many: true}, {changes: true}}).Draw(t, "rules")
			date := rapid.Uint64Range(1, 9).Draw(t, "date")
			if dated {
				date = 0
			}
			// Claims of one date cannot be put in another order, so only the present description is served then.
			anyDescription := !dated && !rules.changes && !slices.ContainsFunc(stored, func(h storedClaim) bool { return h.timestamp == date })
			var alone storedCell
			alone.edition(file, rules, date)
			stored.edition(file, rules, date)
			for _, many := range []bool{false, true} {
				if got, want := stored.answer(many), alone.answer(many); got != want && (many == rules.many || anyDescription) {
					t.Fatalf("with many=%v the answer is %q, but the file alone gives %q", many, got, want)
				}
			}
			if writes := stored.edition(file, rules, date); writes > 0 {
				t.Fatalf("the same file again makes %d writes", writes)
			}
		}
	})
}

func TestWhatAnEditionLeavesOfACell(t *testing.T) {
	for _, c := range []struct {
		name, files string
		rules       valueRules
		want        string
	}{
		{"a changed value is withdrawn", "a|b", valueRules{}, "b2"},
		{"a fact that changes keeps its history", "a|a|b|a", valueRules{changes: true}, "a4 b3 a1"},
		{"its history goes with its row", "a|b|", valueRules{changes: true}, ""},
		{"a row that is added last leaves the others", "a|a b", valueRules{many: true}, "b2 a1"},
		{"a row that is removed leaves the others", "a b c|a b", valueRules{}, "b1 a1"},
		{"the last row stays the newest", "b|a b", valueRules{}, "b2 a2 b1"},
	} {
		var stored storedCell
		for i, file := range strings.Split(c.files, "|") {
			stored.edition(strings.Fields(file), c.rules, uint64(i+1))
		}
		var got []string
		for _, h := range stored {
			got = append(got, fmt.Sprint(h.value, "", h.timestamp))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: the cluster has %v, want %s", c.name, got, c.want)
		}
	}
}
