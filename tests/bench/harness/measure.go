package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/procfs"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// Measure runs a load, each operation of which has so many items. It returns what was measured
// even with an error, which means that an operation failed or that ctx has ended.
func Measure(ctx context.Context, load loadtest.Load, items int) (*loadtest.Measurement, error) {
	all, err := MeasureKinds(ctx, load, 1, items)
	return all[0], err
}

// MeasureKinds is Measure for a load whose function Of divides the operations into kinds.
func MeasureKinds(ctx context.Context, load loadtest.Load, kinds, items int) (all []*loadtest.Measurement, err error) {
	recorders := make([]*loadtest.Recorder, kinds)
	for i := range recorders {
		recorders[i] = loadtest.NewRecorder(time.Minute)
	}
	load.Run(ctx, recorders...)
	err = context.Cause(ctx)
	for _, recorder := range recorders {
		m := recorder.Measured("", load, items)
		all = append(all, m)
		if m.Failed > 0 {
			err = fmt.Errorf("%d operations failed, the first with: %s", m.Failed, m.FirstFailure)
		}
	}
	return all, err
}

// CheckBatch returns an error unless the cluster counts all claims of a batch. One that it had
// already is fine, because the client may have retried.
func CheckBatch(answer *v1.BatchResponse, claims int) error {
	for _, r := range answer.Results {
		if r.Status != v1.StatusCreated && r.Status != v1.StatusExists {
			return fmt.Errorf("line %d of a batch: %s: %s %s", r.Line, r.Status, r.Code, r.Detail)
		}
	}
	if len(answer.Results) != claims {
		return fmt.Errorf("%d results for %d claims", len(answer.Results), claims)
	}
	return nil
}

// Resident is the memory of a process in bytes, as Linux counts it. Mapped files are the program, the
// search index and a boltdb log. The kernel can take back what it needs of them, unless they are on a tmpfs.
type Resident struct {
	Anonymous, Mapped uint64
	Most              uint64 // the highest total since the process began
}

// ResidentOf reads the memory of a process.
func ResidentOf(pid int) (Resident, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return Resident{}, err
	}
	status, err := process.NewStatus()
	return Resident{status.RssAnon, status.RssFile + status.RssShmem, status.VmHWM}, err
}

// Total is all that is resident.
func (r Resident) Total() uint64 { return r.Anonymous + r.Mapped }

func (r Resident) String() string {
	return fmt.Sprintf("%d MiB (%d anonymous, %d of mapped files)", r.Total()>>20, r.Anonymous>>20, r.Mapped>>20)
}
