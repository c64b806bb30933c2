package recovery

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
)

// The state is of the first cluster version, and the log does not continue it.
func TestPurgeKeepsAndNamesALogThatItCannotMerge(t *testing.T) {
	const name = erasedName
	write := func(at uint64, subject string) *raft.Log {
		claim := claimtest.Claim(int(at))
		claim.Subject = subject
		record, err := assertion.AppendEntry(nil, claim)
		succeed(t, err)
		return &raft.Log{Index: at, Term: 1, Data: fsm.EncodeWrite(1, 1000, [][]byte{record})}
	}
	cfg := testConfig(filepath.Join(t.TempDir(), "retired"))
	state, stateErr := cfg.openState()
	logs, logErr := cfg.openLog()
	succeed(t, stateErr, logErr)
	entries := history(1)
	for i, subject := range []string{name, name + ":home", "42", "Ann Lee", "order:42", "Ann Lee Jr"} {
		entries = append(entries, write(uint64(2+i), subject))
	}
	succeed(t, state.Replay(entries), state.Close(), logs.StoreLog(write(19, name)), logs.Close())

	names := []assertion.NameHash{assertion.HashName(name), assertion.HashName("42"), assertion.HashName("ann_lee")}
	request := PurgeRequest{Erasures: Erasures{{ID: "e", Reason: "r", Names: names}}}
	var kept string
	for range 2 {
		err := Purge(t.Context(), cfg, request)
		files := remnants.Find(t, cfg.DataDir, name)
		if len(files) != 1 || err == nil || !strings.Contains(err.Error(), filepath.Dir(files[0])) {
			t.Fatalf("the name is in %v, and the purge says: %v", files, err)
		}
		kept = filepath.Join(cfg.DataDir, filepath.Dir(files[0]))
	}
	succeed(t, os.RemoveAll(kept), Purge(t.Context(), cfg, request))
	state, err := cfg.openState()
	succeed(t, err)
	defer state.Close()
	if _, _, count := state.Current(); count != 2 {
		t.Errorf("%d claims are left, want the two on longer names", count)
	}
}
