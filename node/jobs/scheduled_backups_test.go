package jobs

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
)

// idleSource is a BackupSource whose state never changes.
type idleSource struct{ db *index.DB }

func (idleSource) ClusterID() string { return "cluster" }

func (idleSource) PurgeIndexes() (due, purged uint64, err error) { return 0, 0, nil }

func (s idleSource) Read(context.Context, cluster.Consistency) (*index.View, error) {
	return s.db.View()
}

func (s idleSource) StoreBackup(ctx context.Context, store backup.Store) (string, *backup.Metadata, error) {
	view, err := s.db.View()
	if err != nil {
		return "", nil, err
	}
	defer view.Close()
	head := backup.Metadata{Kind: backup.Full, ClusterID: s.ClusterID(), Index: 1, Term: 1, Digest: view.Digest(), Timestamp: time.Now().UTC().Truncate(time.Second)}
	place, err := store.Create(ctx, head.Timestamp)
	if err != nil {
		return "", nil, err
	}
	m, err := backup.Write(ctx, place, head, func(w io.Writer) error {
		_, err := io.WriteString(w, "state")
		return err
	}, backup.Options{})
	return place.Path(), m, errors.Join(err, place.Close())
}

func (idleSource) WriteLog(context.Context, backup.Request, backup.Sink, bool) (*backup.Metadata, error) {
	return nil, cluster.ErrLogUnchanged
}

func hourlyBackups(t *testing.T, store backup.Store) *Backups {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	db, err := index.Open(t.TempDir(), index.Options{Logger: log, CacheBytes: 1 << 20, MemTableBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return &Backups{Schedule: BackupSchedule{Store: store, Interval: time.Hour, Keep: 5}, Source: idleSource{db}, Poll: time.Second, Now: time.Now, Log: log}
}

// listing counts how often a store is listed.
type listing struct {
	backup.Store
	lists int
}

func (c *listing) Names(ctx context.Context) ([]string, error) {
	c.lists++
	return c.Store.Names(ctx)
}

// A backup that says it was taken in the future, by a node whose clock was ahead,
// does not keep the next one away; and each run reads the store once.
func TestABackupOfTheFutureIsNotTheLastSuccess(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	store := &listing{Store: backup.Folder(dir)}
	b := hourlyBackups(t, store)
	held := func() []backup.Found {
		all, err := backup.List(t.Context(), backup.Folder(dir))
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	run := func(want int) {
		t.Helper()
		before := store.lists
		if _, err := b.backupIfDue(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := len(held()); got != want || store.lists != before+1 {
			t.Errorf("%d backups after %d lists, want %d after 1", got, store.lists-before, want)
		}
	}
	run(1)
	run(1) // not due
	ahead := *held()[0].Metadata
	ahead.Timestamp, ahead.Index, ahead.Digest = ahead.Timestamp.AddDate(10, 0, 0), ahead.Index+1, [32]byte{1}
	sink, err := backup.NewDir(dir, ahead.Timestamp)
	if err != nil {
		t.Fatal(err)
	}
	_, err = backup.Write(t.Context(), sink, ahead, func(io.Writer) error { return nil }, backup.Options{})
	if err := errors.Join(err, sink.Close()); err != nil {
		t.Fatal(err)
	}
	b.state = backupState{} // as on a node that has just come to lead
	run(2)                  // the first one is still recent
	if err := store.Remove(t.Context(), held()[0].Name); err != nil {
		t.Fatal(err)
	}
	run(2)
	if success, _, _ := b.state.get(); success.After(time.Now()) {
		t.Errorf("the last success is at %v", success)
	}
	// This node's own clock was ahead, and is set right.
	b.state.success = time.Now().AddDate(1, 0, 0)
	b.state.set(time.Now(), time.Time{}, 0)
	if success, _, _ := b.state.get(); !success.IsZero() {
		t.Errorf("the last success is at %v", success)
	}
}

// A newest backup that lost something does not keep the next one away: neither
// because the state is the same, nor because it is young.
func TestAnIncompleteBackupIsReplaced(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := hourlyBackups(t, backup.Folder(dir))
	run := func(want int) (newest backup.Found) {
		t.Helper()
		if _, err := b.backupIfDue(t.Context()); err != nil {
			t.Fatal(err)
		}
		all, err := backup.List(t.Context(), backup.Folder(dir))
		if err != nil {
			t.Fatal(err)
		}
		if len(all) != want {
			t.Fatalf("%d backups, want %d", len(all), want)
		}
		return all[len(all)-1]
	}
	for want := 1; want <= 3; want++ {
		newest := run(want)
		if err := newest.Complete(); err != nil {
			t.Error(err)
		}
		run(want) // it holds the state
		if err := os.Remove(filepath.Join(newest.Path, newest.Metadata.Files[0].Name)); err != nil {
			t.Fatal(err)
		}
		if want == 2 {
			b.state = backupState{} // as on a node that has just come to lead
		}
	}
}

// unreachable is a store that cannot be listed.
type unreachable struct {
	backup.Store
	attempts []time.Time
	stop     func()
}

func (u *unreachable) Names(context.Context) ([]string, error) {
	u.attempts = append(u.attempts, time.Now())
	if len(u.attempts) == 100 {
		u.stop()
	}
	return nil, errors.New("the store does not answer")
}

func TestANodeThatDoesNotServeYetHasNotFailedItsBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, timer := new(Backups), &backupTimer{kind: backup.Full, interval: time.Hour}

		b.attempt(t.Context(), timer, func(context.Context) (time.Time, error) { return time.Time{}, cluster.ErrRecovering })

		if timer.err != nil || timer.left() != recoveringRetry {
			t.Errorf("the timer has the error %v, and is due in %v", timer.err, timer.left())
		}
	})
}

func TestThePauseAfterAFailedBackupDoublesUpToTheInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		store := &unreachable{stop: stop}
		b := &Backups{Schedule: BackupSchedule{Store: store, Interval: time.Hour}, Source: idleSource{}, Poll: time.Hour, Now: time.Now, Log: slog.New(slog.DiscardHandler)}
		b.Run(ctx)
		want := backupRetry
		for i := 1; i < len(store.attempts); i++ {
			if pause := store.attempts[i].Sub(store.attempts[i-1]); pause != want {
				t.Fatalf("the pause after failure %d is %v, want %v", i, pause, want)
			}
			want = min(2*want, time.Hour)
		}
	})
}

// faultyStore is a folder that damages the backups that are written, or cannot read their segments.
type faultyStore struct {
	backup.Folder
	damages, unreadable bool
	created             time.Duration
}

func (s *faultyStore) Create(ctx context.Context, at time.Time) (backup.Destination, error) {
	s.created += time.Second // the name of a removed backup must not be used again
	place, err := s.Folder.Create(ctx, at.Add(s.created))
	if s.damages {
		place = damagingPlace{place}
	}
	return place, err
}

func (s *faultyStore) Open(ctx context.Context, name string) fs.FS {
	if s.unreadable {
		return unreadableSegments{s.Folder.Open(ctx, name)}
	}
	return s.Folder.Open(ctx, name)
}

type damagingPlace struct{ backup.Destination }

func (p damagingPlace) Put(ctx context.Context, name string, content []byte) error {
	if name != backup.MetadataName {
		content = slices.Clone(content)
		content[len(content)/2] ^= 1
	}
	return p.Destination.Put(ctx, name, content)
}

type unreadableSegments struct{ fs.FS }

func (u unreadableSegments) Open(name string) (fs.File, error) {
	if strings.HasSuffix(name, ".seg") {
		return nil, errors.New("the store does not answer")
	}
	return u.FS.Open(name)
}

func TestTheScheduleKeepsASoundBackupUntilItHasAnother(t *testing.T) {
	t.Parallel()
	store := &faultyStore{Folder: backup.Folder(t.TempDir())}
	b := hourlyBackups(t, store)
	b.Schedule.Keep = 1
	b.Now = func() time.Time { return time.Now().Add(time.Minute) } // so that no backup is of this very second
	run := func(says string, wantBackups, wantDamages int) []backup.Found {
		t.Helper()
		_, err := b.backupIfDue(t.Context())
		if (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
			t.Fatalf("the run ended with %v, want %q", err, says)
		}
		all, err := backup.List(t.Context(), store.Folder)
		if err != nil || len(all) != wantBackups || b.state.damagesFound() != wantDamages {
			t.Fatalf("%d backups and %d damages (%v), want %d and %d", len(all), b.state.damagesFound(), err, wantBackups, wantDamages)
		}
		return all
	}
	sound := run("", 1, 0)[0]

	store.damages = true
	if _, _, err := b.Source.StoreBackup(t.Context(), store); err != nil {
		t.Fatal(err)
	}
	b.Schedule.Interval = time.Second
	run(sound.Path+", is kept too", 2, 1)
	if success, _, _ := b.state.get(); !success.Equal(sound.Metadata.Timestamp) {
		t.Errorf("the last success is at %v, and the sound backup of %v", success, sound.Metadata.Timestamp)
	}
	b.Schedule.Interval = time.Hour // the retries do not wait until a backup is due
	run(sound.Path+", is kept too", 2, 2)

	store.damages, store.unreadable = false, true
	run("could not be checked", 3, 2)
	run("could not be checked", 3, 2)

	store.unreadable = false
	if last := run("", 1, 2)[0]; last.Check(t.Context()) != nil {
		t.Errorf("%s is left, which is not sound", last.Path)
	}
}

func TestDamagedBackupsPushOutNoSoundOnes(t *testing.T) {
	t.Parallel()
	store := &faultyStore{Folder: backup.Folder(t.TempDir())}
	b := hourlyBackups(t, store)
	b.Now = func() time.Time { return time.Now().Add(time.Minute) } // so that no backup is of this very second
	for i := range b.Schedule.Keep + 1 {
		store.damages = i == b.Schedule.Keep
		if _, _, err := b.Source.StoreBackup(t.Context(), store); err != nil {
			t.Fatal(err)
		}
	}

	for run, wantDamaged := range []int{1, 1, 1, 0} {
		store.damages = wantDamaged > 0
		if _, err := b.backupIfDue(t.Context()); (err != nil) != store.damages {
			t.Fatalf("run %d ended with %v", run, err)
		}

		all, err := backup.List(t.Context(), store.Folder)
		if err != nil {
			t.Fatal(err)
		}
		sound := slices.DeleteFunc(slices.Clone(all), func(f backup.Found) bool { return f.Check(t.Context()) != nil })
		if len(sound) != b.Schedule.Keep || len(all)-len(sound) != wantDamaged {
			t.Fatalf("run %d leaves %d backups, of which %d are sound", run, len(all), len(sound))
		}
	}
}

// slowSource takes hours for a full backup, and notes for each log backup whether it is throttled.
type slowSource struct {
	BackupSource
	throttled chan bool
}

func (slowSource) StoreBackup(ctx context.Context, _ backup.Store) (string, *backup.Metadata, error) {
	<-ctx.Done()
	return "", nil, ctx.Err()
}

func (s slowSource) WriteLog(_ context.Context, _ backup.Request, _ backup.Sink, throttled bool) (*backup.Metadata, error) {
	s.throttled <- throttled
	return nil, cluster.ErrLogUnchanged
}

func TestLogBackupsGoOnBesideAFullBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := hourlyBackups(t, backup.Folder(t.TempDir()))
		if _, err := b.backupIfDue(t.Context()); err != nil {
			t.Fatal(err)
		}
		all, err := b.list(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		source := slowSource{changedSource{b.Source}, make(chan bool, 100)}
		b.Source = source
		b.Schedule.LogInterval = 10 * time.Minute
		time.Sleep(2 * time.Hour)
		ctx, stop := context.WithTimeout(t.Context(), 55*time.Minute)
		defer stop()
		b.Run(ctx)
		if success, _, _ := b.state.get(); !success.Equal(all[0].Metadata.Timestamp) {
			t.Fatalf("no full backup was running: the last success is at %v", success)
		}

		if err := b.SaveLog(t.Context()); err != nil {
			t.Fatal(err)
		}
		close(source.throttled)
		var got []bool
		for throttled := range source.throttled {
			got = append(got, throttled)
		}
		if want := []bool{true, true, true, true, true, false}; !slices.Equal(got, want) {
			t.Errorf("the log backups were throttled as in %v, want %v", got, want)
		}
	})
}

// changedSource has purged an erasure that no backup knows of, so a full backup is due.
type changedSource struct{ BackupSource }

func (changedSource) PurgeIndexes() (due, purged uint64, err error) { return 2, 2, nil }
