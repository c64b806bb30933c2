package recovery

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

func testConfig(dir string) Config {
	quiet := slog.New(slog.DiscardHandler)
	return Config{
		DataDir: dir, ClusterAddr: "127.0.0.1:18182", Logger: quiet,
		Log: raftlog.Options{Kind: raftlog.Bolt}, State: fsm.Options{Logger: quiet},
	}
}

// history are entries of a log: the founding of a cluster, then the beginnings of
// terms.
func history(terms ...uint64) (logs []*raft.Log) {
	for i, term := range terms {
		data := fsm.EncodeTermStart(uint64(1000+i), "n1")
		if i == 0 {
			data = fsm.EncodeClusterInit(1000, "c1")
		}
		logs = append(logs, &raft.Log{Index: uint64(i + 1), Term: term, Type: raft.LogCommand, Data: data})
	}
	return logs
}

// taken is a backup of a history in a folder: of the state if first is 0, else of
// the log from there on. change may change what the manifest says.
func taken(t *testing.T, dir string, logs []*raft.Log, first uint64, change func(*backup.Metadata)) string {
	t.Helper()
	state, err := fsm.Open(filepath.Join(t.TempDir(), "state"), fsm.Options{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := state.Close(); err != nil {
			t.Error(err)
		}
	}()
	r, err := newReplay(state, backup.Target{})
	for _, log := range logs {
		err = errors.Join(err, r.add(log))
	}
	err = errors.Join(err, r.flush())
	if err != nil {
		t.Fatal(err)
	}
	b := new(Content)
	if first == 0 {
		full, err := state.Copy(0)
		if err != nil {
			t.Fatal(err)
		}
		b = OfState(full)
	} else {
		if b.Head, err = headOf(state); err != nil {
			t.Fatal(err)
		}
		b.Head.Kind, b.Head.FirstIndex = backup.Log, first
		b.write = func(w io.Writer) (err error) {
			for _, log := range logs[first-1:] {
				_, failed := w.Write(backup.AppendEntry(nil, backup.Entry{Index: log.Index, Term: log.Term, Type: uint8(log.Type), Data: log.Data}))
				err = errors.Join(err, failed)
			}
			return err
		}
	}
	b.Head.Node, b.Head.SoftwareVersion, b.Head.Timestamp = "n1", "test", time.Unix(2000, 0).UTC()
	if change != nil {
		change(&b.Head)
	}
	sink, err := backup.NewDir(dir, time.Unix(2000, 0))
	if err != nil {
		t.Fatal(err)
	}
	_, err = b.WriteTo(t.Context(), sink, backup.Options{})
	if err := errors.Join(err, sink.Close(), b.Close()); err != nil {
		t.Fatal(err)
	}
	return sink.Path()
}

// Backups that do not belong together are found out also where the restore ends
// between two of them, with no manifest to compare the result with.
func TestRestoreToAPointChecksEachBackupAgainstItsManifest(t *testing.T) {
	known := history(1, 1, 1, 1, 1, 1, 1)
	// What a stopped node held of its term 1 was never committed from entry 3 on.
	committed := slices.Concat(known[:2], history(1, 1, 2, 2, 2, 2)[2:])
	other := func(m *backup.Metadata) { m.Digest[0] ^= 1 }
	for what, test := range map[string]struct {
		take func(dir string) string
		to   backup.Target
		want error
		says string
	}{
		"sound": {func(dir string) string {
			path := taken(t, dir, known[:3], 0, nil)
			taken(t, dir, known[:5], 4, nil)
			taken(t, dir, known, 6, nil)
			return path
		}, backup.Target{Index: 6}, nil, ""},
		"a log of another history": {func(dir string) string {
			path := taken(t, dir, known[:3], 0, nil)
			taken(t, dir, committed, 1, nil)
			return path
		}, backup.Target{Index: 5}, cluster.ErrLogGap, "entry 3 is of term 2"},
		"a full backup that is not what its manifest says": {func(dir string) string {
			path := taken(t, dir, known[:3], 0, other)
			taken(t, dir, known[:5], 4, nil)
			return path
		}, backup.Target{Index: 4}, backup.ErrDamaged, "at log index 3"},
		"a log backup that is not what its manifest says": {func(dir string) string {
			path := taken(t, dir, known[:3], 0, nil)
			taken(t, dir, known[:5], 4, other)
			taken(t, dir, known, 6, nil)
			return path
		}, backup.Target{Index: 6}, backup.ErrDamaged, "at log index 5"},
		"an older version's log backup that shows its history only after the target": {func(dir string) string {
			path := taken(t, dir, known[:3], 0, nil)
			taken(t, dir, known, 4, other)
			return path
		}, backup.Target{Index: 5}, backup.ErrDamaged, "two histories"},
		"before the cluster was founded": {func(dir string) string {
			return taken(t, dir, append([]*raft.Log{{Index: 1, Term: 1, Type: raft.LogNoop}}, shifted(known)...), 1, nil)
		}, backup.Target{Index: 1}, errAny, "no name yet"},
	} {
		dir := t.TempDir()
		state, later, err := BackupState(t.Context(), filepath.Join(t.TempDir(), "state"), RestoreRequest{Path: test.take(dir), Target: test.to})
		if test.want == nil {
			if err != nil {
				t.Errorf("%s: %v", what, err)
				continue
			}
			if err := state.Close(); err != nil || later.Point != test.to.Index {
				t.Errorf("%s: the state is that of %d, %v", what, later.Point, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), test.says) || test.want != errAny && !errors.Is(err, test.want) {
			t.Errorf("%s: %v, want %v with %q", what, err, test.want, test.says)
		}
	}
}

// errAny stands for any error.
var errAny = errors.New("any")

// shifted are entries one index later.
func shifted(logs []*raft.Log) (later []*raft.Log) {
	for _, log := range logs {
		log := *log
		log.Index++
		later = append(later, &log)
	}
	return later
}

// A restore says which API keys are good again: neither revoked ones nor expired.
func TestRestoreListsTheValidAPIKeys(t *testing.T) {
	key := func(id string, revision uint64, change func(*assertion.APIKey)) []byte {
		k := &assertion.APIKey{ID: id, Revision: revision, Name: "of " + id, Role: assertion.RoleWrite, Secret: assertion.Hash{1}, CreatedAt: 1000}
		if change != nil {
			change(k)
		}
		record, err := assertion.AppendEntry(nil, k)
		if err != nil {
			t.Fatal(err)
		}
		return record
	}
	records := [][]byte{key("good", 1, nil), key("revoked", 1, nil), key("revoked", 2, func(k *assertion.APIKey) { k.Revoked = true }),
		key("expired", 1, func(k *assertion.APIKey) { k.ExpiresAt = 2000 })}
	logs := append(history(1, 1), &raft.Log{Index: 3, Term: 1, Type: raft.LogCommand, Data: fsm.EncodeWrite(1, 1001, records)})
	cfg := testConfig(filepath.Join(t.TempDir(), "data"))
	out, err := Restore(t.Context(), cfg, RestoreRequest{Path: taken(t, t.TempDir(), logs, 0, nil)})
	if err != nil {
		t.Fatal(err)
	}
	if len(out.Keys) != 1 || out.Keys[0].ID != "good" {
		t.Errorf("good keys: %v", out.Keys)
	}
}

// A data directory that may not be replaced is refused before the backup is looked
// at; one that is empty stays so until the backup is checked.
func TestRestoreLooksAtTheDataDirectoryFirst(t *testing.T) {
	sound := taken(t, t.TempDir(), history(2, 2, 2), 0, nil)
	damaged := taken(t, t.TempDir(), history(2, 2, 2), 0, nil)
	if err := os.Remove(filepath.Join(damaged, "state-000000.seg")); err != nil {
		t.Fatal(err)
	}
	within := func(dir string) (names []string) {
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names
	}
	for name, tc := range map[string]struct {
		prepare func(cfg *Config) (release func() error, err error)
		replace bool
		want    error
		holds   []string
	}{
		"not there": {want: backup.ErrDamaged},
		"empty":     {prepare: func(cfg *Config) (func() error, error) { return nil, os.Mkdir(cfg.DataDir, 0o700) }, want: backup.ErrDamaged},
		"data": {prepare: func(cfg *Config) (func() error, error) {
			return nil, errors.Join(os.Mkdir(cfg.DataDir, 0o700), os.WriteFile(filepath.Join(cfg.DataDir, identity.FileName), []byte(`{"node_id":"n1"}`), 0o600))
		}, want: ErrNotEmpty, holds: []string{"LOCK", "node.json"}},
		"data to replace": {prepare: func(cfg *Config) (func() error, error) {
			return nil, errors.Join(os.Mkdir(cfg.DataDir, 0o700), os.WriteFile(filepath.Join(cfg.DataDir, identity.FileName), []byte(`{"node_id":"n1"}`), 0o600))
		}, replace: true, want: backup.ErrDamaged, holds: []string{"LOCK", "node.json"}},
		"in use": {prepare: func(cfg *Config) (func() error, error) {
			lock, err := datadir.Lock(cfg.DataDir)
			return lock.Close, err
		}, replace: true, want: datadir.ErrInUse, holds: []string{"LOCK"}},
		"interrupted": {prepare: func(cfg *Config) (func() error, error) {
			return nil, os.MkdirAll(filepath.Join(cfg.DataDir, stagingName, "state"), 0o700)
		}, want: backup.ErrDamaged, holds: []string{"LOCK", stagingName}},
	} {
		cfg := testConfig(filepath.Join(t.TempDir(), "node"))
		release := func() error { return nil }
		if tc.prepare != nil {
			got, err := tc.prepare(&cfg)
			if err != nil {
				t.Fatal(err)
			}
			if got != nil {
				release = got
			}
		}
		looked := 0
		request := RestoreRequest{Path: damaged, Replace: tc.replace, Progress: func(string) { looked++ }}
		_, err := Restore(t.Context(), cfg, request)
		if !errors.Is(err, tc.want) || (looked > 0) != errors.Is(err, backup.ErrDamaged) {
			t.Errorf("%s: the damaged backup was looked at %d times, %v", name, looked, err)
		}
		if got := within(cfg.DataDir); !slices.Equal(got, tc.holds) {
			t.Errorf("%s: then it holds %v", name, got)
		}
		if siblings := within(filepath.Dir(cfg.DataDir)); len(siblings) > 1 {
			t.Errorf("%s: beside it: %v", name, siblings)
		}
		if err := release(); err != nil {
			t.Error(err)
		}
		request.Path, request.Replace = sound, true
		if _, err := Restore(t.Context(), cfg, request); err != nil {
			t.Errorf("%s: the sound backup: %v", name, err)
		}
	}
}
