package rows

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// history keeps aliases as a cluster would.
type history struct {
	stored []v1.Alias
	index  uint64
}

func (h *history) write(aliases ...assertion.Alias) {
	for _, a := range aliases {
		h.index++
		h.stored = slices.DeleteFunc(h.stored, func(old v1.Alias) bool { return old.Name == a.Name && old.Canonical == a.Canonical })
		if !a.Removed {
			h.stored = append(h.stored, v1.Alias{Alias: a, Commit: v1.Commit{LogIndex: h.index}})
		}
	}
}

// plan arranges rows that are written as "a:1 b:1, a:2". The earlier the source and the id, the older the record.
func (h *history) plan(text string) (*Changes, map[string]string) {
	var members []member
	var groups [][]int
	for row := range strings.SplitSeq(text, ",") {
		var group []int
		for name := range strings.FieldsSeq(row) {
			group, members = append(group, len(members)), append(members, member{name: name})
		}
		if len(group) > 1 {
			groups = append(groups, group)
		}
	}
	l := newLayout(h.stored)
	return l.arrange(rowsOf(members, groups), func(row []member) string { return newKey("", lastRound(l.aliases, "")+1, row) })
}

func (h *history) arrange(text string) (*Changes, map[string]string) {
	changes, keys := h.plan(text)
	h.write(slices.Concat(changes.added, changes.removed)...)
	return changes, keys
}

func TestAMergeKeepsTheOlderKeyAndASplitLeavesItWithTheOldestRecord(t *testing.T) {
	h := new(history)
	_, first := h.arrange("b:1")
	_, second := h.arrange("b:1, a:1")
	merged, keys := h.arrange("a:1 b:1")
	if older := first["b:1"]; keys["a:1"] != older || keys[second["a:1"]] != older || len(merged.Joined) != 1 || len(merged.Parted) != 0 {
		t.Errorf("after a merge into %s, the keys are %v, and the report is %+v", older, keys, merged)
	}
	split, keys := h.arrange("a:1, b:1")
	if keys["a:1"] != first["b:1"] || keys["b:1"] == first["b:1"] || keys["b:1"] == second["a:1"] || keys[second["a:1"]] != keys["a:1"] {
		t.Errorf("after a split, the keys are %v", keys)
	}
	if len(split.Joined) != 0 || len(split.Parted) != 1 || !slices.Equal(split.Parted[0].Records, []string{"b:1"}) {
		t.Errorf("a split is reported as %+v", split)
	}
}

func TestARowKeepsItsKeyWhenItsOldestRecordIsGone(t *testing.T) {
	h := new(history)
	_, first := h.arrange("a:1 b:1")
	if changes, keys := h.arrange("b:1"); !maps.Equal(keys, first) || len(changes.added)+len(changes.removed) > 0 {
		t.Errorf("the keys went from %v to %v", first, keys)
	}
}

func TestARowNeverHasMoreNamesThanANodeReads(t *testing.T) {
	h := new(history)
	_, first := h.arrange("a:1")
	var dropped []string
	for i := range assertion.MaxEntityNames + 1 { // the other source has a new id every week
		changes, keys := h.arrange(fmt.Sprint("a:1 b:", i))
		dropped = append(dropped, changes.Dropped...)
		if keys["a:1"] != first["a:1"] || keys[fmt.Sprint("b:", i)] != first["a:1"] || len(keys) >= assertion.MaxEntityNames {
			t.Fatalf("week %d: the keys are %v", i, keys)
		}
	}
	if !slices.Equal(dropped, []string{"b:0", "b:1", "b:2"}) {
		t.Errorf("dropped %v instead of the oldest three", dropped)
	}
}

func TestKeysAreNeverReusedAndInterruptedWritesAreCompleted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h, used := new(history), map[string]bool{}
		for range 6 {
			rows := make([]string, 4)
			for _, name := range []string{"a:1", "a:2", "b:1", "b:2", "c:1"} {
				if at := rapid.IntRange(0, len(rows)).Draw(t, name); at < len(rows) {
					rows[at] += " " + name
				}
			}
			text, before := strings.Join(rows, ","), newLayout(h.stored).keys
			changes, want := h.plan(text)
			for name, key := range want {
				if used[key] && !slices.Contains(slices.Collect(maps.Values(before)), key) {
					t.Fatalf("%s gets the key %s, which was retired", name, key)
				}
			}
			h.write(changes.added...)
			h.write(changes.removed[:rapid.IntRange(0, len(changes.removed)).Draw(t, "removals before the interruption")]...)
			if _, got := h.arrange(text); !maps.Equal(got, want) || len(h.stored) != len(want) {
				t.Fatalf("the keys are %v in %d aliases, want %v", got, len(h.stored), want)
			}
			for key := range used {
				if want[key] == "" && !slices.Contains(slices.Collect(maps.Values(want)), key) {
					t.Fatalf("the key %s leads nowhere", key)
				}
			}
			for _, key := range want {
				used[key] = true
			}
		}
	})
}

func TestAliasesInACircleAreResolved(t *testing.T) {
	h := new(history)
	_, keys := h.arrange("a:1, b:1")
	h.write(assertion.Alias{Name: keys["a:1"], Canonical: keys["b:1"]}, assertion.Alias{Name: keys["b:1"], Canonical: keys["a:1"]})
	if _, got := h.arrange("a:1 b:1"); got["b:1"] != keys["a:1"] || len(h.stored) != 3 {
		t.Errorf("the keys are %v, and the aliases %v", got, h.stored)
	}
}
