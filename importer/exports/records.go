package exports

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
)

// sameKind returns the first of some records, and those that follow it directly and are sent in the same way.
func sameKind(records []export.Record) []export.Record {
	first := &records[0]
	return leading(records, func(r *export.Record) bool { return r.Kind == first.Kind && mayHide(r) == mayHide(first) })
}

// leading returns the records before the first one that fails a test.
func leading(records []export.Record, test func(*export.Record) bool) []export.Record {
	if end := slices.IndexFunc(records, func(r export.Record) bool { return !test(&r) }); end >= 0 {
		return records[:end]
	}
	return records
}

// sendRecords sends records that are neither claims nor decisions.
func (r *run) sendRecords(ctx context.Context, records []export.Record) error {
	records = slices.DeleteFunc(slices.Clone(records), func(record export.Record) bool { return r.keepsNewer(record.Entry) })
	for len(records) > 0 {
		group := sameKind(records[:min(len(records), v1.MaxBatchClaims)])
		var err error
		switch group[0].Kind {
		case assertion.KindTombstone, assertion.KindErasure, assertion.KindHorizon:
			err = r.sendTombstones(ctx, group)
		case assertion.KindAlias:
			err = r.sendAliases(ctx, group)
		case assertion.KindImportStep:
			group = r.stepsOfOneRequest(group)
			err = r.sendSteps(ctx, group)
		default:
			err = r.sendConcurrently(ctx, group)
		}
		if err != nil {
			return err
		}
		records = records[len(group):]
	}
	return nil
}

func (r *run) sendAliases(ctx context.Context, records []export.Record) error {
	aliases := make([]assertion.Alias, len(records))
	for i := range records {
		aliases[i] = *records[i].Entry.(*assertion.Alias)
	}
	return delivery.SendAliases(ctx, r.to, aliases, func(i int, status v1.Status) error {
		if status == v1.StatusRefused {
			return r.put(ctx, &records[i])
		}
		r.countStored(status)
		return nil
	})
}

// maxListedClaims bounds the claims that the steps of one request list, which keeps it near a megabyte.
const maxListedClaims = 15_000

// stepsOfOneRequest returns the first of some steps, and those that can be sent with it. These are the
// steps that only list the claims which the same import has added, because they depend on no other.
func (r *run) stepsOfOneRequest(records []export.Record) []export.Record {
	first, listed := &records[0], 0
	together := leading(records, func(record *export.Record) bool {
		step := record.Entry.(*assertion.ImportStep)
		listed += len(step.Hashes)
		return step.Action == assertion.ImportAdded && step.Import == first.Entry.(*assertion.ImportStep).Import &&
			r.needsAdmin(record) == r.needsAdmin(first) && listed <= maxListedClaims
	})
	return records[:max(len(together), 1)]
}

// sendSteps sends steps in one request. If that is refused, it sends them one by one to learn which is at fault.
func (r *run) sendSteps(ctx context.Context, records []export.Record) error {
	if len(records) == 1 {
		return r.sendConcurrently(ctx, records)
	}
	steps := make([]assertion.ImportStep, len(records))
	for i := range records {
		steps[i] = *records[i].Entry.(*assertion.ImportStep)
	}
	answer, err := r.to.RecordImport(ctx, steps, r.needsAdmin(&records[0]))
	if _, refused := delivery.RefusalOf(err); refused {
		return r.sendConcurrently(ctx, records)
	}
	if err != nil {
		return fmt.Errorf("lines %d to %d: %w", records[0].Line, records[len(records)-1].Line, err)
	}
	r.count(func(sum *SignedSummary) {
		sum.Created += answer.Created
		sum.Exists += len(steps) - answer.Created
	})
	return nil
}

// needsAdmin reports whether a step must be sent with the rights of an administrator.
func (r *run) needsAdmin(step *export.Record) bool {
	return step.Authority != "" || r.deferred.isVoid(step)
}

// sendConcurrently sends records of one kind, each in a request of its own.
func (r *run) sendConcurrently(ctx context.Context, records []export.Record) error {
	workers := max(r.options.Workers, 1)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	for worker := range workers {
		running.Go(func() {
			for i := range records {
				if workerFor(records[i].Entry, workers) != worker || ctx.Err() != nil {
					continue
				}
				if err := r.put(ctx, &records[i]); err != nil {
					cancel(fmt.Errorf("line %d: %w", records[i].Line, err))
				}
			}
		})
	}
	running.Wait()
	return context.Cause(ctx)
}

// workerFor returns which of several goroutines sends an entry. Entries about the same thing get the
// same one, and so keep their order. The first sends all kinds that are rare or depend on each other.
func workerFor(e assertion.Entry, workers int) int {
	switch e := e.(type) {
	case *assertion.Vote:
		return int(e.AssertionHash[0]) % workers
	case *assertion.Supersession:
		return int(e.Superseded[0]) % workers
	case *assertion.Endorsement:
		return int(e.Endorsed[0]) % workers // two endorsing keys may be one agent's, before and after a rotation
	case *assertion.Source:
		return int(e.Hash[0]) % workers
	}
	return 0
}

// put sends one record. It counts a refusal, and returns only errors that stop the import.
func (r *run) put(ctx context.Context, record *export.Record) error {
	if review, ok := record.Entry.(*assertion.QuarantineReview); ok {
		if review.Approved {
			return r.approve(ctx, record.Line, review)
		}
		return r.reject(ctx, record.Line, review)
	}
	answer, err := r.post(ctx, record)
	refusal, refused := delivery.RefusalOf(err)
	if !refused {
		if err == nil {
			r.countStored(answer.Status)
		}
		return err
	}
	if stored, err := r.tryAgain(ctx, record, refusal.Code); stored || err != nil {
		return err
	}
	if r.deferred.isVoid(record) {
		r.count(func(sum *SignedSummary) { sum.VoidLeftOut++ })
	} else {
		r.refuse(record.Line, err)
	}
	return nil
}

// post sends a record to the route for its kind.
func (r *run) post(ctx context.Context, record *export.Record) (*v1.AssertResponse, error) {
	switch e := record.Entry.(type) {
	case *assertion.Source:
		return r.to.RegisterSource(ctx, e)
	case *assertion.SourceStatus:
		return r.to.SetSourceStatus(ctx, e)
	case *assertion.Epoch:
		return r.to.Epoch(ctx, e)
	case *assertion.Alias:
		return r.to.SetAlias(ctx, e)
	case *assertion.Supersession:
		return r.to.Supersede(ctx, e)
	case *assertion.Vote:
		return r.to.Vote(ctx, e)
	case *assertion.Endorsement:
		return r.to.Endorse(ctx, e)
	case *assertion.ImportStep:
		recorded, err := r.to.RecordImport(ctx, []assertion.ImportStep{*e}, r.needsAdmin(record))
		if err == nil && recorded.Created > 0 {
			return &v1.AssertResponse{Status: v1.StatusCreated}, nil
		}
		return &v1.AssertResponse{Status: v1.StatusExists}, err
	case *assertion.Succession, *assertion.Revocation:
		return r.changeKey(ctx, record)
	case *assertion.Label:
		return r.to.SetGold(ctx, e)
	case *assertion.Seeds:
		return r.to.SetSeeds(ctx, e)
	case *assertion.Schema:
		return r.to.ReplacePredicate(client.Verbatim(ctx), r.foreign.inPlaceOf(e))
	}
	return nil, fmt.Errorf("an import has no way to store a %s", record.Kind)
}

// approve approves a claim again if this cluster has quarantined it too, and nobody here has reviewed it.
func (r *run) approve(ctx context.Context, line int, review *assertion.QuarantineReview) error {
	claim, err := r.to.Get(ctx, review.Claim, client.Consistency{})
	if err != nil {
		return r.refuseOrFail(line, err)
	}
	switch claim.Review {
	case assertion.ReviewRejected.String():
		r.refuse(line, errors.New("a reviewer of this cluster has rejected the claim: only a reviewer approves it"))
	case assertion.ReviewPending.String():
		answer, err := r.to.ApproveClaim(ctx, review.Claim, review.Reason)
		if err != nil {
			return r.refuseOrFail(line, err)
		}
		r.countStored(answer.Status)
	default:
		r.countStored(v1.StatusExists)
	}
	return nil
}

// reject rejects a claim that waits here. An export of changes also takes back an approval, or says that it cannot
// hide a claim which this cluster has never quarantined.
func (r *run) reject(ctx context.Context, line int, review *assertion.QuarantineReview) error {
	claim, err := r.to.Get(ctx, review.Claim, client.Consistency{})
	missing := isMissing(err)
	if err != nil && !missing {
		return r.refuseOrFail(line, err)
	}
	if missing || r.since() == 0 && claim.Review != assertion.ReviewPending.String() {
		r.countStored(v1.StatusExists)
		return nil
	}

	answer, err := r.to.RejectClaim(ctx, review.Claim, review.Reason)
	if err != nil {
		return r.refuseOrFail(line, err)
	}
	r.countStored(answer.Status)
	return nil
}

// isMissing reports whether an error says that the cluster does not store a claim.
func isMissing(err error) bool {
	return errors.Is(err, client.Code(v1.CodeAssertionNotFound)) || errors.Is(err, client.Code(v1.CodeErased))
}

// sendTombstones sends what an export has left of erased or expired records: tombstones, blocks and horizons.
// Only an administrator may store them.
func (r *run) sendTombstones(ctx context.Context, records []export.Record) (err error) {
	encoded := make([][]byte, len(records))
	for i := range records {
		if encoded[i], err = encodeForRestore(records[i].Entry, assertion.Admission{Authority: records[i].Authority}); err != nil {
			return err
		}
	}
	answer, failure := r.to.Restore(ctx, encoded)
	if failure == nil {
		r.countRestored(answer, func(i int) int { return records[i].Line })
		return nil
	}
	for i := range records {
		if err := r.refuseOrFail(records[i].Line, failure); err != nil {
			return fmt.Errorf("line %d: %w", records[i].Line, err)
		}
	}
	return nil
}
