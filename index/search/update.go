package search

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
)

// A batch is gathered from about batchQuestions. It is cut short at batchTerms, which
// bounds its memory, and after longestView.
const (
	batchQuestions = 4096
	batchTerms     = 200_000
	longestView    = time.Second
)

// embeddings are vectors by the hash of their text.
type embeddings map[uint64][]float32

// catchUp is update for the questions of some changes. Documents are always made from
// the newest state, so in a backlog many of them reflect that change already.
func (f *follower) catchUp(ctx context.Context, c *changes, progress func(*checkpoint)) error {
	questions, changed := slices.Collect(maps.Keys(c.Questions)), c.last.Index
	if changed <= f.lastRead.Load() {
		err := f.open.inspect(func(s *Snapshot) error {
			questions = slices.DeleteFunc(questions, func(q assertion.Question) bool { return s.find(documentID(q)).Read >= changed })
			return nil
		})
		if err != nil {
			return err
		}
	}
	return f.update(ctx, questions, nil, progress)
}

// update computes the documents of questions again and writes those that differ. If
// progress is not nil, it moves the checkpoint of the last batch.
func (f *follower) update(ctx context.Context, questions []assertion.Question, fresh embeddings, progress func(*checkpoint)) (err error) {
	f.writing.Lock()
	defer f.writing.Unlock()
	questions = slices.Compact(slices.SortedFunc(slices.Values(questions), assertion.Question.Compare))
	throttle := f.newThrottle(ctx)
	writer := batchWriter{follower: f}
	defer func() { err = errors.Join(err, writer.wait()) }()
	for more := true; more; more = len(questions) > 0 {
		if err := f.waitForDisk(ctx); err != nil {
			return err
		}
		// The snapshot may lack the batch that is being written, which has other questions.
		err := f.open.inspect(func(before *Snapshot) error {
			u := revision{batch: newBatch(), before: before, embeds: f.Embeds(), fresh: fresh, donor: f.donor}
			err := f.withView(ctx, func(view *index.View) (err error) {
				u.at, u.reader = f.at, newFactReader(view)
				questions, err = u.fill(ctx, view, questions, throttle)
				return err
			})
			if err != nil {
				return err
			}
			if len(questions) == 0 && progress != nil {
				progress(&u.at)
			}
			return writer.start(ctx, u.batch, u.at)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// batchWriter writes one batch while the follower fills the next, which takes about as long.
type batchWriter struct {
	*follower
	done chan error // nil unless a batch is being written
	// before is the checkpoint that holds if that fails.
	before checkpoint
}

// start waits for the previous batch, and moves the follower's checkpoint to that of the new one.
func (w *batchWriter) start(ctx context.Context, b *batch, at checkpoint) error {
	if err := w.wait(); err != nil {
		return err
	}
	done := make(chan error, 1)
	w.done, w.before, w.at = done, w.at, at
	w.lastRead.Store(at.Seen.Index)
	go func() { done <- w.open.inspect(func(*Snapshot) error { return w.open.write(ctx, b, at) }) }()
	return nil
}

func (w *batchWriter) wait() error {
	if w.done == nil {
		return nil
	}
	err := <-w.done
	if w.done = nil; err != nil {
		w.at = w.before
	}
	return err
}

// revision is a batch in the making, with the checkpoint that holds once it is written.
type revision struct {
	batch  *batch
	at     checkpoint
	before *Snapshot
	donor  *Snapshot
	reader *factReader
	embeds bool
	fresh  embeddings
}

// fill revises questions until the batch is full, and returns the rest.
func (u *revision) fill(ctx context.Context, view *index.View, questions []assertion.Question, t *throttle) ([]assertion.Question, error) {
	began := time.Now()
	for n := 0; len(questions) > 0 && u.batch.terms < batchTerms && time.Since(began) < longestView; n++ {
		if err := t.step(ctx); err != nil {
			return nil, err
		}
		if n%page == 0 {
			if err := view.ReadAhead(questions[:min(len(questions), page)]); err != nil {
				return nil, err
			}
		}
		if err := u.revise(questions[0]); err != nil {
			return nil, err
		}
		questions = questions[1:]
	}
	return questions, ctx.Err()
}

func (u *revision) revise(q assertion.Question) error {
	old := u.before.find(documentID(q))
	facts, err := u.reader.read(q)
	if err != nil {
		return err
	}
	if facts == nil {
		u.batch.Delete(documentID(q))
		u.at.Digest -= old.Sum
		return nil
	}
	u.at.anchor(facts.claims)
	d := u.reader.document(facts)
	if u.embeds || u.at.Fingerprint != nil { // embeddings outlast a time without their model
		text := hashOf(facts.sentence())
		if vector, ok := u.fresh[text]; ok {
			d.Embedded, d.Embedding = text, vector
		} else if old.Embedded == text && len(u.at.Fingerprint) > 0 {
			d.Embedded, d.Embedding = text, old.Embedding
		} else if u.donor != nil {
			d.inherit(u.donor, text)
		}
		d.flag(flagUnembedded, d.Embedded == 0)
		d.flag(flagRefused, d.Embedded != 0 && len(d.Embedding) == 0)
		d.addVector(nil, d.Embedding)
	}
	adopting := u.at.Fingerprint != nil && len(u.at.Fingerprint) == 0 // the old document may lack flagUnembedded
	if !adopting && d.Sum == old.Sum && d.Embedded == old.Embedded && len(d.Embedding) == len(old.Embedding) {
		return nil
	}
	u.at.Digest += d.Sum - old.Sum
	d.Read = u.at.Seen.Index
	return u.batch.put(d)
}
