package exports

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/spill"
)

// spool keeps the verified records of an export in a temporary file, in their log encoding. Reading
// that is several times cheaper than reading the export again.
//
// The file is a sequence of parts, each with its length before it. A part is a sequence of records.
type spool struct {
	file   *spill.TempFile
	buffer []byte
}

func newSpool() (*spool, error) {
	file, err := spill.CreateTemp("")
	if err != nil {
		return nil, err
	}
	return &spool{file: file}, nil
}

func (s *spool) Close() error { return s.file.Close() }

// lengthBytes is the size of the length before a part.
const lengthBytes = 4

// add appends a part. It does not keep the times of the commits, which an import does not need.
func (s *spool) add(records []export.Record) error {
	b := append(s.buffer[:0], make([]byte, lengthBytes)...)
	for i := range records {
		r := &records[i]
		entry, err := assertion.AppendEntry(nil, r.Entry)
		if err != nil {
			return fmt.Errorf("line %d: %w", r.Line, err)
		}
		for _, number := range [...]uint64{uint64(r.Line), uint64(r.Kind), r.Commit.Index, uint64(r.Commit.Offset), uint64(len(r.Authority)), uint64(len(entry))} {
			b = binary.AppendUvarint(b, number)
		}
		b = append(b, r.Hash[:]...)
		b = append(b, r.Authority...)
		b = append(b, entry...)
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-lengthBytes))
	s.buffer = b
	if _, err := s.file.Write(b); err != nil {
		return fmt.Errorf("write a temporary file, for which TMPDIR needs half the size of the export: %w", err)
	}
	return nil
}

// each calls visit with the records of each part, in the order in which they were added.
func (s *spool) each(visit func([]export.Record) error) error {
	if _, err := s.file.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("read a temporary file: %w", err)
	}
	in := bufio.NewReader(s.file)
	for {
		var length uint32
		err := binary.Read(in, binary.BigEndian, &length)
		if errors.Is(err, io.EOF) {
			return nil
		}
		var records []export.Record
		if err == nil {
			records, err = readPart(in, length)
		}
		if err != nil {
			return fmt.Errorf("read a temporary file: %w", err)
		}
		if err := visit(records); err != nil {
			return err
		}
	}
}

func readPart(in io.Reader, length uint32) (records []export.Record, err error) {
	raw := make([]byte, length)
	if _, err := io.ReadFull(in, raw); err != nil {
		return nil, err
	}
	for part := bytes.NewBuffer(raw); part.Len() > 0; {
		r, err := readRecord(part)
		if err != nil {
			return nil, err
		}
		records = append(records, r)
	}
	return records, nil
}

func readRecord(part *bytes.Buffer) (r export.Record, err error) {
	var line, kind, offset, authorityLength, entryLength uint64
	for _, number := range [...]*uint64{&line, &kind, &r.Commit.Index, &offset, &authorityLength, &entryLength} {
		if *number, err = binary.ReadUvarint(part); err != nil {
			return r, err
		}
	}
	r.Line, r.Kind, r.Commit.Offset = int(line), assertion.Kind(kind), uint16(offset)
	copy(r.Hash[:], part.Next(len(r.Hash)))
	r.Authority = string(part.Next(int(authorityLength)))
	entry := part.Next(int(entryLength))
	if len(entry) == 0 {
		return r, io.ErrUnexpectedEOF
	}
	if assertion.Kind(entry[0]) != assertion.KindAssertion {
		r.Entry, err = assertion.DecodeEntry(assertion.Kind(entry[0]), entry[1:])
		return r, err
	}
	claim := new(assertion.Assertion)
	r.Entry = claim
	return r, claim.UnmarshalBinary(entry[1:])
}
