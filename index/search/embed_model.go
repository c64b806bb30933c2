package search

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search/embedding"
)

// ErrModelChanged means that the service's vectors cannot be compared with the stored ones.
var ErrModelChanged = errors.New("the embedding service answers with another model than before")

// An address may lead to two models in turn. So that this does not embed everything again and
// again, each further change within calmAfter must last twice as long before it is followed.
const (
	firstHesitation = time.Second
	lastHesitation  = time.Hour
	calmAfter       = 24 * time.Hour
)

// modelName changes with the settings that stored embeddings depend on.
func modelName(s embedding.Service) string {
	name := s.Model
	switch {
	case s.URL == "":
		return ""
	case name == "":
		name = fmt.Sprintf("%x", hashOf(s.URL)) // the URL may hold a secret
	}
	if s.PassagePrefix != "" {
		name += "\x00" + s.PassagePrefix
	}
	return name
}

func (x *Index) storedModel() embedding.Fingerprint {
	if model := x.model.Load(); model != nil {
		return *model
	}
	return nil
}

// checkModel waits until the service works, and makes its model that of the index.
func (w *embedWorker) checkModel(ctx context.Context) error {
	stored := w.storedModel()
	model, err := w.embedder.Model(ctx)
	if err != nil || stored.Matches(model) {
		return err
	}
	if len(stored) > 0 {
		if time.Since(w.changedAt) > calmAfter {
			w.hesitation = 0
		}
		if err := sleep(ctx, w.hesitation); err != nil {
			return err
		}
		w.embedder.Forget()
		if model, err = w.embedder.Model(ctx); err != nil || stored.Matches(model) {
			return err
		}
		w.changedAt, w.hesitation = time.Now(), min(max(2*w.hesitation, firstHesitation), lastHesitation)
		w.modelChanges.Add(1)
		w.config.Logger.Warn("the embedding service answers with another model, so all questions are embedded again",
			"components_before", len(stored), "components", len(model))
	}
	return w.adopt(ctx, model)
}

// adopt drops all embeddings, while words stay searchable, and then records the new model.
func (f *follower) adopt(ctx context.Context, model embedding.Fingerprint) error {
	if err := f.update(ctx, nil, nil, func(at *checkpoint) { at.Fingerprint = embedding.Fingerprint{} }); err != nil {
		return err
	}
	if f.storedModel() != nil {
		f.model.Store(&embedding.Fingerprint{})
	}
	for {
		var questions []assertion.Question
		err := f.open.inspect(func(s *Snapshot) error {
			questions = s.firstQuestions(roaring.AndNot(s.all(), s.with(flagUnembedded)), batchQuestions)
			return nil
		})
		if err != nil {
			return err
		}
		if len(questions) == 0 {
			break
		}
		if err := f.update(ctx, questions, nil, nil); err != nil {
			return err
		}
	}
	err := f.update(ctx, nil, nil, func(at *checkpoint) { at.Fingerprint = model })
	if err == nil {
		f.model.Store(&model)
	}
	return err
}
