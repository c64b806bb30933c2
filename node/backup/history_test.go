package backup

import (
	"errors"
	"path/filepath"
	"testing"

	"pgregory.net/rapid"
)

// continuing is a log backup that a node has compared with the one before.
func continuing(before Metadata, last, committedAt uint64) Metadata {
	m := logOf(before.Index+1, last)
	m.CommittedAt = committedAt
	m.Previous = &Previous{CommittedAt: before.CommittedAt, Digest: before.Digest}
	return m
}

// Two histories share their terms, and their entries up to a fork. The second one continues later.
func TestALogBackupFollowsOnlyItsOwnHistory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const fork = 5
		perSecond := rapid.Uint64Range(1, 4).Draw(t, "entries in a second")
		at := func(second bool, index uint64) Metadata {
			m := full(index)
			m.CommittedAt = 1000 + index/perSecond
			if second && index > fork {
				m.CommittedAt += 500
			}
			return m
		}

		ofLog, ofFull := rapid.Bool().Draw(t, "log"), rapid.Bool().Draw(t, "full")
		after := rapid.Uint64Range(fork+1, 12).Draw(t, "after")
		end := rapid.Uint64Range(after, 15).Draw(t, "end of the full backup")
		last := rapid.Uint64Range(end+1, 20).Draw(t, "last")
		base := at(ofFull, end)
		log := continuing(at(ofLog, after), last, at(ofLog, last).CommittedAt)

		err := CheckHistory(&log, []Found{{Metadata: &base}, {Metadata: &log}})
		if same := ofLog == ofFull; log.follows(&base) != same || errors.Is(err, ErrGap) == same {
			t.Fatalf("follows: %v, verified: %v", log.follows(&base), err)
		}
	})
}

func TestTheChainGoesOnInTheHistoryThatReplacedALongerOne(t *testing.T) {
	shared, replacing := full(10), full(20)
	replacing.CommittedAt = 2000
	parent := t.TempDir()
	paths := store(t, parent, shared, continuing(shared, 40, 1040), full(40), replacing, continuing(replacing, 50, 2050))
	all, err := List(t.Context(), Folder(parent))
	if err != nil {
		t.Fatal(err)
	}
	if links := chain(all, "c1"); len(links) != 2 || links[0].Path != paths[3] || links[1].Path != paths[4] {
		t.Errorf("the next log backup would continue %v", links)
	}

	for _, tc := range []struct {
		chosen int
		index  uint64
		base   int // -1 if there is no plan
	}{{4, 0, 3}, {4, 45, 3}, {3, 30, 3}, {1, 30, 0}, {2, 45, -1}, {0, 45, -1}, {4, 15, -1}} {
		plan, err := Plan(t.Context(), Folder(parent), filepath.Base(paths[tc.chosen]), Target{Index: tc.index})
		if tc.base < 0 && errors.Is(err, ErrGap) {
			continue
		}
		if tc.base < 0 || len(plan) != 2 || plan[0].Path != paths[tc.base] || plan[1].Path != paths[tc.base+1] {
			t.Errorf("%+v: %v, %v", tc, plan, err)
		}
	}
}
