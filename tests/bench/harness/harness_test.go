package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestTheColumnsOfATableLineUp(t *testing.T) {
	var out strings.Builder
	rounds := []float64{3, 1, 10}
	PrintTable(&out, []string{"nothing"}, nil)
	PrintTable(&out, []string{"µs", "spread"}, [][]string{{Median(rounds, 2), Range(rounds, 0)}})
	if want := "\n| µs   | spread  |\n| ---  | ---     |\n| 3.00 | 1 to 10 |\n"; out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &out, want)
	}
}

func TestOneFailedOperationFailsTheMeasurement(t *testing.T) {
	for failing, want := range map[uint64]string{0: "1 operations failed", 5: "the first with: refused", 6: "<nil>"} {
		load := loadtest.Load{Workers: 1, Count: 6, Of: func(k uint64) int { return int(k % 2) }}
		load.Do = func(_ context.Context, _ int, k uint64) error {
			if k == failing {
				return errors.New("refused")
			}
			return nil
		}
		if all, err := MeasureKinds(t.Context(), load, 2, 1); len(all) != 2 || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("operation %d fails: %d kinds and %v, want 2 and %s", failing, len(all), err, want)
		}
	}
}

func TestABatchMustBeStoredWhole(t *testing.T) {
	answer := &v1.BatchResponse{Results: []v1.BatchResult{{Status: v1.StatusCreated}, {Status: v1.StatusExists}}}
	if err := CheckBatch(answer, 2); err != nil {
		t.Error(err)
	}
	if CheckBatch(answer, 3) == nil {
		t.Error("a missing result was accepted")
	}
	answer.Results[1].Status = v1.StatusQuarantined
	if CheckBatch(answer, 2) == nil {
		t.Error("a quarantined claim was accepted")
	}
}

func TestStemectlIsBesideTheChosenServer(t *testing.T) {
	dir := t.TempDir()
	setup := Setup{Binary: filepath.Join(dir, "stemedb-0.3")}
	if _, err := setup.Program(t.Context(), "stemedb"); err == nil {
		t.Error("a server that does not exist was accepted")
	}
	if err := os.WriteFile(setup.Binary, nil, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"stemedb": setup.Binary, "stemectl": filepath.Join(dir, "stemectl")} {
		if got, err := setup.Program(t.Context(), name); got != want || err != nil {
			t.Errorf("%s: %s, %v; want %s", name, got, err, want)
		}
	}
}

func TestResidentMemoryIsThatOfTheKernel(t *testing.T) {
	suite.NeedProc(t)
	if now, err := ResidentOf(os.Getpid()); err != nil || now.Anonymous < 64<<10 || now.Mapped < 64<<10 || now.Most < now.Anonymous {
		t.Errorf("%v, %v", now, err)
	}
}
