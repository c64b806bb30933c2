package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/tests/testkit/s3test"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var errNoAnswer = errors.New("the store does not answer")

// series makes up backups from letters, oldest first. Full backups are sound (S), damaged (D), without
// checksums (N) or unreadable (U). L is a log backup, and X has a damaged manifest. Lower case is
// a second cluster. Each is named by its letter and position.
func series(letters string) (all []Found, check func(Found) error) {
	for i, letter := range letters {
		m := full(uint64(i + 1))
		if letter == 'L' || letter == 'l' {
			m = logOf(m.Index, m.Index)
		}
		if letter >= 'a' {
			m.ClusterID = "c2"
		}
		f := Found{Name: fmt.Sprintf("%02d%c", i, letter), Metadata: &m}
		f.Path = f.Name
		if letter == 'X' {
			f.Metadata, f.Err = nil, ErrDamaged
		}
		all = append(all, f)
	}
	return all, func(f Found) error {
		return map[string]error{"D": ErrDamaged, "N": ErrNoChecksums, "U": errNoAnswer}[strings.ToUpper(f.Name[2:])]
	}
}

func removes(p Pruning, f Found) bool {
	return slices.ContainsFunc(p.Remove, func(gone Found) bool { return gone.Name == f.Name })
}

func TestWhatPruningKeepsBesideAnUnsoundBackup(t *testing.T) {
	for _, test := range []struct {
		before          string
		keep            int
		after           string
		damaged, failed bool
		says            string
	}{
		{"SLSLS", 1, "....S", false, false, ""},
		{"DDS", 1, "..S", false, false, ""},
		{"SD", 2, "SD", false, false, ""}, // nothing is to go, so nothing is read
		{"SLSLDL", 1, "..SLDL", true, false, "02S, is kept too"},
		{"SSDD", 1, ".S.D", true, false, "01S, is kept too"},
		{"SSD", 2, ".SD", true, false, "01S, is kept too"},
		{"LDLD", 1, "LDLD", true, false, "all its backups are kept"},
		{"LD", 1, "LD", true, false, "all its backups are kept"},
		{"SLSU", 1, "SLSU", false, true, "03U could not be checked"},
		{"SUD", 1, "SUD", true, true, "Prune again when the backup can be read"},
		{"NNN", 1, "NNN", false, false, "Take a new full backup"},
		{"NNS", 1, "..S", false, false, ""},
		{"SSNN", 1, ".SNN", false, false, "01S, is kept too"},
		{"ND", 1, "ND", true, false, "all its backups are kept"},
		{"SsDs", 1, "S.Ds", true, false, "00S, is kept too"},
		{"SSX", 1, ".SX", true, false, "does not count"},
		{"XSS", 1, "X.S", false, false, ""},
	} {
		all, check := series(test.before)
		p := prune(all, Keep{Full: test.keep, Since: time.Now()}, check)
		after := []byte(test.before)
		for i, f := range all {
			if removes(p, f) {
				after[i] = '.'
			}
		}
		if string(after) != test.after {
			t.Errorf("%s, keep %d: %s is left, want %s", test.before, test.keep, after, test.after)
		}
		if len(p.Findings) != min(len(test.says), 1) {
			t.Errorf("%s: the findings are %v, want %q", test.before, p.Findings, test.says)
		}
		for _, f := range p.Findings {
			if f.Damaged() != test.damaged || f.StoreFailed() != test.failed || !strings.Contains(f.String(), test.says) || f.KeepsErased {
				t.Errorf("%s: damaged %t, failed %t: %s", test.before, f.Damaged(), f.StoreFailed(), f)
			}
		}
	}
}

func TestPruningNeverRemovesTheNewestSoundBackupOrItsLog(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		all, check := series(rapid.StringMatching(`[SDNULXsdl]{0,12}`).Draw(t, "backups"))
		keep := Keep{Full: rapid.IntRange(1, 3).Draw(t, "keep"), Since: time.Unix(rapid.Int64Range(5000, 5020).Draw(t, "since"), 0)}
		p := prune(all, keep, check)
		soundSeen := map[string]bool{}
		for _, f := range slices.Backward(all) {
			if f.Metadata == nil {
				continue
			}
			if !soundSeen[f.Metadata.ClusterID] && removes(p, f) && !errors.Is(check(f), ErrDamaged) {
				t.Fatalf("%s is removed, and no later full backup is sound", f.Name)
			}
			if f.Metadata.Kind == Full && check(f) == nil {
				soundSeen[f.Metadata.ClusterID] = true
			}
		}
		unchecked := Pruning{Remove: surplus(all, keep, nil)}
		for _, f := range p.Remove {
			if !removes(unchecked, f) || !soundSeen[f.Metadata.ClusterID] {
				t.Fatalf("%s is removed", f.Name)
			}
		}
	})
}

func TestPruningSaysThatErasedContentStays(t *testing.T) {
	for name, test := range map[string]struct {
		erase func(sound, damaged *Metadata)
		stays bool
	}{
		"between the two":    {func(_, d *Metadata) { d.ErasureCount, d.PurgedIndex = 1, 2 }, true},
		"and not purged yet": {func(_, d *Metadata) { d.ErasureCount = 1 }, true},
		"before both": {func(s, d *Metadata) {
			s.ErasureCount, s.PurgedIndex, d.ErasureCount, d.PurgedIndex = 1, 1, 1, 1
		}, false},
	} {
		all, check := series("SD")
		test.erase(all[0].Metadata, all[1].Metadata)
		p := prune(all, Keep{Full: 1, Since: time.Now()}, check)
		if says := fmt.Sprint(p.Findings); strings.Contains(says, "Erased content") != test.stays {
			t.Errorf("an erasure %s: %s", name, says)
		}
	}
}

func TestCheckNeedsNoIdentity(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	_, recipient := identity(t)
	flip := func(b []byte) []byte {
		b[len(b)/2] ^= 1
		return b
	}
	for kind, at := range kinds(t) {
		for what, keys := range map[string]Keys{"plain": {}, "encrypted": parseKeys(t, []string{recipient}, "")} {
			location := at.location + "/" + what
			name := filepath.Base(take(t, openStore(t, location, keys), 1e9, full(10), make([]byte, SegmentBytes+1)))
			dir, last := filepath.Join(at.dir, what, name), segmentName(Full, 1)
			// check changes a file for one check. A change that returns nil removes the file.
			check := func(file string, change func([]byte) []byte, want error) {
				t.Helper()
				path := filepath.Join(dir, file)
				sound, err := os.ReadFile(path)
				if err != nil {
					t.Fatal(err)
				}
				if changed := change(bytes.Clone(sound)); changed == nil {
					err = os.Remove(path)
				} else {
					err = os.WriteFile(path, changed, 0o600)
				}
				got := Find(t.Context(), openStore(t, location, Keys{}), name).Check(t.Context())
				if err := errors.Join(err, os.WriteFile(path, sound, 0o600)); err != nil {
					t.Fatal(err)
				}
				if !errors.Is(got, want) {
					t.Errorf("%s, %s, %s: %v, want %v", kind, what, file, got, want)
				}
			}
			if what == "encrypted" {
				last += sealedSuffix
				check(checksumsName, func([]byte) []byte { return nil }, ErrNoChecksums)
				check(checksumsName, flip, ErrNoChecksums)
			}
			check(last, bytes.Clone, nil)
			check(last, flip, ErrDamaged)
			check(last, func(b []byte) []byte { return b[:len(b)-1] }, ErrDamaged)
			check(last, func([]byte) []byte { return nil }, ErrDamaged)
		}
	}
}

func TestABucketThatDoesNotAnswerLosesNoBackup(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	server := s3test.Start(t)
	s := openStore(t, "s3://"+s3test.Bucket, Keys{})
	take(t, s, 1e9, full(1), noise(1, 100))
	take(t, s, 1e9+1, full(2), noise(2, 100))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	all, err := List(ctx, s)
	if err != nil {
		t.Fatal(err)
	}
	keep := Keep{Full: 1, Since: time.Now()}
	if p := Prune(ctx, all, keep); len(p.Remove) != 1 || len(p.Findings) != 0 {
		t.Errorf("while the bucket answers: %+v", p)
	}
	reached := server.Hold(func(method, key string) bool { return method == "GET" && strings.HasSuffix(key, ".seg") })
	go func() { <-reached; cancel() }()
	p := Prune(ctx, all, keep)
	if len(p.Remove) != 0 || len(p.Findings) != 1 || p.Findings[0].Damaged() || !p.Findings[0].StoreFailed() {
		t.Errorf("while it does not: %+v", p)
	}
}
