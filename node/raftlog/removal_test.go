package raftlog

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// The old entries of a pacedLog fill 32 small steps, or two of the largest.
	pacedEntryBytes = 8 << 10
	pacedEntries    = 2 * largestStepBytes / pacedEntryBytes

	// stepTime is how long each step of a pacedLog takes, in simulated time.
	stepTime = 2 * time.Millisecond
)

// pacedLog is a Bolt log in simulated time that counts the steps of its removals.
type pacedLog struct {
	*Store
	last  uint64
	steps int
}

// openPaced returns a log with pacedEntries old entries and one more, which were just appended.
func openPaced(t *testing.T, urgent func() bool) *pacedLog {
	l := &pacedLog{}
	write := func(what string, write func() error) error {
		if strings.Contains(what, "removal") {
			l.steps++
			time.Sleep(stepTime)
		}
		return write()
	}

	var err error
	l.Store, err = Open(t.TempDir(), Options{Kind: Bolt, NoSync: true, Write: write, RemovalUrgent: urgent})
	succeed(t, err)
	t.Cleanup(func() { l.Close() })

	succeed(t, l.add(pacedEntries+1))
	return l
}

func (l *pacedLog) add(entries int) error {
	var logs []*raft.Log
	for range entries {
		l.last++
		logs = append(logs, &raft.Log{Index: l.last, Term: 1, Data: make([]byte, pacedEntryBytes)})
	}
	return l.StoreLogs(logs)
}

// removeOld removes the old entries, and returns how long it paused.
func (l *pacedLog) removeOld(t *testing.T) time.Duration {
	began := time.Now()
	succeed(t, l.DeleteRange(1, pacedEntries))

	if first, err := l.FirstIndex(); first != pacedEntries+1 || err != nil {
		t.Errorf("the log begins at %d, %v", first, err)
	}
	return time.Since(began) - time.Duration(l.steps)*stepTime
}

// removeOldDuringAppends is removeOld while entries are appended at each interval.
func (l *pacedLog) removeOldDuringAppends(t *testing.T, entries int, interval time.Duration) time.Duration {
	done := make(chan struct{})
	var writer sync.WaitGroup
	defer writer.Wait()
	defer close(done)

	writer.Go(func() {
		for {
			select {
			case <-time.After(interval):
			case <-done:
				return
			}

			if err := l.add(entries); err != nil {
				t.Error(err)
			}
		}
	})
	return l.removeOld(t)
}

func TestARemovalTakesSmallStepsAndPausesWhileAppendsGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openPaced(t, nil)
		paused := l.removeOldDuringAppends(t, 1, 15*time.Millisecond)

		const steps = pacedEntries * pacedEntryBytes / smallStepBytes
		if want := (steps - 1) * pauseFactor * stepTime; l.steps != steps || paused != want {
			t.Errorf("%d steps and pauses of %v, want %d and %v", l.steps, paused, steps, want)
		}
	})
}

func TestARemovalKeepsUpWithAnyLoad(t *testing.T) {
	for _, perMillisecond := range []int{1, 4, 16} {
		synctest.Test(t, func(t *testing.T) {
			l := openPaced(t, nil)
			l.removeOldDuringAppends(t, perMillisecond, time.Millisecond)

			// It notices that it is behind only after a pause, and then needs up to two steps.
			late := perMillisecond * int((pauseFactor+3)*stepTime/time.Millisecond)
			appended := int(l.last) - pacedEntries - 1
			if most := pacedEntries/removalLead + late; appended > most {
				t.Errorf("at %d entries a millisecond, %d were appended during the removal, want at most %d", perMillisecond, appended, most)
			}
		})
	}
}

func TestARemovalFromAnIdleLogDoesNotPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openPaced(t, nil)
		time.Sleep(appendsIdleAfter)

		if paused := l.removeOld(t); l.steps != 2 || paused != 0 {
			t.Errorf("%d steps and pauses of %v", l.steps, paused)
		}
	})
}

func TestARemovalThatBecomesUrgentPausesNoMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		l := openPaced(t, func() bool { return time.Since(began) > stepTime })
		paused := l.removeOldDuringAppends(t, 1, 15*time.Millisecond)

		if l.steps != 3 || paused != pauseFactor*stepTime {
			t.Errorf("%d steps and pauses of %v, want a small step, its pause, and two large steps", l.steps, paused)
		}
	})
}

func TestAPurgeDoesNotPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openPaced(t, nil)
		began := time.Now()
		succeed(t, l.Purge(t.Context(), pacedEntries))

		if took := time.Since(began); took != 2*stepTime {
			t.Errorf("it took %v in %d steps", took, l.steps)
		}
	})
}

func TestTheSizeOfAStep(t *testing.T) {
	const entries = largestStepEntries + 10
	for name, c := range map[string]struct {
		entries, entryBytes int
		wanted              int64
		end                 uint64
	}{
		"the bytes that are wanted": {40, 1000, 30_000, 30},
		"not too few entries":       {40, 1000, 1, smallStepEntries},
		"not too many entries":      {entries, 1, largestStepBytes, largestStepEntries},
		"not too many bytes":        {5, largestStepBytes/3 + 1, 2 * largestStepBytes, 3},
		"not beyond the removal":    {5, 1, smallStepBytes, 4},
	} {
		logs, err := Open(t.TempDir(), Options{Kind: Bolt, NoSync: true})
		succeed(t, err)

		var batch []*raft.Log
		for i := range c.entries {
			batch = append(batch, &raft.Log{Index: uint64(i + 1), Term: 1, Data: make([]byte, c.entryBytes)})
		}
		succeed(t, logs.StoreLogs(batch))

		end, size := logs.readStep(1, uint64(c.entries-1), c.wanted)
		if end != c.end || size != int64(c.end)*int64(c.entryBytes) {
			t.Errorf("%s: the step ends at %d with %d bytes, want %d", name, end, size, c.end)
		}
		succeed(t, logs.Close())
	}
}
