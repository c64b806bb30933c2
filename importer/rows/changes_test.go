package rows

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func keyOfRound(prefix string, round int) string {
	return assertion.RowKey(prefix, round, assertion.Hash{})
}

func TestWhichAliasesMatchingOwns(t *testing.T) {
	const digest = "0123456789abcdef"
	key := keyOfRound("p/", 1)
	for a, want := range map[assertion.Alias]bool{
		{Name: "p/a:1", Canonical: key}:                    true,
		{Name: keyOfRound("p/", 2), Canonical: key}:        true,
		{Name: "p/a:" + digest, Canonical: "p/a:old"}:      true,
		{Name: "p/a:" + digest + "-2", Canonical: "p/a:x"}: true,
		{Name: "p/a:" + digest, Canonical: "p/ab:old"}:     false,
		{Name: "p/a:1", Canonical: "p/a:2"}:                false,
		{Name: "p/Paris", Canonical: key}:                  false,
		{Name: key, Canonical: "Paris"}:                    false,
	} {
		same(t, a.Name+" → "+a.Canonical, Owns(&a), want)
	}
}

func TestTheLastRoundIsThatOfOnePrefix(t *testing.T) {
	h := new(history)
	h.write(assertion.Alias{Name: keyOfRound("p/", 5), Canonical: keyOfRound("p/", 2)}, assertion.Alias{Name: "p/a:1", Canonical: keyOfRound("p/", 3)},
		assertion.Alias{Name: "q/a:1", Canonical: keyOfRound("q/", 9)})
	same(t, "the rounds", []int{lastRound(h.stored, "p/"), lastRound(h.stored, "q/"), lastRound(h.stored, "")}, []int{5, 9, 0})
}

func TestALayoutFollowsTheNewestAliasOfANameToItsEnd(t *testing.T) {
	first, second, third := keyOfRound("", 1), keyOfRound("", 2), keyOfRound("", 3)
	h := new(history)
	h.write(assertion.Alias{Name: "a:1", Canonical: keyOfRound("", 4)}, assertion.Alias{Name: "a:1", Canonical: third},
		assertion.Alias{Name: third, Canonical: second}, assertion.Alias{Name: second, Canonical: first}, assertion.Alias{Name: "Paris", Canonical: "a:1"})
	same(t, "the keys", newLayout(h.stored).keys, map[string]string{"a:1": first, third: first, second: first})
}

func TestRecordsAreOrderedByAge(t *testing.T) {
	want := []member{{"z:10", note{round: 1}}, {"y:9", note{round: 1, position: 1}}, {"y:10", note{round: 1, position: 1}}, {"y:11", note{round: 1, position: 1}}, {"a:1", note{round: 2}}}
	got := slices.Clone(want)
	slices.Reverse(got)
	if rows := rowsOf(got, [][]int{{0, 2, 3}}); fmt.Sprint(rows) != fmt.Sprint([][]member{want[:1], {want[1], want[2], want[4]}, want[3:4]}) {
		t.Errorf("got %v", rows)
	}
}

func TestAKeyFollowsFromTheRoundAndTheRecords(t *testing.T) {
	row := []member{{"a:1", note{values: "v"}}, {"b:1", note{values: "w"}}}
	// Released versions have stored such keys, and the same files must give them again on an empty cluster.
	same(t, "the key", newKey("p/", 3, row), "p/row:3-btm5gtfxgavd")
	for _, other := range []string{newKey("p/", 4, row), newKey("p/", 3, row[:1]), newKey("p/", 3, []member{row[0], {"b:1", note{values: "x"}}})} {
		if other[len("p/row:3"):] == newKey("p/", 3, row)[len("p/row:3"):] {
			t.Errorf("another row gets the key %s", other)
		}
	}
}

func TestChangesNameTheRecordsAndKeysThatTheyConcern(t *testing.T) {
	for _, c := range []struct{ before, after, want string }{
		{"a:1 b:1", "a:1 b:1", ""},
		{"a:1", "a:1, b:1", ""},
		{"a:1", "a:1, b:1 c:1", "joined [b:1 c:1] in new from []"},
		{"a:1", "a:1 b:1", "joined [a:1 b:1] in a:1 from []"},
		{"b:1", "a:1 b:1", "joined [a:1 b:1] in b:1 from []"},
		{"a:1, b:1 c:1", "a:1 b:1 c:1", "joined [a:1 b:1 c:1] in a:1 from [b:1]"},
		{"a:1 b:1 c:1", "a:1, b:1 c:1", "parted [b:1 c:1] in new from [a:1]"},
		{"a:1 b:1, a:2", "a:1, a:2 b:1", "joined [a:2 b:1] in a:2 from [a:1]; parted [b:1] in a:2 from [a:1]"},
	} {
		h, names := new(history), map[string]string{}
		_, keys := h.arrange(c.before)
		for row := range strings.SplitSeq(c.before, ",") {
			first := strings.Fields(row)[0]
			names[keys[first]] = first // a key is named after the first record that it had
		}
		changes, _ := h.arrange(c.after)
		var got []string
		for i, change := range slices.Concat(changes.Joined, changes.Parted) {
			verb, key, from := "parted", "new", []string{}
			if i < len(changes.Joined) {
				verb = "joined"
			}
			if names[change.Key] != "" {
				key = names[change.Key]
			}
			for _, old := range change.From {
				from = append(from, names[old])
			}
			got = append(got, fmt.Sprintf("%s %v in %s from %v", verb, change.Records, key, from))
		}
		same(t, c.after, strings.Join(got, "; "), c.want)
		same(t, c.after, changes.ChangesAliases(), c.before != c.after)
	}
	same(t, "no changes", (*Changes)(nil).ChangesAliases(), false)
}

func TestRetiredKeysAreStoredFirstAndRemovalsLast(t *testing.T) {
	n := newFakeNode(t)
	before := n.fill("a:1, b:1")
	changes, _ := n.plan("a:1 b:1")
	if err := changes.store(t.Context(), n.client); err != nil {
		t.Fatal(err)
	}
	var order []string
	for _, a := range n.stored {
		order = append(order, a.Name)
	}
	same(t, "the aliases, oldest first", order, []string{"a:1", before["b:1"], "b:1"})
	same(t, "the requests", n.count(), map[string]int{"/v1/concepts/aliases/batch": 3})
}

func TestAFullRowDropsFormerRecordsBeforeRetiredKeys(t *testing.T) {
	key := keyOfRound("", 1)
	for retired, want := range map[int][]string{
		assertion.MaxEntityNames - 6: nil,
		assertion.MaxEntityNames - 5: {"z:gone"},
		assertion.MaxEntityNames - 4: {"z:gone"},
		assertion.MaxEntityNames - 3: {"z:gone", "b:gone"},
		assertion.MaxEntityNames - 2: {"z:gone", "b:gone", keyOfRound("", 2)},
	} {
		h := new(history)
		for round := retired + 1; round > 1; round-- {
			h.write(assertion.Alias{Name: keyOfRound("", round), Canonical: key})
		}
		for _, name := range []string{"a:1", "z:gone", "b:gone"} {
			h.write(assertion.Alias{Name: name, Canonical: key})
		}
		h.write(assertion.Alias{Name: "a:0123456789abcdef", Canonical: "a:1"}, assertion.Alias{Name: "z:0123456789abcdef", Canonical: "z:gone"})
		changes, keys := h.plan("a:1")
		same(t, fmt.Sprint(retired, " retired keys"), changes.Dropped, want)
		same(t, "the names that are left", []int{len(keys), len(changes.removed)}, []int{retired + 3 - len(want), len(want)})
	}
}
