package exports

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
)

// claimQueue has the claims that are not answered yet.
//
// To keep the node busy, a batch is sent while the one before it is still being stored. Such an early
// batch names the last claim of the one before, and the node stores it only after that claim. If an
// early batch fails for any reason, it is sent again in its turn, and so are all later ones.
type claimQueue struct {
	pacer *delivery.Pacer
	// firstIndex notes the log index of the first answer. Every later claim that is new gets a higher one.
	firstIndex *indexNoter
	// waiting are the claims of the next batch, and sending is the batch before it, or nil.
	waiting []export.Record
	sending *batch
	// overlaps says that batches may be sent early, and lastWasNew that the last answered claim was new to the cluster.
	overlaps, lastWasNew bool
}

func newClaimQueue(to delivery.Sender, overlaps bool) *claimQueue {
	noter := &indexNoter{to: to}
	return &claimQueue{pacer: delivery.NewPacer(noter), firstIndex: noter, overlaps: overlaps}
}

// indexNoter is a Sender that notes the first log index in its answers.
type indexNoter struct {
	to    delivery.Sender
	index atomic.Uint64
}

func (n *indexNoter) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error) {
	answer, err := n.to.AssertBatchWithSources(ctx, claims, sources)
	if err == nil {
		n.index.CompareAndSwap(0, answer.Index)
	}
	return answer, err
}

// batch is some claims that are being sent. results and err are set once done is closed.
type batch struct {
	records []export.Record
	early   bool
	cancel  context.CancelFunc
	done    chan struct{}
	results []v1.BatchResult
	err     error
}

func (b *batch) last() *export.Record { return &b.records[len(b.records)-1] }

// start begins to send a batch. The caller must wait until it is done.
func (q *claimQueue) start(ctx context.Context, records []export.Record) *batch {
	ctx, cancel := context.WithCancel(ctx)
	b := &batch{records: records, cancel: cancel, done: make(chan struct{})}
	claims := make([]*assertion.Assertion, len(records))
	for i := range records {
		claims[i] = records[i].Entry.(*assertion.Assertion)
		claims[i].DropOwnerless()
	}
	go func() {
		defer close(b.done)
		defer cancel()
		b.results, b.err = q.pacer.Send(ctx, claims, nil)
	}()
	return b
}

// stop cancels the batch that is being sent, and waits for it.
func (q *claimQueue) stop() {
	if q.sending != nil {
		q.sending.cancel()
		<-q.sending.done
	}
}

// addClaim queues a claim or co-signature, and sends its batch once that is full.
func (r *run) addClaim(ctx context.Context, record *export.Record) error {
	if findings, waits := r.quarantine[record.Line]; waits {
		return r.sendToQuarantine(ctx, record, findings)
	}

	r.claims.waiting = append(r.claims.waiting, *record)
	if len(r.claims.waiting) < r.options.BatchSize && !r.mayNeedSecondTry(record) {
		return nil
	}
	return r.sendBatch(ctx)
}

// sendToQuarantine stores a claim that waits for a review in the exporting cluster. It is restored, because the
// content defence might accept it here.
func (r *run) sendToQuarantine(ctx context.Context, record *export.Record, findings []assertion.Finding) error {
	if err := r.flushClaims(ctx); err != nil {
		return err
	}

	admission := assertion.Admission{Authority: record.Authority, Findings: findings, Quarantine: true}
	if record.Entry.(*assertion.Assertion).ParentHash != nil { // its signer may own the parent only after a revocation
		admission.Authority = importing
	}
	encoded, err := encodeForRestore(record.Entry, admission)
	if err != nil {
		return fmt.Errorf("line %d: %w", record.Line, err)
	}

	answer, err := r.to.Restore(ctx, [][]byte{encoded})
	if err == nil {
		r.countRestored(answer, func(int) int { return record.Line })
		r.count(func(sum *SignedSummary) { sum.Waiting += answer.Added })
	} else if err := r.refuseOrFail(record.Line, err); err != nil {
		return fmt.Errorf("line %d: %w", record.Line, err)
	}
	return r.acknowledge(record.Line)
}

// flushClaims sends the claims that wait, and returns when all are answered.
func (r *run) flushClaims(ctx context.Context) error {
	if len(r.claims.waiting) > 0 {
		if err := r.sendBatch(ctx); err != nil {
			return err
		}
	}
	return r.finishBatch(ctx)
}

// sendBatch begins to send the waiting claims, and finishes the batch before them.
func (r *run) sendBatch(ctx context.Context) error {
	q := r.claims
	records := q.waiting
	q.waiting = nil
	if !r.maySendEarly() {
		if err := r.finishBatch(ctx); err != nil {
			return err
		}
		q.sending = q.start(ctx, records)
		return nil
	}
	next := q.start(client.AfterClaim(ctx, q.sending.last().Hash, q.firstIndex.index.Load()), records)
	next.early = true
	err := r.finishBatch(ctx)
	q.sending = next
	if !q.lastWasNew { // the node would wait for it in vain
		next.cancel()
	}
	return err
}

// maySendEarly reports whether the node can tell by the last claim of the current batch that it has
// stored all of that batch. It cannot if it had the claim before, which is likely if it had the previous one.
func (r *run) maySendEarly() bool {
	q := r.claims
	if !q.overlaps || q.sending == nil || !q.lastWasNew {
		return false
	}
	last := q.sending.last()
	return last.Kind == assertion.KindAssertion && !r.mayNeedSecondTry(last)
}

// finishBatch waits for the batch that is being sent, and counts its claims.
func (r *run) finishBatch(ctx context.Context) error {
	q := r.claims
	b := q.sending
	if b == nil {
		return nil
	}
	q.sending = nil
	<-b.done
	if b.early && b.err != nil {
		q.overlaps = false
		b = q.start(ctx, b.records)
		<-b.done
	}
	if b.err != nil {
		return fmt.Errorf("lines %d to %d: %w", b.records[0].Line, b.last().Line, b.err)
	}
	for i, result := range b.results {
		q.lastWasNew = result.Status == v1.StatusCreated || result.Status == v1.StatusQuarantined
		if err := r.countClaim(ctx, &b.records[i], &result); err != nil {
			return fmt.Errorf("line %d: %w", b.records[i].Line, err)
		}
	}
	return r.acknowledge(b.last().Line)
}

func (r *run) countClaim(ctx context.Context, record *export.Record, result *v1.BatchResult) error {
	if result.WhyNot != nil && result.WhyNot.Reason == v1.ReasonExpired {
		r.expired[record.Hash] = true
	}
	if result.Status != v1.StatusRefused {
		r.countStored(result.Status)
		return nil
	}
	stored, err := r.tryAgain(ctx, record, result.Code)
	if err == nil && !stored {
		r.refuse(record.Line, fmt.Errorf("%s: %s", result.Code, result.Detail))
	}
	return err
}
