package search

import (
	"context"
	"sync"

	"github.com/blevesearch/bleve/v2/index/scorch"
	"github.com/blevesearch/bleve/v2/index/scorch/mergeplan"
	segment "github.com/blevesearch/scorch_segment_api/v2"
)

// A merge maps its segments and builds their whole dictionary in memory, which takes up to five
// times their size. Scorch can bound a merge only by a fixed number of documents, but a question
// may take a hundred bytes or a megabyte. The engine therefore starts the merges itself, and sets
// that number from the mean size of the documents.
const (
	maxMergeBytes     = 64 << 20
	maxMergeDocuments = 500_000
)

// mergeOptions are those for an index with these segments.
func mergeOptions(segments []mergeplan.Segment) *mergeplan.MergePlanOptions {
	var documents, bytes int64
	for _, s := range segments {
		documents, bytes = documents+s.FullSize(), bytes+s.FileSize()
	}
	options := mergeplan.DefaultMergePlanOptions
	// A low floor keeps a trickle of writes from rewriting thousands of documents each time. A
	// query looks up every term in every segment, so there are half as many as by default.
	options.FloorSegmentSize, options.MaxSegmentsPerTier = 200, 5
	options.MaxSegmentSize = min(maxMergeDocuments, maxMergeBytes*documents/max(bytes, 1))
	return &options
}

// merger starts the merges of an open index.
type merger struct {
	scorch  *scorch.Scorch
	saved   chan struct{}
	stop    context.CancelFunc
	reading sync.Mutex // held while it reads the index, which must not be closed meanwhile
	running sync.WaitGroup
}

func startMerger(index *scorch.Scorch) *merger {
	ctx, stop := context.WithCancel(context.Background())
	m := &merger{scorch: index, saved: make(chan struct{}, 1), stop: stop}
	m.running.Go(func() { m.run(ctx) })
	return m
}

// wake says that there is a new segment on the disk.
func (m *merger) wake() {
	select {
	case m.saved <- struct{}{}:
	default:
	}
}

// run leaves the reporting of failures to engine.health and to the readers, which meet them too.
func (m *merger) run(ctx context.Context) {
	for {
		if options := m.due(ctx); options != nil && m.scorch.ForceMerge(ctx, options) == nil {
			continue
		}
		select {
		case <-m.saved:
		case <-ctx.Done():
			return
		}
	}
}

// due returns the options for a merge, or nil if there is nothing to merge.
func (m *merger) due(ctx context.Context) (due *mergeplan.MergePlanOptions) {
	m.reading.Lock()
	defer m.reading.Unlock()
	if ctx.Err() != nil {
		return nil
	}
	_ = guarded(func() error {
		reader, err := m.scorch.Reader()
		if err != nil {
			return err
		}
		defer reader.Close()
		var saved []mergeplan.Segment
		for _, s := range reader.(*scorch.IndexSnapshot).Segments() {
			if _, ok := s.Segment().(segment.PersistedSegment); ok {
				saved = append(saved, s)
			}
		}
		options := mergeOptions(saved)
		plan, err := mergeplan.Plan(saved, options)
		if plan != nil && len(plan.Tasks) > 0 {
			due = options
		}
		return err
	})
	return due
}

// close closes the index too, because only that ends a merge which fails again and again.
func (m *merger) close() error {
	defer m.running.Wait()
	m.stop()
	m.reading.Lock()
	defer m.reading.Unlock()
	return guarded(m.scorch.Close)
}
