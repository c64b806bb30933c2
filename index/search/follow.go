package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/pace"
)

const (
	// Occasional writes are indexed after gatherFor. After a burst of batches there is one each
	// batchInterval, since each adds a segment. Nothing is delayed while a reader waits.
	gatherFor     = 50 * time.Millisecond
	batchBurst    = 10
	batchInterval = time.Second
	lookEvery     = pace.LookEvery

	scrubInterval = 10 * time.Minute
)

// follower keeps one open engine current.
type follower struct {
	*Index
	open  *engine
	donor *Snapshot // see buildWith
	// retired says that this is a previousIndex.
	retired bool
	// writing guards at, and makes the follower and the embedding worker take turns.
	writing sync.Mutex
	at      checkpoint
	// lastRead is the highest Read of the documents that it has written.
	lastRead atomic.Uint64
	// level is when it last had nothing left to do.
	level time.Time
}

// follow opens the index and keeps it current until something fails. retired says that the
// last call ended with an erasure.
func (x *Index) follow(ctx context.Context, retired bool) (err error) {
	if err := x.waitForDisk(ctx); err != nil {
		return err
	}
	if err := x.openPrevious(ctx, retired); err != nil {
		return err
	}
	for retired && x.config.Erasing != nil && x.config.Erasing() {
		if err := sleep(ctx, lookEvery); err != nil {
			return err
		}
	}
	if x.lost() { // opening would make the data directory again
		return errors.New("the folder of the search index is no longer this node's")
	}
	e, err := x.openEngine(x.config.Dir)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var workers sync.WaitGroup
	defer func() {
		cancel()
		workers.Wait()
		x.withdraw(e)
		if damage := e.damage.Load(); damage != nil {
			err = *damage
		}
		err = errors.Join(err, explain(e.Close()))
	}()
	f := &follower{Index: x, open: e}
	if err := errors.Join(e.scrub(ctx), e.inspect(f.readCheckpoint)); err != nil {
		return err
	}
	if err := f.takeOver(ctx); err != nil {
		return err
	}
	workers.Go(func() { f.scrub(ctx) })
	if x.embedder != nil {
		x.model.Store(new(f.at.Fingerprint))
		workers.Go(func() { f.embedQuestions(ctx) })
	}
	return f.keepUp(ctx)
}

func (f *follower) readCheckpoint(s *Snapshot) (err error) {
	model := modelName(f.config.Embedder)
	f.at = checkpoint{Format: formatVersion, Model: model, HasUnitFlags: true}
	if raw := s.stored.Note; raw != nil {
		if f.at, err = decodeCheckpoint(raw); err != nil {
			return err
		}
	}
	// Without two names to compare, the fingerprint decides which embeddings stay.
	if f.at.Format != formatVersion || f.at.Model != model && f.at.Model != "" && model != "" {
		return fmt.Errorf("%w: it was built by another version or with another embedding model", errUnusable)
	}
	f.at.Model = cmp.Or(model, f.at.Model)
	return nil
}

// build indexes every question, subject by subject. What changes meanwhile is in the feed.
func (f *follower) build(ctx context.Context) error {
	if f.at.Built {
		return nil
	}
	began := time.Now()
	f.rebuilds.Add(1)
	f.config.Logger.Info("building the search index")
	for !f.at.Built {
		var questions []assertion.Question
		var next string
		err := f.viewing(ctx, func(view *index.View) (err error) {
			if f.at.After == (assertion.Position{}) {
				f.at.Position = tail.At(assertion.EndOf(view.Applied().Index), view.PublishedThrough())
			}
			questions, next, err = questionsAfter(view, f.at.Cursor, maxTouched*f.config.batch())
			return err
		})
		if err != nil {
			return err
		}
		if err := f.update(ctx, questions, nil, func(at *checkpoint) { at.Cursor, at.Built = next, next == "" }); err != nil {
			return err
		}
	}
	f.config.Logger.Info("the search index is built", "took", time.Since(began).String())
	return nil
}

// keepUp follows the feed.
func (f *follower) keepUp(ctx context.Context) error {
	batches := rate.NewLimiter(rate.Every(batchInterval), batchBurst)
	flagsDone := f.retired // which answers no comparison
	for {
		c, err := f.advance(ctx)
		if err != nil {
			return err
		}
		f.publish(f.open, c.reached, f.retired)

		if !flagsDone {
			flagsDone, err = f.addUnitFlags(ctx)
			if err != nil {
				return err
			}
		}

		if flagsDone && c.reached == c.applied {
			if err := f.waitForEntry(ctx, c.applied+1); err != nil {
				return err
			}
			f.level = time.Now()
			f.rest(ctx, gatherFor)
			if !batches.Allow() {
				f.rest(ctx, batchInterval)
			}
		}
		f.giveWay(ctx)
	}
}

// giveWay waits while the node's budget postpones indexing, unless a reader waits.
func (f *follower) giveWay(ctx context.Context) {
	for ctx.Err() == nil && !f.awaited() && f.config.Budget.Postpones(pace.Search, f.level) {
		f.rest(ctx, lookEvery)
	}
}

// advance indexes what the next events of the feed have changed.
func (f *follower) advance(ctx context.Context) (c *changes, err error) {
	err = f.viewing(ctx, func(view *index.View) error {
		c, err = f.readChanges(ctx, view)
		if err == nil && c.events == 0 {
			f.at.Position = c.last // not worth a write
		}
		return err
	})
	if err != nil || c.events == 0 && !c.recounted {
		return c, err
	}
	if err := f.spread(ctx, c); err != nil {
		return nil, err
	}
	return c, f.catchUp(ctx, c, func(at *checkpoint) { at.Position = c.last })
}

func (f *follower) waitForEntry(ctx context.Context, logIndex uint64) error {
	for {
		wait, cancel := context.WithTimeout(ctx, batchInterval)
		applied := f.store.WaitApplied(wait, logIndex) == nil
		if !applied {
			<-wait.Done() // a failed store answers at once
		}
		cancel()
		if err := errors.Join(ctx.Err(), f.open.health()); applied || err != nil {
			return err
		}
	}
}

// storeIndex is how far the store has come; 0 if it serves no reads.
func (x *Index) storeIndex(ctx context.Context) uint64 {
	view, err := x.store.Read(ctx, cluster.Consistency{Level: cluster.Local})
	if err != nil {
		return 0
	}
	defer view.Close()
	return view.Applied().Index
}

func (x *Index) rest(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	for ctx.Err() == nil && !x.awaited() {
		select {
		case <-x.hurry:
		case <-ctx.Done():
		}
	}
}

// scrub looks for damage from time to time; a finding reaches the follower through health.
func (f *follower) scrub(ctx context.Context) {
	for sleep(ctx, scrubInterval) == nil {
		if f.open.scrub(ctx) != nil {
			return
		}
	}
}

func (x *Index) waitForDisk(ctx context.Context) error {
	for x.store.DiskTrouble() != nil {
		if err := sleep(ctx, firstRetry); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// viewing is withView for a caller that does not hold the lock.
func (f *follower) viewing(ctx context.Context, look func(*index.View) error) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	return f.withView(ctx, look)
}

// withView reads from the store, once that serves reads. A view must be brief and never
// wait for the disk: the store can neither close nor take in a snapshot while one is open.
func (f *follower) withView(ctx context.Context, look func(*index.View) error) error {
	for {
		if err := errors.Join(ctx.Err(), f.open.health()); err != nil {
			return err
		}
		if view, err := f.store.Read(ctx, cluster.Consistency{Level: cluster.Local}); err == nil {
			defer view.Close()
			if !f.retired {
				if err := f.at.observeErasures(view); err != nil {
					return err
				}
			}
			if err := f.at.observe(view); err != nil {
				return err
			}
			return look(view)
		}
		if err := sleep(ctx, firstRetry); err != nil {
			return err
		}
	}
}
