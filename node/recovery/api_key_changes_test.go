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

	act := &assertion.Act{ID: fmt.Sprint(len(l.logs)), By: assertion.Actor{Type: assertion.ActorAPIKey, ID: by}, Topic: assertion.ActAPIKey, Action: "update", Target: id}
	l.logs = appended(l.t, l.logs, &assertion.Admitted{Entry: &key, Admission: assertion.Admission{Act: act}})
}

func asItIs(*assertion.APIKey)      {}
func toAdmin(key *assertion.APIKey) { key.Role = assertion.RoleAdmin }
func revoke(key *assertion.APIKey)  { key.Revoked = true }
func rotate(key *assertion.APIKey)  { key.Secret[0]++ }

func TestARestoreNamesOrAppliesLaterChangesOfAPIKeys(t *testing.T) {
	l := newKeyLog(t)
	l.change("root", "root", toAdmin)
	l.change("leaked", "root", asItIs)
	l.change("app", "root", asItIs)
	early := l.logs
	l.change("app", "thief", toAdmin)
	l.change("backdoor", "thief", toAdmin)
	l.change("leaked", "root", revoke)
	l.change("app", "root", rotate)

	changes := []string{"app updated thief", "backdoor created thief", "leaked revoked root", "app rotated root"}
	for name, tc := range map[string]struct {
		first   uint64 // of the later backup
		request RestoreRequest
		valid   string
	}{
		"without the flag":     {0, RestoreRequest{}, "app write 0, leaked write 0, root admin 0"},
		"a full backup":        {0, RestoreRequest{ApplyAPIKeyChanges: true}, "app write 1, root admin 0"},
		"a log backup":         {5, RestoreRequest{ApplyAPIKeyChanges: true}, "app write 1, root admin 0"},
		"a point in time":      {5, RestoreRequest{ApplyAPIKeyChanges: true, Target: backup.Target{Index: 4}}, "app write 1, root admin 0"},
		"signing keys skipped": {5, RestoreRequest{ApplyAPIKeyChanges: true, SkipKeyChanges: true}, "app write 1, root admin 0"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			tc.request.Path = taken(t, dir, early, 0, nil)
			taken(t, dir, l.logs, tc.first, nil)
			out, _, _, _ := restoredKeys(t, tc.request)

			var valid, listed []string
			for _, key := range out.Keys {
				valid = append(valid, fmt.Sprint(key.ID, " ", key.Role, " ", key.Secret[0]))
			}
			for _, change := range out.APIKeys {
				listed = append(listed, fmt.Sprint(change.Key.ID, " ", change.Action, " ", change.By.ID))
				if strings.Contains(change.String(), "valid again") != (change.ShutsOut() && !tc.request.ApplyAPIKeyChanges) {
					t.Errorf("it says: %s", change)
				}
			}
			if strings.Join(valid, ", ") != tc.valid || !slices.Equal(listed, changes) {
				t.Errorf("valid are %q, and listed %q", valid, listed)
			}
		})
	}
}

func TestARestoreKeepsAnAdminKey(t *testing.T) {
	l := newKeyLog(t)
	l.change("root", "root", toAdmin)
	dir := t.TempDir()
	request := RestoreRequest{Path: taken(t, dir, l.logs, 0, nil), Replace: true}
	l.change("newer", "root", toAdmin)
	l.change("root", "newer", revoke)
	taken(t, dir, l.logs, 0, nil)

	cfg := testConfig(filepath.Join(t.TempDir(), "data"))
	if _, err := Restore(t.Context(), cfg, request); err != nil {
		t.Fatal(err)
	}
	files := func() string {
		entries, err := os.ReadDir(cfg.DataDir)
		return fmt.Sprint(entries, err)
	}
	before := files()

	request.ApplyAPIKeyChanges = true // which makes it another restore than the one that is done
	_, err := Restore(t.Context(), cfg, request)
	if !errors.Is(err, ErrNoAdminKey) || !strings.Contains(err.Error(), "was revoked by the API key newer") || files() != before {
		t.Errorf("%v; the data directory had %s, and has %s", err, before, files())
	}
	if err := CheckAdminRemains(nil, nil, nil); err != nil {
		t.Errorf("a cluster without authentication: %v", err)
	}
}

func TestLaterChangesOfAPIKeysBringNoErasedNameBack(t *testing.T) {
	const name = "Ilse Brandt"
	l := newKeyLog(t)
	l.change("app", "root", func(key *assertion.APIKey) { key.Name, key.Sources = name, &[]string{name} })
	dir := t.TempDir()
	request := RestoreRequest{Path: taken(t, dir, l.logs, 0, nil), ApplyAPIKeyChanges: true}

	key, erased := l.keys["app"], &assertion.Erasure{ID: "e", Reason: "asked"}
	for _, field := range []uint64{assertion.FieldOfListedSource(0), 1} { // the second is the key's name
		hash, err := assertion.EntryHash(&key)
		succeed(t, err)
		erased.Redactions = append(erased.Redactions, assertion.Redaction{Position: assertion.Position{Index: 2}, Hash: hash, Fields: field})
		assertion.Redact(&key, field)
	}
	request.Erasures = Erasures{erased}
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
			states := []APIKeyChange{{Key: &assertion.APIKey{ID: id, Revision: 1}, Action: Created}}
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

		_, states := planAPIKeyChanges(restored, all, true, 0)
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
		if _, states := planAPIKeyChanges(restored, all, false, 0); len(states) > 0 {
			t.Fatalf("without the flag: %+v", states)
		}
	})
}
