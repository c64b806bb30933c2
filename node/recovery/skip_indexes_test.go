package recovery

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/node/identity"
)

func TestANewClusterStartsAboveEveryUsedIndex(t *testing.T) {
	const micros = 1_800_000_000_000_000
	now := time.UnixMicro(micros)
	for name, tc := range map[string]struct {
		now         time.Time
		known       []uint64
		least, most uint64
	}{
		"the time":               {now, []uint64{7, micros - 1}, micros, micros},
		"a clock that is behind": {now, []uint64{micros + 5, 7}, micros + leastSkip, micros + 3*leastSkip},
		"no clock":               {time.Unix(-1, 0), []uint64{7}, leastSkip, 3 * leastSkip},
		"an impossible index":    {now, []uint64{1 << 60}, micros, micros},
	} {
		if start, err := nextStart(tc.now, tc.known); err != nil || start < tc.least || start > tc.most {
			t.Errorf("%s: %d, %v", name, start, err)
		}
	}

	if start, err := nextStart(now.AddDate(300, 0, 0), nil); err == nil {
		t.Errorf("a clock far ahead gives %d", start)
	}
}

func TestARecoveryThatWasKilledAfterItsGapLosesNoLog(t *testing.T) {
	cfg := testConfig(t.TempDir())
	restored, err := Restore(t.Context(), cfg, RestoreRequest{Path: taken(t, t.TempDir(), history(1, 1), 0, nil)})
	succeed(t, err)
	state, err := cfg.openState()
	succeed(t, err)
	succeed(t, skipIndexes(state, restored.ClusterID), state.Close())

	r, err := Recover(cfg, true)
	if err != nil || r.LogLost || identity.Peek(cfg.DataDir).ClusterID != r.NewClusterID {
		t.Errorf("%+v, %v", r, err)
	}
}
