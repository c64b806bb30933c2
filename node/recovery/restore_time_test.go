package recovery

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
)

// dated is a history whose commands have some own times, after its founding at 1000.
func dated(times ...uint64) []*raft.Log {
	logs := history(1)
	for _, at := range times {
		logs = append(logs, &raft.Log{Index: uint64(len(logs) + 1), Term: 1, Type: raft.LogCommand, Data: fsm.EncodeTermStart(at, "n1")})
	}
	return logs
}

func TestARestoreToATimeAfterAClockWasWrong(t *testing.T) {
	const target, future = 1150, 1 << 36
	// A part is a backup from a log index, or a full one for 0, up to another.
	type part struct{ first, last uint64 }
	for name, tc := range map[string]struct {
		times []uint64 // of the entries from 2 on
		parts []part   // after a full backup of entry 1
		want  uint64   // the index that is restored, or 0
		says  []string
	}{
		"sound clocks":              {times: []uint64{1100, 1150, 1151, 1160}, parts: []part{{2, 5}}, want: 3},
		"clocks that differ later":  {times: []uint64{1100, 1165, 1155}, parts: []part{{2, 4}}, want: 2},
		"it was ahead only later":   {times: []uint64{1100, 1160, future, 1170}, parts: []part{{2, 5}}, want: 2},
		"it was behind before":      {times: []uint64{1100, 5, 1120, 1160}, parts: []part{{2, 5}}, want: 4},
		"it was caught up before":   {times: []uint64{1140, 1100, 1145, 1160}, parts: []part{{2, 5}}, want: 4},
		"the log is still ahead":    {times: []uint64{1100, future, 1120, 1160}, parts: []part{{2, 5}}, says: []string{"--to-index 4 ", "--to-index 2 "}},
		"real time has caught up":   {times: []uint64{1100, 1200, 1120, 1160, 1300}, parts: []part{{2, 6}}, says: []string{"--to-index 4 ", "--to-index 2 "}},
		"by a second":               {times: []uint64{1100, 1151, 1150, 1160}, parts: []part{{2, 5}}, says: []string{"--to-index 4 "}},
		"in a later backup":         {times: []uint64{1200, 1210, 1120, 1300}, parts: []part{{2, 2}, {3, 3}, {4, 5}}, says: []string{"--to-index 4 ", "--to-index 1 "}},
		"in backups that overlap":   {times: []uint64{1100, 1160, 1170}, parts: []part{{2, 3}, {2, 4}, {0, 3}}, want: 2},
		"behind a full backup":      {times: []uint64{1200, 1120, 1140, 1300}, parts: []part{{0, 3}, {4, 5}}, says: []string{"--to-index 4 "}},
		"it was ahead at that time": {times: []uint64{1100, 1900, 1901, 1160}, parts: []part{{2, 5}}, says: []string{"--to-index 4 ", "--to-index 2 "}},
		"only the manifest shows":   {times: []uint64{1100, 9000}, parts: []part{{2, 3}}, says: []string{"--to-index 3 ", "--to-index 2 "}},
		"there are only full ones":  {times: []uint64{9000, 1120}, parts: []part{{0, 3}}, says: []string{"--to-index 3 "}},
	} {
		logs, dir := dated(tc.times...), t.TempDir()
		path := taken(t, dir, logs[:1], 0, nil)
		for _, p := range tc.parts {
			taken(t, dir, logs[:p.last], p.first, nil)
		}

		cfg := testConfig(filepath.Join(t.TempDir(), "data"))
		out, err := Restore(t.Context(), cfg, RestoreRequest{Path: path, Target: backup.Target{Time: target}})
		if tc.want != 0 {
			if err != nil || out.Point != tc.want {
				t.Errorf("%s: restored up to %d (%v), want %d", name, out.Point, err, tc.want)
			}
			continue
		}

		for _, text := range tc.says {
			if !errors.Is(err, ErrDoubtfulTime) || !strings.Contains(err.Error(), text) {
				t.Errorf("%s: %v, want a refusal with %q", name, err, text)
			}
		}
		if _, err := os.Stat(filepath.Join(cfg.DataDir, identity.FileName)); err == nil {
			t.Errorf("%s: a node was made", name)
		}
	}
}

func TestADateThatHasNotComeIsInDoubt(t *testing.T) {
	dir := t.TempDir()
	byTheWrongClock := func(m *backup.Metadata) { m.Timestamp = time.Unix(9000, 0).UTC() }
	taken(t, dir, dated(1100, 9000), 1, byTheWrongClock)
	all, err := backup.List(t.Context(), backup.Folder(dir))
	succeed(t, err)

	r := RestoreRequest{Target: backup.Target{Time: 1150}}
	for now, want := range map[int64]error{8989: ErrDoubtfulTime, 8990: nil} {
		if err := r.checkTime(t.Context(), all, all[0].Metadata, time.Unix(now, 0)); !errors.Is(err, want) {
			t.Errorf("at %d: %v, want %v", now, err, want)
		}
	}
}

func TestASlowClockOutsideTheLogPutsNoTimeInDoubt(t *testing.T) {
	const slow, right = 1050, 2000
	for name, tc := range map[string]struct {
		manifest, now int64
		first         uint64 // of the log backup, which follows a full one
	}{
		"the node that served the backup":   {slow, right, 2},
		"the machine that restores":         {right, slow, 2},
		"the time lies between two backups": {slow, slow, 3},
	} {
		logs, dir := dated(1100, 1400, 1500), t.TempDir()
		taken(t, dir, logs[:tc.first-1], 0, nil)
		taken(t, dir, logs, tc.first, func(m *backup.Metadata) { m.Timestamp = time.Unix(tc.manifest, 0).UTC() })
		all, err := backup.List(t.Context(), backup.Folder(dir))
		succeed(t, err)

		r := RestoreRequest{Target: backup.Target{Time: 1150}}
		if err := r.checkTime(t.Context(), all, all[0].Metadata, time.Unix(tc.now, 0)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestATimeWithoutDoubtDividesTheCommands(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		times := rapid.SliceOf(rapid.Uint64Range(1, 40)).Draw(t, "times")
		s := timeSearch{target: rapid.Uint64Range(1, 40).Draw(t, "target")}
		var last, count uint64 // of the commands that are dated by the target
		for i, at := range times {
			s.command(datedEntry{uint64(i + 1), at})
			if at <= s.target {
				last, count = uint64(i+1), count+1
			}
		}

		err := s.doubt()
		if last != count && (err == nil || !strings.Contains(err.Error(), fmt.Sprintf("give --to-index %d ", last))) {
			t.Fatalf("entry %d is behind a later one: %v", last, err)
		}
	})
}
