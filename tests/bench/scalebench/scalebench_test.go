package scalebench

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestGoalsOnBothSidesOfTheirLimits(t *testing.T) {
	for _, c := range []struct {
		goal        goal
		met, missed float64
	}{
		{writeP99Goal, 199.9, 200},
		{writeGapGoal, 400, 400.1},
		{snapshotGoal, 1, 2},
		{restartGoal, 30, 30.1},
		{readGoal, 2, 2.01},
		{memoryGoal, mebibytes(2<<30 - 1), mebibytes(2 << 30)},
	} {
		r := report{progress: io.Discard}
		r.judge("within", c.met, c.goal)
		if err := r.missed(); err != nil {
			t.Errorf("%g is not %v: %v", c.met, c.goal, err)
		}
		r.judge("beyond", c.missed, c.goal)
		if err := r.missed(); !errors.Is(err, errMissed) || !strings.HasSuffix(err.Error(), ": beyond") {
			t.Errorf("%g is %v: %v", c.missed, c.goal, err)
		}
	}
}

func TestEveryTwentiethQuestionIsDisputed(t *testing.T) {
	c := newCorpus("item")
	for _, batch := range []int{0, 1, 19_999} {
		disputed, questions := map[string]int{}, map[[2]string]bool{}
		for i := batch * batchSize; i < (batch+1)*batchSize; i += claimsPerQuestion {
			subject, predicate := c.question(i)
			questions[[2]string{subject, predicate}] = true
			if value(i) != value(i+1) {
				disputed[predicate]++
			}
		}
		for _, predicate := range predicates {
			if disputed[predicate] != disputesAmong(batchSize)/predicateCount || len(questions) != batchSize/claimsPerQuestion {
				t.Errorf("batch %d has %d questions, and these disputes: %v", batch, len(questions), disputed)
			}
		}
	}
}

// If the message changed, the benchmark would count no snapshots and meet its goal.
func TestNodesStillLogTheSnapshotsThatTheyRestore(t *testing.T) {
	source, err := os.ReadFile("../../../fsm/snapshot_restore.go")
	if err != nil || !strings.Contains(string(source), `Info("`+snapshotRestored+`"`) {
		t.Errorf("fsm no longer logs %q: %v", snapshotRestored, err)
	}
}

func TestARunTakesEveryStepAndAnotherContinuesFromItsData(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NeedProc(t)
	c := config{
		claims: 2000, smallClaims: 1000, keep: t.TempDir(), steps: stepNames(),
		duration: 100 * time.Millisecond, rate: 50, idleFor: 200 * time.Millisecond, rounds: 1, questions: questionsPerPage,
	}
	mustShow := func(wanted ...string) {
		t.Helper()
		var out strings.Builder
		err := run(t.Context(), &c, &out, &out)
		// Whether the goals are met depends on the machine. Only the first error is that of a step.
		if err != nil && !strings.HasPrefix(err.Error(), errMissed.Error()) {
			t.Fatalf("%v\n%s", err, &out)
		}
		for _, want := range wanted {
			if !strings.Contains(out.String(), want) {
				t.Errorf("no %q in:\n%s", want, &out)
			}
		}
	}
	mustShow("disputes: 50\n", "bytes a claim", "p99 of those writes", "snapshots that it has restored",
		"the first proof after a kill", "a page anywhere in the table, large node to small", "peak memory of the node in this run")
	c.claims, c.steps = 3000, nil
	mustShow("large: 3000 of 3000 claims")
	c.claims = 2000
	if err := run(t.Context(), &c, io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), "has 3000 claims") {
		t.Errorf("with fewer claims than the data has: %v", err)
	}
}
