package recovery

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/testkit/claimtest"
	"github.com/stemedb/stemedb/internal/testkit/remnants"
)

// The state is of the first command format, and the log does not continue it.
func TestPurgeKeepsAndNamesALogThatItCannotMerge(t *testing.T) {
	const name = "zyxwquorv"
	succeed := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	write := func(at uint64, subject string) *raft.Log {
		claim := claimtest.Claim(int(at))
		claim.Subject = subject
		record, err := assertion.AppendEntry(nil, claim)
		succeed(err)
		return &raft.Log{Index: at, Term: 1, Data: fsm.EncodeWrite(1, 1000, [][]byte{record})}
	}
	cfg := testConfig(filepath.Join(t.TempDir(), "retired"))
	state, stateErr := cfg.openState()
	logs, logErr := cfg.openLog()
	succeed(stateErr, logErr)
	succeed(state.Replay(append(history(1), write(2, name), write(3, "other"))), state.Close(), logs.StoreLog(write(9, name)), logs.Close())

	request := PurgeRequest{Erasures: Erasures{{ID: "e", Reason: "r", Names: []assertion.NameHash{assertion.HashName(name)}}}}
	var kept string
	for range 2 {
		err := Purge(t.Context(), cfg, request)
		files := remnants.Find(t, cfg.DataDir, name)
		if len(files) != 1 || err == nil || !strings.Contains(err.Error(), filepath.Dir(files[0])) {
			t.Fatalf("the name is in %v, and the purge says: %v", files, err)
		}
		kept = filepath.Join(cfg.DataDir, filepath.Dir(files[0]))
	}
	succeed(os.RemoveAll(kept), Purge(t.Context(), cfg, request))
	state, err := cfg.openState()
	succeed(err)
	defer state.Close()
	if _, _, count := state.Current(); count != 1 {
		t.Errorf("%d claims are left, want the other one", count)
	}
}
