package search

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search/embedding"
)

const (
	embeddingBatch   = 32
	queryTimeout     = 2 * time.Second
	maxSentenceBytes = 1000
	sentenceValues   = 8

	// A search waits so long for missing embeddings, and longer for a model on its own machine.
	servicePatience = 2 * time.Second
	localPatience   = 10 * time.Second

	// Refused texts are offered again, one batch at a time. The pause doubles while that is in vain.
	firstOffer = 15 * time.Second
	lastOffer  = time.Hour
)

// Embeds reports whether an embedding service is configured, or has been located since the start.
func (x *Index) Embeds() bool { return x != nil && x.embedder != nil && x.embedder.Offered() }

// Embed returns the vector of a query's text. It needs Embeds. One of its errors is ErrModelChanged.
func (x *Index) Embed(ctx context.Context, text string) ([]float32, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	vector, model, err := x.embedder.Query(ctx, text)
	if stored := x.storedModel(); err == nil && stored != nil && !stored.Matches(model) {
		err = ErrModelChanged
	}
	if err != nil {
		x.config.Logger.Warn("a query could not be embedded", "error", err.Error())
		select {
		case x.doubt <- struct{}{}:
		default:
		}
		return nil, err
	}
	return vector, nil
}

// AwaitEmbeddings waits briefly until all that the store has now can be found by meaning. If that is
// in vain, later calls do not wait until the backlog is gone.
func (x *Index) AwaitEmbeddings(ctx context.Context) {
	patience := servicePatience
	if x.config.Embedder.URL == "" {
		patience = localPatience
	}
	if deadline, ok := ctx.Deadline(); ok { // leave time for the answer
		patience = min(patience, time.Until(deadline)/2)
	}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for logIndex := x.storeIndex(ctx); !x.backlog.Load(); {
		s, err := x.Await(limited, logIndex)
		if err != nil {
			return // the search reports it
		}
		var done bool
		err = s.read(func() error { done = s.unembedded().IsEmpty(); return nil })
		if errors.Join(err, s.Close()) != nil || done || s.outdated { // nothing is embedded during a purge
			return
		}
		if sleep(limited, 5*time.Millisecond) != nil {
			x.backlog.CompareAndSwap(false, ctx.Err() == nil)
			return
		}
	}
}

// unembedded returns the documents that wait for their embedding.
func (s *Snapshot) unembedded() *roaring.Bitmap {
	if !s.hasModel {
		return s.all()
	}
	return s.with(flagUnembedded)
}

// sentence is the text whose embedding stands for a question. Numbers are left out: they
// change often, and mean little to a model.
func (f *facts) sentence() string {
	if assertion.IsPassage(f.Predicate) && len(f.values) == 1 { // its names mean nothing
		return truncate(spell(f.values[0]), maxSentenceBytes)
	}
	text := strings.NewReplacer("_", " ", ":", " ", "/", " ").Replace(f.Subject + " " + f.Predicate)
	if f.description != nil && f.description.Description != "" {
		text += " (" + truncate(f.description.Description, maxSentenceBytes/4) + ")"
	}
	var values []string
	for _, value := range f.values {
		if value.Kind() != assertion.KindNumber && len(values) < sentenceValues {
			values = append(values, truncate(spell(value), maxSentenceBytes))
		}
	}
	slices.Sort(values)
	if len(values) > 0 {
		text += ": " + strings.Join(values, "; ")
	}
	return truncate(text, maxSentenceBytes)
}

// embedWorker fetches the missing embeddings. It runs alongside the follower, so that words
// stay current while the service is slow or down.
type embedWorker struct {
	*follower
	// offer fires when refused texts are due again; nil if none are known.
	offer      <-chan time.Time
	offerPause time.Duration
	// changedAt is when the model last changed, and hesitation how long the next change must last.
	changedAt  time.Time
	hesitation time.Duration
}

func (f *follower) embedQuestions(ctx context.Context) {
	if f.embedder.AwaitService(ctx) != nil {
		return
	}
	w := embedWorker{follower: f, offerPause: firstOffer}
	for pause := firstRetry; ; pause = min(2*pause, lastRetry) {
		err := w.checkModel(ctx)
		for err == nil {
			if err = w.step(ctx); err == nil {
				pause = firstRetry
			}
		}
		if ctx.Err() == nil && !errors.Is(err, ErrModelChanged) {
			f.config.Logger.Warn("embeddings could not be stored", "error", err.Error(), "retry_in", pause.String())
		}
		if sleep(ctx, pause) != nil {
			return
		}
	}
}

// step embeds one batch, or waits for something to do.
func (w *embedWorker) step(ctx context.Context) error {
	w.mu.Lock()
	changed := w.changed
	w.mu.Unlock()
	var waiting, refused []assertion.Question
	err := w.open.inspect(func(s *Snapshot) error {
		waiting = s.firstQuestions(s.with(flagUnembedded), embeddingBatch)
		if len(waiting) > 0 {
			return nil
		}
		docs := s.with(flagRefused).Clone()
		if spare := int(docs.GetCardinality()) - embeddingBatch; spare > 0 { // so that each gets its turn
			first, _ := docs.Select(uint32(rand.IntN(spare + 1))) // it is in range
			docs.RemoveRange(0, uint64(first))
		}
		refused = s.firstQuestions(docs, embeddingBatch)
		return nil
	})
	switch {
	case err != nil:
		return err
	case len(waiting) > 0:
		_, err := w.embed(ctx, waiting)
		return err
	case len(refused) == 0:
		w.offer, w.offerPause = nil, firstOffer
	case w.offer == nil:
		w.offer = time.After(w.offerPause)
	}
	w.backlog.Store(false)
	select {
	case <-changed:
		return nil
	case <-w.doubt:
		return w.checkModel(ctx)
	case <-w.offer:
		accepted, err := w.embed(ctx, refused)
		w.offer, w.offerPause = nil, min(2*w.offerPause, lastOffer)
		if accepted > 0 {
			w.offerPause = firstOffer
		}
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// embed stores the embeddings of questions as they arrive, and counts them.
func (w *embedWorker) embed(ctx context.Context, questions []assertion.Question) (accepted int, err error) {
	var texts []string
	var present, gone []assertion.Question
	err = w.viewing(ctx, func(view *index.View) error {
		reader := newFactReader(view)
		for _, q := range questions {
			switch facts, err := reader.read(q); {
			case err != nil:
				return err
			case facts == nil:
				gone = append(gone, q)
			default:
				present, texts = append(present, q), append(texts, facts.sentence())
			}
		}
		return nil
	})
	if err == nil && len(gone) > 0 {
		err = w.update(ctx, gone, nil, nil)
	}
	if err != nil {
		return 0, err
	}
	err = w.embedder.Passages(ctx, texts, func(first int, vectors [][]float32, model embedding.Fingerprint) error {
		if !w.storedModel().Matches(model) {
			return ErrModelChanged
		}
		fresh := embeddings{}
		for i, vector := range vectors {
			fresh[hashOf(texts[first+i])] = vector
			if vector != nil {
				accepted++
			}
		}
		return w.update(ctx, present[first:first+len(vectors)], fresh, nil)
	})
	return accepted, err
}

// firstQuestions returns those of the first documents of a set.
func (s *Snapshot) firstQuestions(docs *roaring.Bitmap, limit int) (questions []assertion.Question) {
	for each := docs.Iterator(); each.HasNext() && len(questions) < limit; {
		questions = append(questions, questionOf(string(s.id(each.Next()))))
	}
	return questions
}
