package raftlog

import (
	"errors"
	"os"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

func TestALogIsConvertedThereAndBack(t *testing.T) {
	dir := t.TempDir()
	if _, err := Convert(dir, Options{Kind: WAL}); !errors.Is(err, ErrKind) {
		t.Errorf("a folder without a log: %v", err)
	}
	fill(t, dir, 1, 300, 101)
	logs, done := openTestLog(t, dir)
	if err := errors.Join(logs.SetUint64([]byte(KeyVoteTerm), 2), logs.Set([]byte(KeyVote), []byte("n1"))); err != nil {
		t.Fatal(err)
	}
	done()
	for _, kind := range []string{Bolt, WAL, WAL, Bolt, WAL} {
		there, err := KindOf(dir)
		if err != nil {
			t.Fatal(err)
		}
		// What an interrupted one has left does not disturb.
		if err := errors.Join(os.MkdirAll(walPath(convertPath(dir)), 0o700), os.WriteFile(walMetaPath(walPath(convertPath(dir))), nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		if entries, err := Convert(dir, Options{Kind: kind}); errors.Is(err, ErrConverted) != (kind == there) || err != nil && kind != there || entries != 200 {
			t.Fatalf("from %s to %s: %d entries, %v", there, kind, entries, err)
		}
		if now, err := KindOf(dir); err != nil || now != kind {
			t.Fatalf("the log is of the kind %q, %v; want %s", now, err, kind)
		}
		check(t, dir, 101, 300)
		logs, done := openTestLog(t, dir)
		term, err := logs.GetUint64([]byte(KeyVoteTerm))
		vote, err2 := logs.Get([]byte(KeyVote))
		if err := errors.Join(err, err2); err != nil || term != 2 || string(vote) != "n1" {
			t.Errorf("the last vote is %q in term %d, %v", vote, term, err)
		}
		done()
	}
	if _, err := os.Stat(convertPath(dir)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder of the conversion is still there: %v", err)
	}
	if _, _, err := Compact(dir); !errors.Is(err, ErrKind) {
		t.Errorf("a log without anything to compact: %v", err)
	}
	if _, err := Open(dir, Options{Kind: Bolt}); !errors.Is(err, ErrKind) {
		t.Errorf("a log of another kind: %v", err)
	}
}

// halfConverted is a data directory whose conversion to a WAL log was interrupted after
// the copy was put into its place.
func halfConverted(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	fill(t, dir, 1, 100, 51)
	if err := copyLogAs(dir, Options{Kind: Bolt}, Options{Kind: WAL}); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A conversion that was interrupted after the copy was put into its place is ended
// by the next one; until then nothing opens either log.
func TestAConversionIsEndedByTheNext(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		dir := halfConverted(t)
		if _, err := Open(dir, Options{Kind: kind}); !errors.Is(err, ErrKind) {
			t.Errorf("of two logs one is opened: %v", err)
		}
		if entries, err := Convert(dir, Options{Kind: kind}); err != nil || entries != 50 {
			t.Fatalf("%d entries, %v", entries, err)
		}
		check(t, dir, 51, 100)
		if now, err := KindOf(dir); err != nil || now != kind {
			t.Errorf("the log is of the kind %q, %v; want %s", now, err, kind)
		}
	})
}

// A copy that is another log costs nothing.
func TestAConversionThatWentWrongRemovesNothing(t *testing.T) {
	dir := halfConverted(t)
	copied, err := openKind(dir, Options{Kind: WAL})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(copied.DeleteRange(100, 100), copied.StoreLog(logtest.Entry(100, 9)), copied.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := Convert(dir, Options{Kind: WAL}); err == nil {
		t.Error("two logs that differ are taken for the same")
	}
	for _, path := range []string{boltPath(dir), walMetaPath(walPath(dir))} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
}
