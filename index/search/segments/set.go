package segments

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/cespare/xxhash/v2"
)

// maxUnsavedBytes bounds the segments that wait in memory for a slow disk.
const maxUnsavedBytes = 16 << 20

// Part is a segment with the documents that were deleted from it. Neither may be changed.
type Part struct {
	*Segment
	Deleted *roaring.Bitmap
}

// Snapshot is a Set at one moment. Any number of goroutines may read it.
type Snapshot struct {
	Parts []Part
	// Note is that of the last Apply; nil if there was none.
	Note []byte
	// applied counts the calls of Apply since the set was opened.
	applied uint64
}

// Close releases the segments. Closing it again does nothing.
func (s *Snapshot) Close() (err error) {
	for _, p := range s.Parts {
		err = errors.Join(err, p.release())
	}
	s.Parts = nil
	return err
}

// Find returns the record of the document with an id.
func (s *Snapshot) Find(id []byte) (record []byte, found bool) {
	part, doc := s.Locate(id)
	if part < 0 {
		return nil, false
	}
	_, record = s.Parts[part].Document(doc)
	return record, true
}

// Locate returns the part of the document with an id, and its number there. The part is -1 if there is none.
func (s *Snapshot) Locate(id []byte) (part int, doc uint32) {
	hash := xxhash.Sum64(id)
	for i, p := range s.Parts {
		if doc, found := p.find(id, hash); found && !p.Deleted.Contains(doc) {
			return i, doc
		}
	}
	return -1, 0
}

// Verify reads all files, and returns ErrDamaged if a checksum is wrong.
func (s *Snapshot) Verify(ctx context.Context) error {
	for _, p := range s.Parts {
		if err := errors.Join(ctx.Err(), p.verify()); err != nil {
			return err
		}
	}
	return nil
}

func (s *Snapshot) unsavedBytes() (n int) {
	for _, p := range s.Parts {
		n += len(p.data) - p.FileSize()
	}
	return n
}

// Set is an open index. Its methods may be called by any goroutine.
type Set struct {
	// folder stays the same even if another one takes its name.
	folder   *os.Root
	lastFile uint64 // belongs to the goroutine run
	stop     context.CancelFunc
	done     chan struct{}
	// changed tells run of an Apply, and hurry that somebody waits for it.
	changed, hurry chan struct{}

	changing sync.Mutex // is held from reading current until the next state has replaced it

	mu      sync.Mutex
	current Snapshot // is a user of its segments
	saved   uint64   // the value of applied that the manifest has
	err     error    // that has ended run
	// progress is closed when saved or err change.
	progress chan struct{}
}

// Open opens or makes the index in a folder, which no other Set may have open. Files that the manifest
// does not list are removed, such as those of a crash or of another version. It returns ErrDamaged for
// an index that it cannot read, but leaves the checksums of the segments to Verify.
//
// One goroutine saves and merges in the background. It calls pace between small steps, and ends with its error.
func Open(dir string, pace func(context.Context) error) (*Set, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	folder, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	s := &Set{
		folder: folder, done: make(chan struct{}), progress: make(chan struct{}),
		changed: make(chan struct{}, 1), hurry: make(chan struct{}, 1),
	}
	if err = s.readManifest(); err == nil {
		err = s.removeAllBut(s.current.Parts)
	}
	if err != nil {
		return nil, errors.Join(err, s.current.Close(), folder.Close())
	}
	ctx, stop := context.WithCancel(context.Background())
	s.stop = stop
	go s.run(ctx, pace)
	return s, nil
}

// Close abandons a merge, and saves what is only in memory. Open snapshots stay valid.
func (s *Set) Close() error {
	s.stop()
	<-s.done
	var err error
	if s.Err() == nil {
		_, err = s.save(false, func() error { return nil })
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(err, s.current.Close(), s.folder.Close())
}

// Err returns the error after which nothing is saved any more, if there was one. It may be ErrDamaged.
func (s *Set) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// Snapshot returns the present state, which must be closed.
func (s *Set) Snapshot() *Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.current.Parts {
		p.users.Add(1)
	}
	return new(s.current)
}

// Apply makes the changes of some batches, which must not have an id in common, and replaces the note.
// It waits while too much is unsaved.
func (s *Set) Apply(ctx context.Context, note []byte, batches ...*Batch) error {
	if err := s.wait(ctx, func() bool { return s.current.unsavedBytes() <= maxUnsavedBytes }); err != nil {
		return err
	}
	s.changing.Lock()
	defer s.changing.Unlock()
	next := Snapshot{Parts: slices.Clone(s.current.Parts), Note: note, applied: s.current.applied + 1}
	remove := func(id []byte) {
		if i, doc := s.current.Locate(id); i >= 0 {
			if next.Parts[i].Deleted == s.current.Parts[i].Deleted {
				next.Parts[i].Deleted = next.Parts[i].Deleted.Clone()
			}
			next.Parts[i].Deleted.Add(doc)
		}
	}
	for _, b := range batches {
		for _, id := range b.deleted {
			remove(b.text(id))
		}
		for _, d := range b.docs {
			remove(b.text(d.id))
		}
		b.Seal()
		if b.sealed != nil {
			next.Parts = append(next.Parts, Part{b.sealed, roaring.New()})
		}
	}
	s.install(next)
	signal(s.changed)
	if next.unsavedBytes() > maxUnsavedBytes/2 {
		signal(s.hurry)
	}
	return nil
}

func (s *Set) install(next Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current = next
}

// Flush waits until everything that was applied is on the disk.
func (s *Set) Flush(ctx context.Context) error {
	return s.wait(ctx, func() bool { return s.saved == s.current.applied })
}

// wait hurries the saving until a condition holds, which it checks under mu.
func (s *Set) wait(ctx context.Context, holds func() bool) error {
	for {
		s.mu.Lock()
		done, progress, err := holds(), s.progress, s.err
		s.mu.Unlock()
		if done || err != nil {
			return err
		}
		signal(s.hurry)
		select {
		case <-progress:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
