package search

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
)

const (
	embeddingBatch   = 32
	embeddingTimeout = 2 * time.Minute // for a batch: a local model may have to be loaded first
	queryTimeout     = 2 * time.Second
	maxSentenceBytes = 1000
	sentenceValues   = 8
)

// Embeds reports whether an embedding service is configured.
func (x *Index) Embeds() bool { return x != nil && x.config.Embedder.URL != "" }

// Embed returns the vector of a query's text. It needs Embeds.
func (x *Index) Embed(ctx context.Context, text string) ([]float32, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	vectors, err := x.config.Embedder.embed(ctx, text)
	if err != nil {
		x.embeddingFailures.Add(1)
		x.config.Logger.Warn("a query could not be embedded", "error", err.Error())
		return nil, err
	}
	return vectors[0], nil
}

// sentence is the text whose embedding stands for a question. Numbers are left out: they
// change often, and mean little to a model.
func (f *facts) sentence() string {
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
	if slices.Sort(values); len(values) > 0 {
		text += ": " + strings.Join(values, "; ")
	}
	return truncate(text, maxSentenceBytes)
}

// embedQuestions fetches the missing embeddings. It runs alongside the follower, so that
// words stay current while the service is slow or down.
func (f *follower) embedQuestions(ctx context.Context) {
	for pause := firstRetry; ctx.Err() == nil; {
		f.mu.Lock()
		changed := f.changed
		f.mu.Unlock()
		count, err := f.embedBatch(ctx)
		if err != nil && ctx.Err() == nil {
			f.embeddingFailures.Add(1)
			f.config.Logger.Warn("questions could not be embedded", "error", err.Error(), "retry_in", pause.String())
			if sleep(ctx, pause) != nil {
				return
			}
			pause = min(2*pause, lastRetry)
			continue
		}
		if pause = firstRetry; count == 0 {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
}

func (f *follower) embedBatch(ctx context.Context) (count int, err error) {
	var questions []assertion.Question
	err = f.open.inspect(func(s *Snapshot) error {
		for docs := s.with(flagUnembedded).Iterator(); docs.HasNext() && len(questions) < embeddingBatch; {
			questions = append(questions, questionOf(string(s.id(docs.Next()))))
		}
		return nil
	})
	if err != nil || len(questions) == 0 {
		return 0, err
	}
	var texts []string
	err = f.viewing(ctx, func(view *index.View) error {
		reader := newFactReader(view)
		for _, q := range questions {
			facts, err := reader.read(q)
			if err != nil {
				return err
			}
			if facts != nil {
				texts = append(texts, facts.sentence())
			}
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	fresh := embeddings{}
	if len(texts) > 0 {
		if err := f.fetch(ctx, texts, fresh); err != nil {
			return 0, err
		}
	}
	return len(questions), f.update(ctx, questions, fresh, nil)
}

// fetch embeds texts. If a working service refuses the batch, they are sent one by one, and
// one that is still refused goes without a vector instead of holding up the others.
func (f *follower) fetch(ctx context.Context, texts []string, into embeddings) error {
	ctx, cancel := context.WithTimeout(ctx, embeddingTimeout)
	defer cancel()
	service := f.config.Embedder
	vectors, err := service.embed(ctx, texts...)
	for i, vector := range vectors {
		into[hashOf(texts[i])] = vector
	}
	if !errors.Is(err, errRefused) {
		return err
	}
	for _, text := range texts {
		if _, err := service.embed(ctx, "test"); err != nil {
			return err
		}
		switch vectors, err := service.embed(ctx, text); {
		case errors.Is(err, errRefused):
			f.embeddingFailures.Add(1)
			into[hashOf(text)] = nil
		case err != nil:
			return err
		default:
			into[hashOf(text)] = vectors[0]
		}
	}
	return nil
}
