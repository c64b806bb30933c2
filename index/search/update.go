package search

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search/segments"
	"github.com/stemedb/stemedb/internal/load/pace"
)

// A batch is gathered from at most batchQuestions. It is cut short at batchBytes, which
// bounds its memory, and after longestView.
const (
	batchQuestions = 4096
	batchBytes     = 4 << 20
	longestView    = time.Second
	// Up to aheadQuestions are read from the store together, and at first firstAhead.
	firstAhead, aheadQuestions = 16, 256
	// maxLanes bounds the goroutines that index a backlog, each of which holds a batch in memory.
	maxLanes = 4
)

var spareBatches = sync.Pool{New: func() any { return new(segments.Batch) }}

// embeddings are vectors by the hash of their text.
type embeddings map[uint64][]float32

// catchUp is update for the questions of some changes. Documents are always made from
// the newest state, so in a backlog many of them reflect that change already.
func (f *follower) catchUp(ctx context.Context, c *changes, progress func(*checkpoint)) error {
	added := c.added
	c.added = nil
	maps.DeleteFunc(added, func(q assertion.Question, _ []addition) bool { return c.Questions[q] })
	questions := slices.AppendSeq(slices.Collect(maps.Keys(c.Questions)), maps.Keys(added))
	if c.changed <= f.lastRead.Load() {
		err := f.open.inspect(func(s *Snapshot) error {
			questions = slices.DeleteFunc(questions, func(q assertion.Question) bool { return s.find(documentID(q)).Read >= c.changed })
			return nil
		})
		if err != nil {
			return err
		}
	}
	return f.updateWith(ctx, questions, updateHints{added: added}, progress)
}

// updateHints are what an update knows besides the state of the store.
type updateHints struct {
	fresh embeddings
	// added has the questions that have only gained claims.
	added additions
}

// update computes the documents of questions again and writes those that differ. It works in rounds,
// each of which fills some batches from one view. If progress is not nil, it moves the checkpoint of the last round.
func (f *follower) update(ctx context.Context, questions []assertion.Question, fresh embeddings, progress func(*checkpoint)) error {
	return f.updateWith(ctx, questions, updateHints{fresh: fresh}, progress)
}

func (f *follower) updateWith(ctx context.Context, questions []assertion.Question, known updateHints, progress func(*checkpoint)) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	questions = slices.Compact(slices.SortedFunc(slices.Values(questions), assertion.Question.Compare))
	worker := f.config.Budget.Worker(pace.Search, func() bool { return !f.at.Built || f.awaited() })
	words := knownWords{} // outlasts the rounds, each of which is short on a busy node
	for more := true; more; more = len(questions) > 0 {
		if err := f.waitForDisk(ctx); err != nil {
			return err
		}
		var round []*pendingBatch
		round, questions = f.divide(questions, f.lanes(), known)
		round[0].words = words
		if err := f.withView(ctx, func(view *index.View) error { return f.fillAll(ctx, view, round, worker.Step) }); err != nil {
			return err
		}
		at, batches := f.at, make([]*segments.Batch, len(round))
		for i, u := range slices.Backward(round) {
			batches[i] = u.batch
			if len(u.questions) > 0 {
				questions = slices.Concat(u.questions, questions)
			}
			at.NoteClaim(u.at.Anchor, u.at.AnchorAt)
			f.lastRead.Store(u.publishedThrough)
		}
		if len(questions) == 0 && progress != nil {
			progress(&at)
		}
		if err := f.open.write(ctx, at, batches...); err != nil {
			return err
		}
		f.at = at
		for _, b := range batches {
			b.Reset()
			spareBatches.Put(b)
		}
	}
	return nil
}

// lanes gives a backlog all processors if a search waits for it, or if clients leave the node alone.
func (x *Index) lanes() int {
	if x.awaited() || x.config.Budget.Idle() {
		return min(runtime.GOMAXPROCS(0), maxLanes)
	}
	return 1
}

// divide gives the first questions to the revisions of one round, of which there is at least one.
func (f *follower) divide(questions []assertion.Question, lanes int, known updateHints) (round []*pendingBatch, rest []assertion.Question) {
	batch := f.config.batch()
	lanes = min(lanes, 1+4*len(questions)/batch)
	for share := min(batch, len(questions)/lanes+1); len(round) == 0 || len(round) < lanes && len(questions) > 0; {
		n := min(share, len(questions))
		round, questions = append(round, &pendingBatch{follower: f, questions: questions[:n], updateHints: known}), questions[n:]
	}
	return round, questions
}

// fillAll fills the batches of a round in parallel. Only the first one is paced, since there are no
// others while clients need the processors.
func (f *follower) fillAll(ctx context.Context, view *index.View, round []*pendingBatch, step func(context.Context) error) error {
	f.claimsStored.Store(view.Count())
	errs := make([]error, len(round))
	var others sync.WaitGroup
	for i, u := range round[1:] {
		fork := view.Fork().(*index.View)
		others.Go(func() { errs[1+i] = errors.Join(u.fill(ctx, fork, context.Context.Err), fork.Close()) })
	}
	errs[0] = round[0].fill(ctx, view, step)
	others.Wait()
	return errors.Join(errs...)
}

// pendingBatch is a batch in the making.
type pendingBatch struct {
	follower *follower
	// questions are those that it has yet to revise.
	questions []assertion.Question
	updateHints
	// words, unless it is nil, has what earlier batches have learnt.
	words knownWords

	batch            *segments.Batch
	at               checkpoint // a copy of the follower's
	publishedThrough uint64     // of the view
	view             *index.View
	before, donor    *Snapshot
	reader           *factReader
}

// fill revises questions until the batch is full.
func (u *pendingBatch) fill(ctx context.Context, view *index.View, step func(context.Context) error) error {
	u.batch = spareBatches.Get().(*segments.Batch)
	u.at, u.view, u.publishedThrough, u.reader = u.follower.at, view, view.PublishedThrough(), newFactReader(view)
	if u.words != nil {
		u.reader.words = u.words
	}
	if donor := u.follower.donor; donor != nil {
		u.donor = new(*donor) // which has its own failures
	}
	return u.follower.open.inspect(func(before *Snapshot) error {
		u.before = before
		began, readUpTo := time.Now(), 0
		for n := 0; len(u.questions) > 0 && u.batch.Size() < batchBytes && (n == 0 || time.Since(began) < longestView); n++ {
			if err := step(ctx); err != nil {
				return err
			}

			if n == readUpTo {
				ahead := min(len(u.questions), toReadAhead(n, time.Since(began)))
				if err := view.ReadAhead(u.toBeRead(u.questions[:ahead])); err != nil {
					return err
				}
				readUpTo += ahead
			}

			if err := u.revise(u.questions[0]); err != nil {
				return err
			}
			u.questions = u.questions[1:]
		}
		u.batch.Seal()
		return ctx.Err()
	})
}

// toReadAhead is how many more questions a view has time for, judging by how long some have taken. On a busy node
// that is far fewer than aheadQuestions, and the rest would be read again with the next view.
func toReadAhead(done int, took time.Duration) int {
	if done == 0 {
		return firstAhead
	}

	each := max(took/time.Duration(done), time.Nanosecond)
	return int(min(max((longestView-took)/each, 1), aheadQuestions))
}

func (u *pendingBatch) revise(q assertion.Question) error {
	id := documentID(q)
	last := u.before.summary(id)
	if last != nil && u.added[q] != nil {
		if extended, err := u.extend(q, last); extended || err != nil {
			return err
		}
	}
	facts, err := u.reader.read(q)
	if err != nil {
		return err
	}
	if err := u.summarize(id, last, facts); err != nil {
		return err
	}
	if facts == nil {
		u.batch.Delete(id)
		return nil
	}
	u.noteRead(facts)
	old, d := u.before.find(id), u.reader.document(facts, u.batch)
	if u.embeds() {
		text := hashOf(facts.sentence())
		if vector, ok := u.fresh[text]; ok {
			d.Embedded, d.Embedding = text, vector
		} else if old.Embedded == text && len(u.at.Fingerprint) > 0 {
			d.Embedded, d.Embedding = text, old.Embedding
		} else if u.donor != nil {
			d.inherit(u.donor, id, text)
		}
		d.flag(flagUnembedded, d.Embedded == 0)
		d.flag(flagRefused, d.Embedded != 0 && len(d.Embedding) == 0)
		d.addVector(nil, d.Embedding)
	}
	adopting := u.at.Fingerprint != nil && len(u.at.Fingerprint) == 0 // the old document may lack flagUnembedded
	if !adopting && d.Sum == old.Sum && d.Embedded == old.Embedded && len(d.Embedding) == len(old.Embedding) {
		u.batch.Drop()
		return nil
	}
	d.Read = u.publishedThrough
	return u.put(id, &d.record)
}

// embeds reports whether documents have embeddings, which outlast a time without their model.
func (u *pendingBatch) embeds() bool { return u.follower.Embeds() || u.at.Fingerprint != nil }

func (u *pendingBatch) noteRead(f *facts) {
	for _, claim := range f.claims {
		u.at.NoteClaim(claim.Hash, claim.Commit)
	}
	u.follower.claimsRead.Add(uint64(len(f.claims)))
}

// put ends the draft of the batch.
func (u *pendingBatch) put(id string, record any) error {
	stored, err := cbor.Marshal(record)
	if err != nil {
		return fmt.Errorf("encode a document: %w", err)
	}
	u.batch.Put(id, stored)
	return nil
}
