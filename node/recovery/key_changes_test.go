package recovery

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// appended is a log with one more entry for each record.
func appended(t *testing.T, logs []*raft.Log, entries ...assertion.Entry) []*raft.Log {
	t.Helper()
	for _, e := range entries {
		record, err := assertion.AppendEntry(nil, e)
		if err != nil {
			t.Fatal(err)
		}
		logs = append(slices.Clip(logs), &raft.Log{Index: uint64(len(logs) + 1), Term: 1, Type: raft.LogCommand, Data: fsm.EncodeWrite(assertion.KeyHistoryFormat, 2000, [][]byte{record})})
	}
	return logs
}

func succession(old, successor string) assertion.Entry {
	s := &assertion.Succession{Timestamp: 2000}
	s.Sign(claimtest.Key(old), claimtest.Key(successor))
	return s
}

func revocation(key string, after uint64) assertion.Entry {
	v := &assertion.Revocation{AgentID: claimtest.Agent(key), Timestamp: 2000, After: new(assertion.LogPoint(assertion.EndOf(after)))}
	return &assertion.Admitted{Entry: v, Admission: assertion.Admission{Authority: "admin"}}
}

// restoredKeys restores into a new data directory, and returns what the node would first read.
func restoredKeys(t *testing.T, r RestoreRequest, claims ...*assertion.Assertion) (out Restored, keys *assertion.KeyHistory, visible []bool, warned bool) {
	t.Helper()
	cfg := testConfig(filepath.Join(t.TempDir(), "data"))
	r.Progress = func(what string) { warned = warned || strings.HasPrefix(what, "warning: later revocations") }
	out, err := Restore(t.Context(), cfg, r)
	if err != nil {
		t.Fatal(err)
	}
	state, err := cfg.openState()
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	view, err := state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	for _, c := range claims {
		stored, err := view.Get(c.ContentHash())
		if err != nil {
			t.Fatal(err)
		}
		visible = append(visible, stored.Visible())
	}
	return out, view.Keys(), visible, warned
}

func TestARestoreAppliesLaterKeyChanges(t *testing.T) {
	honest, forged := claimtest.ClaimBy(claimtest.Key("stolen"), 1), claimtest.ClaimBy(claimtest.Key("stolen"), 2)
	early := appended(t, history(1), honest, forged) // of a format without key changes
	logs := append(slices.Clip(early), &raft.Log{Index: 4, Term: 1, Type: raft.LogCommand, Data: fsm.EncodeFormat(2000, assertion.KeyHistoryFormat)})
	logs = appended(t, logs, claimtest.Claim(5), succession("old", "new"), succession("old", "refused"),
		&assertion.Revocation{AgentID: claimtest.Agent("new"), Timestamp: 2000}, // refused: nobody has authorised it
		revocation("stolen", 2))
	damage := func(path string) {
		segments, err := filepath.Glob(filepath.Join(path, "*.seg"))
		err = errors.Join(err, os.WriteFile(segments[0], []byte("damaged"), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, tc := range map[string]struct {
		later           func(dir string)
		request         RestoreRequest
		applied, warned bool
	}{
		"a full backup":             {later: func(dir string) { taken(t, dir, logs, 0, nil) }, applied: true},
		"a log backup":              {later: func(dir string) { taken(t, dir, logs, 4, nil) }, applied: true},
		"a full and a log backup":   {later: func(dir string) { taken(t, dir, logs[:6], 0, nil); taken(t, dir, logs, 7, nil) }, applied: true},
		"the rest of a log backup":  {later: func(dir string) { taken(t, dir, logs, 4, nil) }, request: RestoreRequest{Target: backup.Target{Index: 5}}, applied: true},
		"a log backup behind a gap": {later: func(dir string) { taken(t, dir, logs, 6, nil) }, applied: true, warned: true},
		"a damaged full backup":     {later: func(dir string) { damage(taken(t, dir, logs, 0, nil)); taken(t, dir, logs, 4, nil) }, applied: true, warned: true},
		"only a damaged backup":     {later: func(dir string) { damage(taken(t, dir, logs, 4, nil)) }, warned: true},
		"another cluster's backup":  {later: func(dir string) { taken(t, dir, logs, 0, func(m *backup.Metadata) { m.ClusterID = "c2" }) }},
		"skipped":                   {later: func(dir string) { taken(t, dir, logs, 0, nil) }, request: RestoreRequest{SkipKeyChanges: true}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			tc.request.Path = taken(t, dir, early, 0, nil)
			tc.later(dir)
			out, keys, visible, warned := restoredKeys(t, tc.request, honest, forged)
			if !slices.Equal(visible, []bool{true, !tc.applied}) || warned != tc.warned {
				t.Errorf("the claims before and behind the point are visible: %v; a warning: %v", visible, warned)
			}
			if !tc.applied {
				if len(out.KeyChanges)+len(keys.Changes()) > 0 {
					t.Errorf("applied: %v", out.KeyChanges)
				}
				return
			}
			if len(out.KeyChanges) != 2 || !strings.Contains(out.KeyChanges[1].String(), "after log index 2 is void (log index 9,") {
				t.Errorf("listed: %v", out.KeyChanges)
			}
			if ban := keys.BanOf(claimtest.Agent("stolen")); ban == nil || ban.Authority != "admin" || keys.Revoked(claimtest.Agent("new")) || keys.Voice(claimtest.Agent("new")) != claimtest.Agent("old") {
				t.Errorf("the history of keys: %+v", keys.Changes())
			}
		})
	}
}

// The later changes get other positions than they had, and a revocation's point must move with them.
func TestAPointBehindTheRestoreKeepsItsMeaning(t *testing.T) {
	claim := claimtest.ClaimBy(claimtest.Key("old"), 1)
	early := appended(t, history(1), claim)
	busy := appended(t, early, claimtest.Claim(3), claimtest.Claim(4), claimtest.Claim(5), claimtest.Claim(6), succession("old", "next"), claimtest.Claim(8))
	for point, inherits := range map[uint64]bool{2: false, 6: false, 7: true, 8: true} {
		dir := t.TempDir()
		path := taken(t, dir, early, 0, nil)
		taken(t, dir, appended(t, busy, revocation("old", point)), 3, nil)
		out, keys, visible, _ := restoredKeys(t, RestoreRequest{Path: path}, claim)
		next, ban := claimtest.Agent("next"), keys.BanOf(claimtest.Agent("old"))
		if keys.Inherits(next, claimtest.Agent("old")) != inherits || keys.Revoked(next) == inherits || !visible[0] || ban.After.Index >= out.Continues {
			t.Errorf("revoked after %d, which became %v: the successor is revoked: %v; the claim is visible: %v", point, ban.After, keys.Revoked(next), visible)
		}
	}
}

// A running cluster that has got the newest backup must keep its ban when it gets an early one.
func TestAnEarlyBackupDoesNotCorrectTheRevocationOfALateOne(t *testing.T) {
	forged := claimtest.ClaimBy(claimtest.Key("stolen"), 1)
	dir, early := t.TempDir(), appended(t, history(1), claimtest.Claim(2))
	paths := []string{taken(t, dir, appended(t, early, claimtest.Claim(3), forged, revocation("stolen", 3)), 0, nil), taken(t, dir, early, 0, nil)}
	var running *assertion.KeyHistory
	for i, path := range paths {
		state, later, err := BackupState(t.Context(), filepath.Join(t.TempDir(), "state"), RestoreRequest{Path: path})
		if err != nil {
			t.Fatal(err)
		}
		view, err := state.View()
		if err != nil {
			t.Fatal(err)
		}
		voids, ban := assertion.NewVoidList(view.Keys()), view.Keys().BanOf(claimtest.Agent("stolen"))
		events, _, err := view.Records(assertion.Position{}, 100)
		err = errors.Join(err, view.Close(), state.Close())
		if err != nil || len(later.KeyChanges) != i {
			t.Fatalf("%d later changes, %v", len(later.KeyChanges), err)
		}
		for _, e := range events {
			voids.Add(&e)
		}
		for _, part := range voids.Portable(AsRecorded(ban.Entry, later.KeyChanges), ban.Commit) {
			if !running.Holds(part) {
				running = running.With(assertion.Recorded[assertion.Entry]{Entry: part, Commit: assertion.Commit{Position: assertion.EndOf(uint64(100 + i))}})
			}
		}
		if running.Voiding(claimtest.Agent("stolen"), assertion.EndOf(1), forged.ContentHash()) == nil {
			t.Errorf("the forged claim counts after %s", path)
		}
	}
}
