package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/blevesearch/bleve/v2/index/scorch/mergeplan"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// sizedSegment is a segment as the planner of merges sees it.
type sizedSegment struct{ documents, bytes int64 }

func (*sizedSegment) Id() uint64            { return 0 }
func (*sizedSegment) HasVector() bool       { return false }
func (s *sizedSegment) FullSize() int64     { return s.documents }
func (s *sizedSegment) LiveSize() int64     { return s.documents }
func (s *sizedSegment) FileSize() int64     { return s.bytes }
func (s *sizedSegment) LiveFileSize() int64 { return s.bytes }

func TestMergesAreBoundedInBytes(t *testing.T) {
	const batchBytes, batches = 2 << 20, 500
	for _, documentBytes := range []int64{64, 200, 10_000, 1 << 20} {
		var segments []mergeplan.Segment
		for range batches {
			segments = append(segments, &sizedSegment{batchBytes / documentBytes, batchBytes})
			plan, err := mergeplan.Plan(segments, mergeOptions(segments))
			if err != nil {
				t.Fatal(err)
			}
			if plan == nil {
				continue
			}
			for _, task := range plan.Tasks {
				merged := &sizedSegment{}
				for _, s := range task.Segments {
					merged.documents, merged.bytes = merged.documents+s.FullSize(), merged.bytes+s.FileSize()
				}
				if merged.bytes > maxMergeBytes {
					t.Fatalf("documents of %d bytes: a merge of %d MiB", documentBytes, merged.bytes>>20)
				}
				segments = append(slices.DeleteFunc(segments, func(s mergeplan.Segment) bool { return slices.Contains(task.Segments, s) }), merged)
			}
		}
		if len(segments) > batches/5 {
			t.Errorf("documents of %d bytes: %d segments are left of %d", documentBytes, len(segments), batches)
		}
	}
}

func TestSavedSegmentsAreMerged(t *testing.T) {
	e, err := openEngine(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	const batches = 2
	for i := range batches {
		b := newBatch()
		if err := b.put(&document{id: fmt.Sprint("hill ", i), terms: []string{"high"}}); err != nil {
			t.Fatal(err)
		}
		if err := e.write(t.Context(), b, checkpoint{}); err != nil {
			t.Fatal(err)
		}
		if err := e.waitSaved(t.Context(), 0); err != nil {
			t.Fatal(err)
		}
	}
	wait.For(t, "one segment with all documents", func() (merged bool) {
		err := e.inspect(func(s *Snapshot) error {
			merged = len(s.parts) == 1 && s.size == batches
			return nil
		})
		return err == nil && merged
	})
}
