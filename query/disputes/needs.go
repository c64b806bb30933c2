package disputes

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/query"
)

// AwaitNeeds makes an embedded node learn the model that the report will show. A key with a prefix sees none.
func (req SourceReportRequest) AwaitNeeds(r query.Reader) error {
	if r.Scope != "" {
		return r.NeedTruthFor(query.ParsedDefaultLens, nil)
	}
	return r.NeedTruth()
}

// needDisputes makes an embedded node build its list of disputes, and before that the model which some of them rest on.
func needDisputes(r query.Reader) error {
	if err := r.NeedTruthFor(query.ParsedDefaultLens, nil); err != nil {
		return err
	}
	return demand.Need(r.Ctx, demand.Disputes, r.Index())
}

// DisputesWork says how the list of disputes is built on demand. now returns the time in unix seconds.
func (t *Tracker) DisputesWork(now func() uint64) demand.Work {
	return demand.Work{
		Build: func(ctx context.Context, logIndex uint64) error {
			options := query.Options{Consistency: cluster.Consistency{Level: cluster.Local, MinIndex: logIndex}, At: now()}
			return t.engine.With(ctx, options, func(r query.Reader) error {
				return withDisputes(r, &t.disputes, false, func(*disputeState) bool { return true }, func(query.Reader, bool) error { return nil })
			})
		},
		Progress: func() string {
			return fmt.Sprintf("listing the disputes: %d questions looked at", t.disputes.resolved.Load())
		},
	}
}
