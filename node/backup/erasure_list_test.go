package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"testing/fstest"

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

func TestErasuresAreReadOnlyOnDemandAndWithoutAnIdentity(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	_, recipient := identity(t)
	for _, separate := range []bool{false, true} {
		for _, size := range []int{100, SegmentBytes - 1, SegmentBytes, SegmentBytes + 1} {
			m := full(7)
			m.Erasures = [][]byte{noise(1, size-2*4-9), noise(2, 9)}
			s := openStore(t, t.TempDir(), parseKeys(t, []string{recipient}, ""))
			f := added(t, s, m, Options{SeparateErasures: separate})
			if got := f.Metadata; got.Erasures != nil || got.ErasureCount != 2 || got.FormatVersion != 2+boolean(separate) {
				t.Errorf("version %d holds %d of %d records", got.FormatVersion, len(got.Erasures), got.ErasureCount)
			}

			records, err := f.Erasures()
			err = errors.Join(err, f.Complete(), f.Check(t.Context()))
			if err != nil || !slices.EqualFunc(records, m.Erasures, bytes.Equal) {
				t.Errorf("separate %v, %d bytes: %d records, %v", separate, size, len(records), err)
			}

			manifest, err := os.Stat(filepath.Join(f.Path, MetadataName))
			if err != nil || separate && manifest.Size() > 1000 {
				t.Errorf("the manifest grows: %v, %v", manifest, err)
			}
		}
	}
}

func TestAnOldManifestIsReadInLittleMemory(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	m := full(7)
	m.Erasures = slices.Repeat([][]byte{noise(1, 32<<10)}, 256)
	files := written(t, m, []byte("state"))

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
	m.Previous = &Previous{CommittedAt: 1003}
	for _, separate := range []bool{false, true} {
		sink := &memory{files: fstest.MapFS{}}
		if _, err := received(t, m, Options{SeparateErasures: separate})(Request{}, sink); err != nil {
			t.Fatal(err)
		}
		if got, err := Verify(sink.files); err != nil || *got.Previous != *m.Previous {
			t.Fatalf("undamaged: %+v, %v", got, err)
		}

		for name, file := range sink.files {
			for at := range file.Data {
				file.Data[at] ^= 1 << (at % 8)
				if _, err := Verify(sink.files); !known(err) {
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
	f := added(t, Folder(t.TempDir()), m, Options{SeparateErasures: true})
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

func TestWhatIsNewIsHiddenFromVersion06(t *testing.T) {
	fields := []string{"format_version", "kind", "cluster_id", "node", "first_index", "previous_term", "index", "term", "committed_at", "timestamp",
		"assertion_count", "digest", "software_version", "erasures", "purged_index", "content_bytes", "file_count", "total_bytes", "files", "blake3"}
	for _, m := range []Metadata{full(7), continuing(full(7), 9, 1009)} {
		m.Erasures = [][]byte{{1}}
		f := added(t, MarkExtra(Folder(t.TempDir())), m, Options{})
		if f.Extra != (m.Kind == Full) {
			t.Errorf("a %s backup is extra: %v", m.Kind, f.Extra)
		}
		if visible, _ := filepath.Glob(filepath.Join(f.Path, "[^.]*")); len(visible) != 2 {
			t.Errorf("it has the files %v", visible)
		}

		raw, _ := os.ReadFile(filepath.Join(f.Path, MetadataName))
		var manifest map[string]any
		if err := json.Unmarshal(raw, &manifest); err != nil {
			t.Fatal(err)
		}
		for name := range manifest {
			if !slices.Contains(fields, name) {
				t.Errorf("version 0.6 does not know the field %s", name)
			}
		}
	}
}

func TestErasuresOutliveADamagedHiddenFile(t *testing.T) {
	m := continuing(full(7), 9, 1009)
	m.Erasures = [][]byte{{1}}
	for _, separate := range []bool{false, true} {
		s := Folder(t.TempDir())
		f := added(t, s, m, Options{SeparateErasures: separate})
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
			t.Errorf("separate %v: %v, %v", separate, records, err)
		}
	}
}
