package recovery

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/stemedb/stemedb/fsm"
)

// Clients may hold log indexes of writes that a restore or a recovery has lost, so the new cluster must not use those
// again. It continues at the Unix time in microseconds, which no log overtakes. A fixed step would lead to the same
// indexes when one backup is restored twice.

const (
	// highestStart leaves room below 2^53, up to which JavaScript and Prometheus keep whole numbers exact.
	highestStart = 1<<53 - 1<<48
	// leastSkip is what is skipped at least if the clock is behind.
	leastSkip = 1 << 32
)

// nextStart returns the index at which a new cluster begins. known are indexes that have been used.
func nextStart(now time.Time, known []uint64) (uint64, error) {
	start := uint64(max(now.UnixMicro(), 0))
	if start > highestStart {
		return 0, fmt.Errorf("the clock says %s, and a new cluster takes its log indexes from it: correct the clock", now.UTC().Format(time.RFC3339))
	}

	for _, index := range known {
		if start <= index && index < highestStart { // by a random step, which another restore does not repeat
			start = index + leastSkip + rand.Uint64N(leastSkip)
		}
	}
	return start, nil
}

// skipIndexes skips a range between the state of a cluster and the new cluster.
func skipIndexes(state *fsm.FSM, clusterID string, known ...uint64) error {
	start, err := nextStart(time.Now(), append(known, state.AppliedIndex()))
	if err != nil {
		return err
	}

	if err := state.SkipTo(start, clusterID); err != nil {
		return fmt.Errorf("continue the log at index %d: %w", start, err)
	}
	return nil
}
