package segments

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"time"

	"github.com/RoaringBitmap/roaring/v2"
)

// saveAfter lets batches that follow each other share a file.
const saveAfter = 500 * time.Millisecond

func (s *Set) run(ctx context.Context, pace func(context.Context) error) {
	defer close(s.done)
	for ctx.Err() == nil {
		more, err := s.save(true, func() error { return errors.Join(ctx.Err(), pace(ctx)) })
		if err != nil && ctx.Err() == nil {
			s.report(func() { s.err = err })
			return
		}
		if !more {
			s.rest(ctx)
		}
	}
}

// rest waits until there is something to save.
func (s *Set) rest(ctx context.Context) {
	select {
	case <-s.changed:
	case <-ctx.Done():
	}
	select {
	case <-time.After(saveAfter):
	case <-s.hurry:
	case <-ctx.Done():
	}
}

func (s *Set) report(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	close(s.progress)
	s.progress = make(chan struct{})
}

// save writes the segments that are in memory as one file, with merging also the files that are due,
// and then the manifest. It reports whether another merge is due after that.
func (s *Set) save(merging bool, pace func() error) (more bool, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: %v", ErrDamaged, cause)
		}
	}()
	from := s.Snapshot()
	defer from.Close()
	inputs := slices.DeleteFunc(slices.Clone(from.Parts), func(p Part) bool { return p.file != nil })
	if merging {
		inputs = append(inputs, due(from.Parts)...)
	}
	if len(inputs) == 0 && from.applied == s.saved {
		return false, nil
	}
	merged, moved, err := s.mergeToFile(inputs, pace)
	if err != nil {
		return false, err
	}
	parts := replaced(from.Parts, inputs, merged, moved)
	s.replace(inputs, merged, moved)
	if err := s.writeManifest(parts, from.Note); err != nil {
		return false, err
	}
	if slices.ContainsFunc(inputs, func(p Part) bool { return p.file != nil }) {
		_ = from.Close()          // some systems remove no file that is open
		_ = s.removeAllBut(parts) // what a reader still holds there is removed after the next merge
	}
	s.report(func() { s.saved = from.applied })
	return len(due(parts)) > 0, nil
}

// mergeToFile returns no segment if all documents are deleted.
func (s *Set) mergeToFile(inputs []Part, pace func() error) (merged *Segment, moved [][]uint32, err error) {
	if !slices.ContainsFunc(inputs, func(p Part) bool { return p.live() > 0 }) {
		return nil, nil, nil
	}
	for _, p := range inputs {
		if err := p.verify(); err != nil { // or the damage would get a new checksum
			return nil, nil, err
		}
	}
	s.lastFile++
	name := segmentName(s.lastFile)
	err = s.writeFile(name, func(out io.Writer) (err error) {
		moved, err = merge(out, inputs, pace)
		return err
	})
	if err == nil {
		merged, err = openSegment(s.folder, name)
	}
	return merged, moved, err
}

// replace puts the result of a merge in the place of its inputs.
func (s *Set) replace(inputs []Part, merged *Segment, moved [][]uint32) {
	s.changing.Lock()
	defer s.changing.Unlock()
	next := s.current
	next.Parts = replaced(next.Parts, inputs, merged, moved)
	s.install(next)
	for _, p := range inputs {
		_ = p.release() // the merge's own snapshot is still a user
	}
}

// replaced returns parts with the result of a merge instead of its inputs. What was deleted from those
// since the merge began is deleted from it too.
func replaced(parts, inputs []Part, merged *Segment, moved [][]uint32) (result []Part) {
	deleted := roaring.New()
	for _, p := range parts {
		i := slices.IndexFunc(inputs, func(input Part) bool { return input.Segment == p.Segment })
		if i < 0 {
			result = append(result, p)
			continue
		}
		for doc := range roaring.AndNot(p.Deleted, inputs[i].Deleted).Iterate {
			deleted.Add(moved[i][doc])
		}
	}
	if merged != nil {
		result = append(result, Part{merged, deleted})
	}
	return result
}
