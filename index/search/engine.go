package search

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"
	bleve "github.com/blevesearch/bleve_index_api"
	"github.com/fxamacker/cbor/v2"
)

const (
	idField       = "_id"
	termsField    = "terms"
	checkpointKey = "checkpoint"
	// maxUnsaved bounds the terms that wait in memory for a slow disk. It must be more than a
	// backlog produces between two saves, or catching up waits for them.
	maxUnsaved = 12 * batchTerms
)

// engine is one open scorch index. It has one writer and any number of readers.
type engine struct {
	scorch  *scorch.Scorch
	folder  io.Closer // see pin
	merger  *merger
	queue   *bleve.AnalysisQueue
	codes   codeCache
	orders  atomic.Pointer[tieOrders]
	unsaved atomic.Int64
	detour  *detour // nil unless foreign segments lay in the folder when it was opened
	// damage is what a reader has found wrong.
	damage atomic.Pointer[error]
}

func openEngine(dir string) (*engine, error) {
	path, folder, err := pin(dir)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
	e := &engine{folder: folder, queue: bleve.NewAnalysisQueue(1)}
	e.orders.Store(&tieOrders{})
	foreign := foreignSegments(path)
	if len(foreign) > 0 {
		if e.detour, err = newDetour(path); err == nil { // otherwise the index has to be built again
			path = e.detour.path()
		}
	}
	err = guarded(func() error {
		opened, err := scorch.NewScorch(scorch.Name, map[string]any{
			"path": path, "bolt_timeout": "1s", "eventCallbackName": spareForeignEvents,
			// A batch is searchable at once, and is saved with its neighbours a moment later.
			"unsafe_batch":           true,
			"scorchPersisterOptions": map[string]any{"PersisterNapTimeMSec": 500, "PersisterNapUnderNumFiles": 1000},
			// Scorch finds nothing to merge by itself: see merge.go.
			"scorchMergePlanOptions": map[string]any{"MaxSegmentSize": 1},
		}, e.queue)
		if err != nil {
			return err
		}
		e.scorch = opened.(*scorch.Scorch)
		for _, name := range foreign {
			spare(e.scorch, name)
		}
		if err := e.scorch.Open(); err != nil || e.detour == nil {
			return err
		}
		if err := e.detour.straighten(); err != nil {
			return errors.Join(err, e.scorch.Close())
		}
		return nil
	})
	if err != nil {
		e.queue.Close()
		err = errors.Join(err, e.detour.remove(), folder.Close())
		if !errors.Is(err, errUnusable) {
			err = fmt.Errorf("%w: %w", errUnusable, err)
		}
		return nil, err
	}
	e.merger = startMerger(e.scorch)
	return e, nil
}

func (e *engine) close() error {
	defer e.queue.Close()
	return errors.Join(e.merger.close(), e.detour.remove(), e.folder.Close())
}

// health reports damage, and failures of scorch's background work.
func (e *engine) health() error {
	if damage := e.damage.Load(); damage != nil {
		return *damage
	}
	if atomic.LoadUint64(&e.scorch.Stats().(*scorch.Stats).TotOnErrors) > 0 {
		return errNotSaved
	}
	return nil
}

var errNotSaved = errors.New("the search index could not be saved: check the space and the permissions of its folder")

// batch is a set of changes that become visible together.
type batch struct {
	*bleve.Batch
	terms int
}

func newBatch() *batch { return &batch{Batch: bleve.NewBatch()} }

func (b *batch) put(d *document) error {
	stored, err := cbor.Marshal(&d.record)
	if err != nil {
		return fmt.Errorf("encode a document: %w", err)
	}
	b.terms += len(d.terms) + len(d.Vectors) + len(d.Embedding)/16
	b.Update(&analysedDocument{id: d.id, fields: [...]analysedField{
		{name: idField, terms: []string{d.id}, stored: []byte(d.id)},
		{name: termsField, terms: d.terms, stored: stored},
	}})
	return nil
}

func (e *engine) write(ctx context.Context, b *batch, at checkpoint) error {
	if err := e.waitSaved(ctx, maxUnsaved); err != nil {
		return err
	}
	encoded, err := at.encode()
	if err != nil {
		return err
	}
	b.SetInternal([]byte(checkpointKey), encoded)
	size := int64(b.terms) + 1
	e.unsaved.Add(size)
	b.SetPersistedCallback(func(error) {
		e.unsaved.Add(-size)
		e.merger.wake()
	})
	return e.scorch.Batch(b.Batch)
}

// waitSaved waits until at most so many terms are in memory only.
func (e *engine) waitSaved(ctx context.Context, atMost int64) error {
	for e.unsaved.Load() > atMost {
		if err := errors.Join(e.health(), sleep(ctx, 10*time.Millisecond)); err != nil {
			return err
		}
	}
	return nil
}

// analysedDocument hands scorch a document whose terms are already known.
type analysedDocument struct {
	id     string
	fields [2]analysedField
}

func (d *analysedDocument) ID() string                               { return d.id }
func (d *analysedDocument) Size() int                                { return len(d.id) }
func (*analysedDocument) VisitComposite(bleve.CompositeFieldVisitor) {}
func (*analysedDocument) HasComposite() bool                         { return false }
func (*analysedDocument) NumPlainTextBytes() uint64                  { return 0 }
func (*analysedDocument) AddIDField()                                {}
func (*analysedDocument) StoredFieldsBytes() uint64                  { return 0 }
func (*analysedDocument) Indexed() bool                              { return true }

func (d *analysedDocument) VisitFields(visit bleve.FieldVisitor) {
	for i := range d.fields {
		visit(&d.fields[i])
	}
}

type analysedField struct {
	name        string
	terms       []string
	stored      []byte
	frequencies bleve.TokenFrequencies
}

func (f *analysedField) Name() string                                     { return f.name }
func (f *analysedField) Value() []byte                                    { return f.stored }
func (f *analysedField) AnalyzedTokenFrequencies() bleve.TokenFrequencies { return f.frequencies }
func (*analysedField) ArrayPositions() []uint64                           { return nil }
func (*analysedField) EncodedFieldType() byte                             { return 't' }
func (*analysedField) AnalyzedLength() int                                { return 1 }
func (*analysedField) NumPlainTextBytes() uint64                          { return 0 }

func (*analysedField) Options() bleve.FieldIndexingOptions {
	return bleve.IndexField | bleve.StoreField
}

// Analyze gives every term the frequency 1, which lets scorch keep a term of a single
// document in the dictionary, without a posting list.
func (f *analysedField) Analyze() {
	once := new(bleve.TokenFreq)
	once.SetFrequency(1)
	f.frequencies = make(bleve.TokenFrequencies, len(f.terms))
	for _, term := range f.terms {
		f.frequencies[term] = once
	}
}
