package recovery

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// keyLog makes a history of API keys.
type keyLog struct {
	t    *testing.T
	logs []*raft.Log
	keys map[string]assertion.APIKey
}

func newKeyLog(t *testing.T) *keyLog {
	return &keyLog{t: t, logs: history(1), keys: map[string]assertion.APIKey{}}
}

// change appends the next state of a key, which begins as a write key, with the audit event of who has made it.
func (l *keyLog) change(id, by string, change func(*assertion.APIKey)) {
	key, known := l.keys[id]
	if !known {
		key = assertion.APIKey{ID: id, Name: id, Role: assertion.RoleWrite}
	}
	key.Revision++
	change(&key)
	l.keys[id] = key

	act := &assertion.AuditEvent{ID: fmt.Sprint(len(l.logs)), By: assertion.Actor{Type: assertion.ActorAPIKey, ID: by}, Topic: assertion.ActAPIKey, Action: "update", Target: id}
	l.logs = appended(l.t, l.logs, &assertion.Admitted{Entry: &key, Admission: assertion.Admission{Act: act}})
}

func asItIs(*assertion.APIKey)      {}
func toAdmin(key *assertion.APIKey) { key.Role = assertion.RoleAdmin }
func revoke(key *assertion.APIKey)  { key.Revoked = true }
func rotate(key *assertion.APIKey)  { key.Secret[0]++ }

// validKeys describes each by its id, role and secret.
func validKeys(out Restored) string {
	var valid []string
	for _, key := range out.Keys {
		valid = append(valid, fmt.Sprint(key.ID, " ", key.Role, " ", key.Secret[0]))
	}
	return strings.Join(valid, ", ")
}

func TestARestoreGivesNobodyAccessBack(t *testing.T) {
	l := newKeyLog(t)
	l.change("root", "root", toAdmin)
	l.change("leaked", "root", asItIs)
	l.change("app", "root", asItIs)
	l.change("former", "root", toAdmin)
	early := l.logs
	l.change("app", "thief", toAdmin)
	l.change("backdoor", "thief", toAdmin)
	l.change("leaked", "root", rotate)
	l.change("leaked", "root", revoke)
	l.change("former", "root", func(key *assertion.APIKey) { key.Role = assertion.RoleReadOnly })

	const shut = "app write 0, former read-only 0, root admin 0"
	for name, tc := range map[string]struct {
		first   uint64 // of the later backup
		request RestoreRequest
		valid   string
	}{
		"a full backup":        {0, RestoreRequest{}, shut},
		"a log backup":         {6, RestoreRequest{}, shut},
		"a point in time":      {6, RestoreRequest{Target: backup.Target{Index: 5}}, shut},
		"signing keys skipped": {6, RestoreRequest{SkipKeyChanges: true}, shut},
		"on request":           {0, RestoreRequest{ApplyAPIKeyChanges: new(true)}, shut},
		"declined":             {0, RestoreRequest{ApplyAPIKeyChanges: new(false)}, "app write 0, former admin 0, leaked write 0, root admin 0"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			tc.request.Path = taken(t, dir, early, 0, nil)
			taken(t, dir, l.logs, tc.first, nil)
			out, _, _, _ := restoredKeys(t, tc.request)

			var listed []string
			for _, change := range out.APIKeys {
				listed = append(listed, fmt.Sprint(change.Key.ID, " ", change.Action, " ", change.By.ID))
				if change.Applied != (tc.valid == shut && change.By.ID == "root") {
					t.Errorf("it says: %s", change)
				}
			}
			changes := []string{"app updated thief", "backdoor created thief", "leaked rotated root", "leaked revoked root", "former updated root"}
			if validKeys(out) != tc.valid || !slices.Equal(listed, changes) {
				t.Errorf("valid are %q, and listed %q", validKeys(out), listed)
			}
		})
	}
}

func TestARestoreStopsAtChangesThatMayBeAThiefs(t *testing.T) {
	for name, tc := range map[string]struct {
		change        func(*assertion.APIKey)
		says, applied string
	}{
		"a rotation":             {rotate, "was rotated by the API key newer", "root admin 1"},
		"the last admin revoked": {revoke, "was revoked by the API key newer", ""},
		"the last admin demoted": {func(key *assertion.APIKey) { key.Role = assertion.RoleWrite }, "no admin key would remain", "root write 0"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newKeyLog(t)
			l.change("root", "root", toAdmin)
			dir := t.TempDir()
			request := RestoreRequest{Path: taken(t, dir, l.logs, 0, nil), Replace: true}
			l.change("newer", "root", toAdmin)
			l.change("root", "newer", tc.change)
			taken(t, dir, l.logs, 0, nil)

			cfg := testConfig(filepath.Join(t.TempDir(), "data"))
			for apply, want := range map[bool]string{true: tc.applied, false: "root admin 0"} {
				request.ApplyAPIKeyChanges = &apply
				if out, err := Restore(t.Context(), cfg, request); err != nil || validKeys(out) != want {
					t.Errorf("with %v, valid are %q: %v", apply, validKeys(out), err)
				}
			}

			before := namesIn(t, cfg.DataDir)
			request.ApplyAPIKeyChanges = nil
			_, err := Restore(t.Context(), cfg, request)
			if after := namesIn(t, cfg.DataDir); !errors.Is(err, ErrDoubtfulAPIKeys) || !strings.Contains(err.Error(), tc.says) || !slices.Equal(after, before) {
				t.Errorf("%v; the data directory had %s, and has %s", err, before, after)
			}
		})
	}
}

func TestARestoreLearnsOfRevocationsFromTheDataThatItReplaces(t *testing.T) {
	l := newKeyLog(t)
	for _, id := range []string{"a", "b", "c"} {
		l.change(id, "root", asItIs)
	}
	path := taken(t, t.TempDir(), l.logs, 0, nil)
	l.change("a", "root", revoke)
	flushed := len(l.logs)
	l.change("b", "root", revoke) // only in the log

	for name, tc := range map[string]struct {
		clusterID, valid string
		setAside         bool
	}{
		"replaced":          {"c1", "c write 0", false},
		"set aside before":  {"c1", "c write 0", true},
		"another cluster's": {"c2", "a write 0, b write 0, c write 0", false},
	} {
		cfg := testConfig(t.TempDir())
		state, err := cfg.openState()
		succeed(t, err)
		logs, err := cfg.openLog()
		succeed(t, err)
		_, err = identity.Create(cfg.DataDir, identity.Identity{NodeID: "n1", ClusterID: tc.clusterID})
		succeed(t, err, state.Replay(l.logs[:flushed]), logs.StoreLogs(l.logs), state.Close(), logs.Close())
		if tc.setAside {
			_, err := SetAside(cfg.DataDir)
			succeed(t, err)
		}

		out, err := Restore(t.Context(), cfg, RestoreRequest{Path: path, Replace: !tc.setAside})
		if err != nil || validKeys(out) != tc.valid {
			t.Errorf("%s: valid are %q: %v", name, validKeys(out), err)
		}
	}
}

func TestLaterChangesOfAPIKeysBringNoErasedNameBack(t *testing.T) {
	const name = "Ilse Brandt"
	l := newKeyLog(t)
	l.change("app", "root", func(key *assertion.APIKey) { key.Name, key.Sources = name, &[]string{name} })
	dir := t.TempDir()
	request := RestoreRequest{Path: taken(t, dir, l.logs, 0, nil), ApplyAPIKeyChanges: new(true), ErasuresFrom: []string{t.TempDir()}}

	key, erased := l.keys["app"], &assertion.Erasure{ID: "e", Reason: "asked"}
	for _, field := range []uint64{assertion.FieldOfListedSource(0), 1} { // the second is the key's name
		hash, err := assertion.EntryHash(&key)
		succeed(t, err)
		erased.Redactions = append(erased.Redactions, assertion.Redaction{Position: assertion.Position{Index: 2}, Hash: hash, Fields: field})
		assertion.Redact(&key, field)
	}
	succeed(t, Erasures{erased}.Save(request.ErasuresFrom[0]))
	l.change("app", "root", rotate)
	taken(t, dir, l.logs, 3, nil)

	check := func(what string, keys []*assertion.APIKey, later Later) {
		text := fmt.Sprint(keys[0].Name, keys[0].ListedSources(), later.APIKeys)
		if keys[0].Secret[0] != 1 || strings.Contains(text, name) {
			t.Errorf("%s has the secret %d and %s", what, keys[0].Secret[0], text)
		}
	}
	out, _, _, _ := restoredKeys(t, request)
	check("a new cluster", out.Keys, out.Later)

	state, later, err := BackupState(t.Context(), filepath.Join(t.TempDir(), "state"), request)
	succeed(t, err)
	keys, err := apiKeysOf(state)
	succeed(t, err, state.Close())
	check("the state for a running cluster", keys, later)
}

func TestLaterChangesOfAPIKeysOnlyShutOut(t *testing.T) {
	edits := map[APIKeyAction]func(*assertion.APIKey){
		Revoked: revoke,
		Updated: func(key *assertion.APIKey) { key.RatePerSecond++ },
		Rotated: func(key *assertion.APIKey) {
			key.Previous, key.PreviousUntil = new(key.Secret), key.Revision
			rotate(key)
		},
	}
	rapid.Check(t, func(t *rapid.T) {
		var all []APIKeyChange
		var restored []*assertion.APIKey
		want := map[string]assertion.APIKey{}
		for _, id := range []string{"a", "b", "c"} {
			states := []APIKeyChange{{Key: &assertion.APIKey{ID: id, Revision: 1, Role: assertion.RoleWrite, RatePerSecond: 1}, Action: Created}}
			for _, action := range rapid.SliceOfN(rapid.SampledFrom([]APIKeyAction{Updated, Rotated, Revoked}), 0, 5).Draw(t, "actions") {
				next := *states[len(states)-1].Key
				if next.Revoked {
					break
				}
				next.Revision++
				edits[action](&next)
				states = append(states, APIKeyChange{Key: &next, Action: action})
			}
			all = append(all, states...)

			if held := rapid.IntRange(0, len(states)).Draw(t, "restored revision"); held > 0 {
				restored = append(restored, states[held-1].Key)
				key := *states[len(states)-1].Key
				key.RatePerSecond, key.Revision = states[held-1].Key.RatePerSecond, 0
				want[id] = key
			}
		}

		_, states := planAPIKeyChanges(restored, all, new(true), 0)
		got := map[string]assertion.APIKey{}
		for i, state := range slices.Concat(restored, states) {
			if before := got[state.ID]; i >= len(restored) && (before.Revoked || state.Revision != before.Revision+1) {
				t.Fatalf("%+v cannot follow %+v", state, before)
			}
			got[state.ID] = *state
		}
		for id, key := range got {
			key.Revision = 0
			got[id] = key
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
		if _, states := planAPIKeyChanges(restored, all, new(false), 0); len(states) > 0 {
			t.Fatalf("declined: %+v", states)
		}
	})
}

func TestARestoreStopsIfARevocationMayBeUnreadable(t *testing.T) {
	l := newKeyLog(t)
	l.change("app", "root", asItIs)
	early := l.logs
	l.change("app", "root", revoke)

	for _, first := range []uint64{0, 3} { // a full and a log backup
		dir := t.TempDir()
		request := RestoreRequest{Path: taken(t, dir, early, 0, nil)}
		segments, err := filepath.Glob(filepath.Join(taken(t, dir, l.logs, first, nil), "*.seg"))
		succeed(t, err, os.WriteFile(segments[0], []byte("rot"), 0o600))
		if _, err := Restore(t.Context(), testConfig(t.TempDir()), request); !errors.Is(err, ErrDoubtfulAPIKeys) {
			t.Errorf("from %d: %v", first, err)
		}

		decided := RestoreRequest{Path: request.Path, ApplyAPIKeyChanges: new(true)}
		if out, _, _, _ := restoredKeys(t, decided); validKeys(out) != "app write 0" {
			t.Errorf("from %d, on request: valid are %q", first, validKeys(out))
		}

		taken(t, dir, l.logs, 3, nil)
		if out, _, _, _ := restoredKeys(t, request); validKeys(out) != "" {
			t.Errorf("from %d, with a sound backup too: valid are %q", first, validKeys(out))
		}
	}
}

func TestASecondRestoreKeepsWhatWasRevokedAfterTheFirst(t *testing.T) {
	l := newKeyLog(t)
	l.change("app", "root", asItIs)
	request := RestoreRequest{Path: taken(t, t.TempDir(), l.logs, 0, nil), Replace: true}
	node, _ := restoredNode(t, request)
	key := l.keys["app"]
	key.Revision, key.Revoked = 2, true
	node.write(&key)

	logs, err := node.cfg.openLog()
	succeed(t, err)
	committed, err := logs.OpenCommitted()
	succeed(t, err)
	succeed(t, committed.MakeReliable(node.state.AppliedIndex()), logs.SetUint64([]byte(raftlog.KeyStarts), 1)) // as a node that runs does
	succeed(t, committed.Close(), logs.Close(), node.state.Close())

	if out, err := Restore(t.Context(), node.cfg, request); err != nil || validKeys(out) != "" {
		t.Errorf("valid are %q: %v", validKeys(out), err)
	}
}
