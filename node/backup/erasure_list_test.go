package backup

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// received is a Source whose backup passes through a stream, as that of a running node does.
func received(t *testing.T, m Metadata, o Options) Source {
	return func(_ Request, sink Sink) (*Metadata, error) {
		var archive bytes.Buffer
		if _, err := Write(t.Context(), NewStream(&archive), m, writing([]byte("content")), o); err != nil {
			return nil, err
		}
		return Receive(t.Context(), &archive, sink, nil)
	}
}

// added stores a backup and finds it again.
func added(t *testing.T, s Store, m Metadata, o Options) Found {
	t.Helper()
	taken, err := add(s, received(t, m, o), Request{})
	if err != nil {
		t.Fatal(err)
	}
	f := Find(t.Context(), s, filepath.Base(taken.Path))
	if f.Err != nil {
		t.Fatal(f.Err)
	}
	return f
}

// ofVersion2 returns the files of a backup as versions 0.4 to 0.9 could write it, with the erasures in the manifest.
func ofVersion2(t *testing.T, m Metadata) fstest.MapFS {
	t.Helper()
	erasures := m.Erasures
	m.Erasures = nil
	files := written(t, m, []byte("state"))
	old, err := ReadMetadata(files)
	if err != nil {
		t.Fatal(err)
	}

	old.FormatVersion, old.Erasures = erasuresVersion, erasures
	files[MetadataName].Data, err = old.encode()
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// withPlainErasures writes encrypted backups as releases did below cluster version 11, with an unencrypted list of erasures.
type withPlainErasures struct{ Store }

func (s withPlainErasures) Create(ctx context.Context, at time.Time) (Destination, error) {
	destination, err := s.Store.Create(ctx, at)
	if err != nil {
		return nil, err
	}
	return plainErasures{destination.(*encryptingDestination)}, nil
}

type plainErasures struct{ *encryptingDestination }

func (d plainErasures) Put(ctx context.Context, name string, content []byte) error {
	if isErasureFile(name) {
		return d.Destination.Put(ctx, name, content)
	}
	return d.encryptingDestination.Put(ctx, name, content)
}

func TestErasuresAreEncryptedAndOlderPlainOnesAreRead(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	file, recipient := identity(t)
	for format, want := range map[uint16]error{10: nil, 11: ErrEncrypted} {
		for _, size := range []int{100, SegmentBytes - 1, SegmentBytes, SegmentBytes + 1} {
			m, dir := full(7), t.TempDir()
			m.Erasures = [][]byte{noise(1, size-2*4-9), noise(2, 9)}
			store := openStore(t, dir, parseKeys(t, []string{recipient}, ""))
			if format == 10 {
				store = withPlainErasures{store}
			}

			f := added(t, store, m, Options{})
			if got := f.Metadata; got.Erasures != nil || got.ErasureCount != 2 || got.FormatVersion != erasureListVersion {
				t.Errorf("version %d holds %d of %d records", got.FormatVersion, len(got.Erasures), got.ErasureCount)
			}
			if err := errors.Join(f.Complete(), f.Check(t.Context())); err != nil {
				t.Errorf("format %d, %d bytes, without an identity: %v", format, size, err)
			}
			if _, err := f.Erasures(); !errors.Is(err, want) {
				t.Errorf("format %d, %d bytes, read without an identity: %v", format, size, err)
			}

			records, err := Find(t.Context(), openStore(t, dir, parseKeys(t, nil, file)), f.Name).Erasures()
			if err != nil || !slices.EqualFunc(records, m.Erasures, bytes.Equal) {
				t.Errorf("format %d, %d bytes: %d records, %v", format, size, len(records), err)
			}

			stored, _ := filepath.Glob(filepath.Join(f.Path, "erasures-*"))
			err = os.WriteFile(stored[0], []byte("rot"), 0o600)
			if checked := f.Check(t.Context()); err != nil || !errors.Is(checked, ErrDamaged) {
				t.Errorf("format %d, %d bytes, damaged: %v, %v", format, size, checked, err)
			}
		}
	}
}

func TestTheErasuresInAManifestOfVersion2AreRead(t *testing.T) {
	m := full(7)
	m.Erasures = [][]byte{{1, 2}, {3}}
	files := ofVersion2(t, m)
	old, err := Verify(files)
	if err != nil {
		t.Fatal(err)
	}

	records, err := Found{Metadata: old, files: files}.Erasures()
	if err != nil || !slices.EqualFunc(records, m.Erasures, bytes.Equal) {
		t.Errorf("%v, %v", records, err)
	}
}

func TestAnOldManifestIsReadInLittleMemory(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	m := full(7)
	m.Erasures = slices.Repeat([][]byte{noise(1, 32<<10)}, 256)
	files := ofVersion2(t, m)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := ReadMetadata(files)
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; err != nil || used > 2<<20 {
		t.Errorf("%d bytes were allocated for a manifest of %d: %v", used, len(files[MetadataName].Data), err)
	}
}

func TestEveryByteBesideTheManifestMatters(t *testing.T) {
	m := logOf(4, 5)
	m.Erasures = [][]byte{{1, 2}, {3}}
	logWithErasures := m
	m.Previous = &Previous{CommittedAt: 1003}
	sink := &memory{files: fstest.MapFS{}}
	if _, err := received(t, m, Options{})(Request{}, sink); err != nil {
		t.Fatal(err)
	}

	for _, files := range []fstest.MapFS{sink.files, ofVersion2(t, logWithErasures)} {
		if _, err := Verify(files); err != nil {
			t.Fatalf("undamaged: %v", err)
		}

		for name, file := range files {
			for at := range file.Data {
				file.Data[at] ^= 1 << (at % 8)
				if _, err := Verify(files); !known(err) {
					t.Fatalf("byte %d of %s is changed: %v", at, name, err)
				}
				file.Data[at] ^= 1 << (at % 8)
			}
		}
	}
}

func TestABackupWithoutItsErasureListIsDamaged(t *testing.T) {
	m := full(7)
	m.Erasures = [][]byte{{1}}
	f := added(t, Folder(t.TempDir()), m, Options{})
	if err := os.Remove(filepath.Join(f.Path, erasureFileName(0))); err != nil {
		t.Fatal(err)
	}

	_, read := f.Erasures()
	_, verified := Verify(f.FS())
	for i, err := range []error{read, verified, f.Complete(), f.Check(t.Context())} {
		if !errors.Is(err, ErrDamaged) {
			t.Errorf("check %d: %v", i, err)
		}
	}
}

func TestErasuresOutliveADamagedHiddenFile(t *testing.T) {
	m := continuing(full(7), 9, 1009)
	m.Erasures = [][]byte{{1}}
	s := Folder(t.TempDir())
	f := added(t, s, m, Options{})
	if err := os.WriteFile(filepath.Join(f.Path, previousName), []byte("rot"), 0o600); err != nil {
		t.Fatal(err)
	}

	damaged := Find(t.Context(), s, f.Name)
	f = damaged.ForErasures()
	if !errors.Is(damaged.Err, ErrDamaged) || f.Err != nil {
		t.Fatalf("for a chain: %v; for its erasures: %v", damaged.Err, f.Err)
	}

	records, err := f.Erasures()
	if err != nil || !slices.EqualFunc(records, m.Erasures, bytes.Equal) {
		t.Errorf("%v, %v", records, err)
	}
}
