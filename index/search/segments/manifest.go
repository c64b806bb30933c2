package segments

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"runtime"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/fxamacker/cbor/v2"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

const manifestName = "CURRENT"

// segmentName is the name of a segment's file.
func segmentName(number uint64) string { return fmt.Sprintf("%012x.zap", number) }

// manifest is a saved state. Its file has a checksum in front.
type manifest struct {
	Segments []listedSegment
	Note     []byte
	LastFile uint64
}

type listedSegment struct {
	Name    string
	Deleted *roaring.Bitmap
}

// readManifest makes the saved state the current one.
func (s *Set) readManifest() error {
	raw, err := s.folder.ReadFile(manifestName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var m manifest
	if len(raw) < crc32.Size || binary.LittleEndian.Uint32(raw) != crc32.Checksum(raw[crc32.Size:], checksums) || cbor.Unmarshal(raw[crc32.Size:], &m) != nil {
		return fmt.Errorf("%w: %s", ErrDamaged, manifestName)
	}
	s.current.Note, s.lastFile = m.Note, m.LastFile
	for _, listed := range m.Segments {
		segment, err := openSegment(s.folder, listed.Name)
		if Exhausted(err) {
			return fmt.Errorf("%s: %w", listed.Name, err)
		}
		if err != nil {
			return fmt.Errorf("%w: %s: %w", ErrDamaged, listed.Name, err)
		}
		s.current.Parts = append(s.current.Parts, Part{segment, listed.Deleted})
	}
	return nil
}

func (s *Set) writeManifest(parts []Part, note []byte) error {
	m := manifest{Note: note, LastFile: s.lastFile}
	for _, p := range parts {
		m.Segments = append(m.Segments, listedSegment{p.name, p.Deleted})
	}
	body, err := cbor.Marshal(&m)
	if err != nil {
		return err
	}
	err = s.writeFile(manifestName+".tmp", func(out io.Writer) error {
		_, err := out.Write(append(binary.LittleEndian.AppendUint32(nil, crc32.Checksum(body, checksums)), body...))
		return err
	})
	if err == nil {
		err = s.folder.Rename(manifestName+".tmp", manifestName)
	}
	if err != nil || runtime.GOOS == "windows" { // which cannot sync a folder
		return err
	}
	folder, err := s.folder.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// writeFile writes and syncs a file, and removes it if that fails.
func (s *Set) writeFile(name string, fill func(io.Writer) error) error {
	file, err := s.folder.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err = fill(&syncingWriter{file: file}); err == nil {
		err = file.Sync()
	}
	err = errors.Join(err, file.Close())
	if err != nil {
		return errors.Join(err, s.folder.Remove(name))
	}
	return nil
}

// syncBytes bounds what one sync has to write, because a sync of the node's log waits for it.
const syncBytes = 1 << 20

type syncingWriter struct {
	file     *os.File
	unsynced int
}

func (w *syncingWriter) Write(b []byte) (written int, err error) {
	for piece := range slices.Chunk(b, syncBytes) {
		n, err := w.file.Write(piece)
		written, w.unsynced = written+n, w.unsynced+n
		if err == nil && w.unsynced >= syncBytes {
			w.unsynced, err = 0, w.file.Sync()
		}
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// removeAllBut removes our files, except the manifest and those of some parts.
func (s *Set) removeAllBut(parts []Part) error {
	entries, err := fs.ReadDir(s.folder.FS(), ".")
	for _, entry := range entries {
		name := entry.Name()
		used := name == manifestName || slices.ContainsFunc(parts, func(p Part) bool { return p.name == name })
		if !used && !entry.IsDir() && ownfiles.Inner(name) {
			err = errors.Join(err, s.folder.Remove(name))
		}
	}
	return err
}
