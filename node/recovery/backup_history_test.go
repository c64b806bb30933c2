package recovery

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
)

func TestALogBackupContinuesOnlyTheSameEntry(t *testing.T) {
	entries := history(1, 1, 1, 1, 1)
	entries[3].Data = fsm.EncodeTermStart(900, "n2") // its clock is behind, so entry 4 commits at 1002, like entry 3
	state, err := fsm.Open(filepath.Join(t.TempDir(), "state"), testConfig("").State)
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	state.ApplyBatch(entries)
	view, err := state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()

	for name, tc := range map[string]struct {
		after, at uint64
		cut       int  // how many entries the log has lost
		digest    byte // that the node remembers; the backup has 1
		want      error
	}{
		"the same":                      {after: 3, at: 1002},
		"an earlier time":               {after: 3, at: 1001, want: cluster.ErrLogGap},
		"a later time":                  {after: 3, at: 1003, want: cluster.ErrLogGap},
		"another one of that second":    {after: 3, at: 1002, digest: 2, want: cluster.ErrLogGap},
		"a clock that was behind":       {after: 4, at: 1002},
		"the log begins with it":        {after: 3, at: 1002, cut: 2},
		"only its digest is known":      {after: 3, at: 1002, cut: 3, digest: 1},
		"nothing is known of it":        {after: 3, at: 1002, cut: 3, want: cluster.ErrLogGap},
		"the last entry":                {after: 5, at: 1004, want: cluster.ErrLogUnchanged},
		"another last entry":            {after: 5, at: 1003, want: cluster.ErrLogGap},
		"an older client gives no time": {after: 3},
	} {
		logs := raft.NewInmemStore()
		logs.StoreLogs(entries[tc.cut:])
		digests := func(uint64) (assertion.Hash, bool) { return assertion.Hash{tc.digest}, tc.digest != 0 }

		content, err := OfLog(logs, view, digests, backup.Request{After: tc.after, AfterTerm: 1, AfterCommittedAt: tc.at, AfterDigest: assertion.Hash{1}})
		if !errors.Is(err, tc.want) {
			t.Errorf("%s: %v, want %v", name, err, tc.want)
		}
		if err == nil && (content.Head.Previous != nil) != (tc.at != 0) {
			t.Errorf("%s: it continues %v", name, content.Head.Previous)
		}
	}
}
