package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"
)

// raft-wal reads the last segment from its beginning when it opens a log, and takes damage
// for the end of the log. A segment is a header followed by batches, one for each append:
// the entries as frames, and a commit frame with the checksum of everything since the
// previous one. Since each append waits for the one before, an intact batch after a
// damaged one proves that the log went on. If none follows, the last append may just have
// been interrupted.

// segmentHead is the size of a segment's header.
const segmentHead = 32

// logEnd is what the last segment says about the end of the log.
type logEnd struct {
	reach  uint64 // last entry that certainly existed, 0 if none is known
	torn   bool   // more follows the last intact batch
	unused int64  // preallocated bytes that follow it, unless torn
}

func readLogEnd(path string) (end logEnd, err error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) { // not created yet
		return end, nil
	}
	if err != nil {
		return end, fmt.Errorf("look at the end of the raft log: %w", err)
	}
	s := segmentContent(content)
	from, at := 0, segmentHead // the first checksum covers the header
	for {
		last, next, intact := s.batch(from, at)
		if !intact {
			break
		}
		end.reach, from, at = max(end.reach, last), next, next
	}
	rest := s[min(at, len(s)):]
	end.torn = bytes.Count(rest, []byte{0}) < len(rest)
	if !end.torn {
		end.unused = int64(len(rest))
		return end, nil
	}
	for ; at+frameHeader <= len(s); at += frameHeader {
		if kind, _, ok := s.frame(at); !ok || kind != segment.FrameCommit {
			continue
		}
		if last, _, intact := s.batch(at+frameHeader, at+frameHeader); intact {
			end.reach = max(end.reach, last)
		}
	}
	return end, nil
}

// segmentContent is the content of a segment.
type segmentContent []byte

// batch reads the batch whose frames begin at offset at, and whose checksum begins at
// from.
func (s segmentContent) batch(from, at int) (last uint64, end int, intact bool) {
	entry := -1
	for {
		kind, length, ok := s.frame(at)
		if !ok {
			return 0, 0, false
		}
		if kind == segment.FrameCommit {
			if entry < 0 || crc32.Checksum(s[from:at], castagnoli) != length {
				return 0, 0, false
			}
			_, length, _ := s.frame(entry)
			var log raft.Log
			err := reading(func() error {
				return new(wal.BinaryCodec).Decode(s[entry+frameHeader:entry+frameHeader+int(length)], &log)
			})
			return log.Index, at + frameHeader, err == nil
		}
		if kind == segment.FrameEntry {
			entry = at
		}
		at += frameHeader + (int(length)+frameHeader-1)/frameHeader*frameHeader
	}
}

// frame reads a frame's header: its kind, and its length or, for a commit, the checksum.
// ok is false if there is no valid frame.
func (s segmentContent) frame(at int) (kind uint8, length uint32, ok bool) {
	if at+frameHeader > len(s) {
		return 0, 0, false
	}
	head := s[at : at+frameHeader]
	kind, length = head[0], binary.LittleEndian.Uint32(head[4:])
	if head[1]|head[2]|head[3] != 0 {
		return 0, 0, false
	}
	switch kind {
	case segment.FrameCommit:
		return kind, length, true
	case segment.FrameEntry, segment.FrameIndex:
		return kind, length, length <= segment.MaxEntrySize && at+frameHeader+int(length) <= len(s)
	}
	return 0, 0, false
}
