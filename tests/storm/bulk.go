package storm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// bulkPrefix begins the subjects of all claims of the bulk.
	bulkPrefix = "Bulk:"
	// A storm has a batch and a pair of signing keys for every so many faults. The maximums keep
	// a long storm from spending its time on backups, restores and snapshots of ever more data.
	faultsPerBatch, mostBatches = 5, 48
	faultsPerPair, mostPairs    = 12, 14
	// A node reads up to 1,000 claims of a question for each claim on it that is sent again. To
	// keep retries short, a batch has small questions, and a large question comes in small batches.
	onQuestion, inSmallBatch = 25, 100
	// bulkTryTime is how long a client waits for the answer to a batch or a key change.
	bulkTryTime = 10 * time.Second
	// longestLead is how long before a fault a batch or a key change begins at most.
	longestLead = 250 * time.Millisecond
)

// shapes are the batches that are sent in turn. A log entry holds up to 512 records and 256 KiB.
var shapes = []struct{ lines, padding int }{
	{lines: 600},
	{lines: 100, padding: 7 << 10},
	{lines: v1.MaxBatchClaims + 100}, // the SDK needs two requests for it
}

// bulk is the work that takes several log entries: large batches, and changes of signing keys
// that have many claims. Two clients do it, and each begins its requests just before a fault.
type bulk struct {
	load             *load
	toSend, toChange cue

	mu      sync.Mutex // guards the lists; read their elements only after the clients have ended
	batches []*batch
	pairs   []*pair
}

// startBulk puts the two clients to work on their shares for a storm of so many faults.
func startBulk(w *work, l *load, faults, keyClaims int) *bulk {
	batches, pairs := min(faults/faultsPerBatch, mostBatches), min(faults/faultsPerPair, mostPairs)
	b := &bulk{load: l, toSend: newCue(faults, batches), toChange: newCue(faults, pairs*int(lastStage))}
	w.start(func(ctx context.Context) error { return b.sendBatches(ctx, batches) })
	w.start(func(ctx context.Context) error { return b.changeKeys(ctx, pairs, keyClaims) })
	return b
}

// before lets the clients that are due begin, and gives them a lead over the fault with a number. loads
// says that a load has just begun.
func (b *bulk) before(ctx context.Context, fault int, chance uint64, loads bool) {
	sends, changes := b.toSend.give(fault), b.toChange.give(fault)
	if sends || changes || loads {
		select {
		case <-time.After(time.Duration(chance % uint64(longestLead))):
		case <-ctx.Done():
		}
	}
}

// finish tells the clients that no more faults come. They complete what they have prepared.
func (b *bulk) finish() {
	close(b.toSend.now)
	close(b.toChange.now)
}

// cue spreads the requests of a client over the faults of a storm.
type cue struct {
	now        chan struct{}
	every, due int // in faults
}

func newCue(faults, requests int) cue {
	every := faults / (requests + 1)
	return cue{now: make(chan struct{}), every: every, due: every}
}

// give lets the client begin, if it is due and waits. One that is still busy gets a later fault.
func (c *cue) give(fault int) bool {
	if fault < c.due {
		return false
	}
	select {
	case c.now <- struct{}{}:
		c.due += c.every
		return true
	default:
		return false
	}
}

// wait returns just before a fault. It reports false, without waiting, once the storm is over.
func (c *cue) wait(ctx context.Context) bool {
	select {
	case _, storming := <-c.now:
		return storming
	case <-ctx.Done():
		return false
	}
}

// sendBatches sends up to so many batches, one after the other.
func (b *bulk) sendBatches(ctx context.Context, count int) error {
	key, err := client.GenerateKey()
	if err != nil {
		return err
	}
	for number, storming := 0, true; number < count && storming; number++ {
		shape, name := shapes[number%len(shapes)], fmt.Sprint(bulkPrefix, "batch", number)
		claims := make([]*assertion.Assertion, shape.lines)
		for i := range claims {
			claim := bulkClaim(fmt.Sprint(name, ":", i/onQuestion), predicate, i%onQuestion)
			if shape.padding > 0 {
				claim.Metadata(map[string]string{"padding": strings.Repeat("x", shape.padding)})
			}
			if claims[i], err = claim.Sign(key); err != nil {
				return err
			}
		}
		storming = b.toSend.wait(ctx)
		// A retry fills the gaps that a failed try has left, so some batches get none.
		if err := b.send(ctx, b.note(name, claims), claims, number%4 != 3); err != nil {
			return err
		}
	}
	return nil
}

// bulkClaim states the one value that all claims of the bulk have, on the source with a number.
func bulkClaim(subject, predicate string, source int) *client.ClaimBuilder {
	return client.NewClaim(subject, predicate, assertion.Number(1)).
		Source(fmt.Sprint(bulkPrefix, source), assertion.Observational).Confidence(0.7).At(1_700_000_000)
}

// note puts claims on record that must be stored in their order.
func (b *bulk) note(name string, claims []*assertion.Assertion) *batch {
	sent := &batch{name: name}
	for _, claim := range claims {
		sent.lines = append(sent.lines, claim.ContentHash())
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.batches = append(b.batches, sent)
	return sent
}

// send sends those of the claims that are not acknowledged yet, as one batch. With retry it goes
// on until all are acknowledged, and without, until some may have been stored.
func (b *bulk) send(ctx context.Context, sent *batch, claims []*assertion.Assertion, retry bool) error {
	return b.insist(ctx, "store "+sent.name, func(ctx context.Context, n *node) error {
		err := sent.sendRest(ctx, n, claims)
		if _, final := errors.AsType[*finalError](err); final || retry || refused(err) || untouched(err) {
			return err
		}
		return nil
	})
}

// sendRest sends a node those of the batch's claims that are not acknowledged yet, once.
func (b *batch) sendRest(ctx context.Context, n *node, claims []*assertion.Assertion) error {
	answer, err := n.db.AssertBatch(ctx, claims[b.acked:])
	if err != nil {
		b.failures++
	}
	if answer == nil {
		return &finalError{err}
	}
	for _, r := range answer.Results {
		if r.Status != v1.StatusCreated && r.Status != v1.StatusExists {
			return &finalError{fmt.Errorf("%s answers line %d with %s %s %s", n.Name, b.acked+r.Line, r.Status, r.Code, r.Detail)}
		}
	}
	if len(answer.Results) > 0 {
		b.acked, b.index = b.acked+len(answer.Results), answer.Index
	}
	return err
}

// insist sends a request to one node after another, leader or not, until it succeeds or is refused.
func (b *bulk) insist(ctx context.Context, what string, try func(context.Context, *node) error) error {
	b.load.heavy.RLock()
	defer b.load.heavy.RUnlock()
	return within(ctx, toolFactor*patience, bulkTryTime, what, func(ctx context.Context) error {
		n := b.load.anyNode()
		err := try(ctx, n)
		if refused(err) {
			return &finalError{fmt.Errorf("%s refuses: %w", n.Name, err)}
		}
		return err
	})
}

// heldBy compares a node, whose log reaches up to an index, with what the clients were told. It
// returns how many claims of the bulk the node has.
func (b *bulk) heldBy(ctx context.Context, n *node, upTo uint64) (uint64, error) {
	log, err := positionsAt(ctx, n)
	if err != nil {
		return 0, fmt.Errorf("export from %s: %w", n.Name, err)
	}
	var errs []error
	for _, sent := range b.batches {
		if err := sent.check(log, upTo); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", n.Name, err))
		}
	}
	for _, p := range b.pairs {
		errs = append(errs, p.lookAtAll(ctx, n, upTo))
	}
	return uint64(len(log)), firstOf(errs)
}

// checkKeys judges what the nodes have shown of the signing keys.
func (b *bulk) checkKeys() error {
	var errs []error
	for _, p := range b.pairs {
		errs = append(errs, p.story.check())
	}
	return firstOf(errs)
}

// firstOf joins the first few errors, because one fault tends to cause many.
func firstOf(errs []error) error {
	errs = slices.DeleteFunc(slices.Clone(errs), func(err error) bool { return err == nil })
	return errors.Join(errs[:min(len(errs), 10)]...)
}

// summary says how much was done, and how much of it met a fault.
func (b *bulk) summary() string {
	var failed, abandoned, changes, repeated, during int
	for _, sent := range b.batches {
		if sent.failures > 0 {
			failed++
		}
		if sent.acked < len(sent.lines) {
			abandoned++
		}
	}
	for _, p := range b.pairs {
		changes += len(p.story.changes)
		for _, c := range p.story.changes {
			if c.tries > 1 {
				repeated++
			}
			for _, s := range p.story.seen {
				if s.ended.After(c.begun) && s.begun.Before(c.acked) {
					during++
				}
			}
		}
	}
	return fmt.Sprintf("%d large batches, of which %d met a failure and %d were abandoned; %d key changes, of which %d were sent again, and %d answers during them",
		len(b.batches), failed, abandoned, changes, repeated, during)
}
