package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/blake3"
)

// Stream is a Sink that writes a backup as a tar archive, the manifest last: an
// archive that was cut off has none.
type Stream struct{ tar *tar.Writer }

// NewStream returns a Stream to w.
func NewStream(w io.Writer) *Stream { return &Stream{tar.NewWriter(w)} }

// Put implements Sink.
func (s *Stream) Put(_ context.Context, name string, content []byte) error {
	head := &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: int64(len(content)), Mode: 0o600, Format: tar.FormatUSTAR}
	if err := s.tar.WriteHeader(head); err != nil {
		return err
	}
	_, err := s.tar.Write(content)
	return err
}

// Commit implements Sink.
func (s *Stream) Commit(context.Context) error { return s.tar.Close() }

// Receive reads a backup from the archive that a Stream has written, checks
// every file against the manifest, and puts it into a sink. done, if not nil, is
// told after each segment how much of the content has come.
//
// Errors: ErrVersion, ErrDamaged, also for an archive that ends early.
func Receive(ctx context.Context, r io.Reader, sink Sink, done func(bytes int64)) (*Metadata, error) {
	archive := tar.NewReader(r)
	got := receiver{sink: sink, erasures: newErasureSum()}
	var file []byte
	for {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		head, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("%w: the stream ends without %s: the backup was cut off", ErrDamaged, MetadataName)
		}
		if err != nil {
			return nil, fmt.Errorf("read the stream: %w", err)
		}
		if head.Name == MetadataName {
			return got.finish(ctx, archive, head.Size)
		}

		if head.Size > maxSegmentBytes {
			return nil, got.errUnexpected(head.Name, head.Size)
		}
		file = slices.Grow(file[:0], int(head.Size))[:head.Size]
		if _, err := io.ReadFull(archive, file); err != nil {
			return nil, fmt.Errorf("read %s: %w", head.Name, err)
		}
		if err := got.add(ctx, head.Name, file); err != nil {
			return nil, err
		}
		if done != nil && isSegment(head.Name) {
			done(got.content)
		}
	}
}

// receiver stores the files of a stream, and notes what the manifest must say about them.
type receiver struct {
	sink     Sink
	segments []File
	content  int64
	erasures *erasureSum
	previous []byte
}

func (r *receiver) add(ctx context.Context, name string, file []byte) (err error) {
	switch name {
	case segmentName(Full, len(r.segments)):
		err = r.addSegment(Full, name, file)
	case segmentName(Log, len(r.segments)):
		err = r.addSegment(Log, name, file)
	case r.erasures.nextName():
		r.erasures.add(file)
	case previousName: // it is stored together with the manifest
		r.previous = slices.Clone(file)
		return nil
	default:
		err = r.errUnexpected(name, int64(len(file)))
	}
	if err != nil {
		return err
	}

	if err := r.sink.Put(ctx, name, file); err != nil {
		return fmt.Errorf("store %s: %w", name, err)
	}
	return nil
}

func (r *receiver) addSegment(kind Kind, name string, file []byte) error {
	number := len(r.segments)
	r.segments = append(r.segments, File{Name: name, Size: int64(len(file)), BLAKE3: blake3.Sum256(file)})
	return readSegment(kind, number, file, func(plain []byte) { r.content += int64(len(plain)) })
}

func (r *receiver) errUnexpected(name string, size int64) error {
	return fmt.Errorf("%w: the stream holds %q of %d bytes where segment %d should be", ErrDamaged, name, size, len(r.segments))
}

// finish reads the manifest, compares it with the files that have come, and
// lets the backup count.
func (r *receiver) finish(ctx context.Context, archive *tar.Reader, size int64) (*Metadata, error) {
	if size > maxMetadataBytes {
		return nil, fmt.Errorf("%w: a manifest of %d bytes", ErrDamaged, size)
	}
	raw, err := io.ReadAll(archive)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", MetadataName, err)
	}
	m, err := DecodeMetadata(raw)
	if err != nil {
		return nil, err
	}

	if len(r.segments) != len(m.Files) || r.content != m.ContentBytes {
		return nil, fmt.Errorf("%w: %d files of %d bytes of content have come, %s lists %d of %d", ErrDamaged, len(r.segments), r.content, MetadataName, len(m.Files), m.ContentBytes)
	}
	for i, f := range r.segments {
		if f != m.Files[i] {
			return nil, fmt.Errorf("%w: %s did not arrive as %s lists it", ErrDamaged, f.Name, MetadataName)
		}
	}
	if err := r.erasures.check(m.ErasureList); err != nil {
		return nil, err
	}
	if r.previous != nil {
		m.Previous, err = decodePrevious(r.previous, m)
		if err != nil {
			return nil, err
		}
	}

	switch _, err := archive.Next(); {
	case err == nil:
		return nil, fmt.Errorf("%w: the stream goes on after %s", ErrDamaged, MetadataName)
	case !errors.Is(err, io.EOF):
		return nil, fmt.Errorf("read the end of the stream: %w", err)
	}
	return m, commit(ctx, r.sink, m, raw)
}
