package compare

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/spill"
)

// The claims of the file and those of the cluster are sorted by source and cell in a temporary file.
// They are then compared a chunk of cells at a time, so that neither side is ever in memory.

// chunkCells is how many cells are in memory at once.
const chunkCells = v1.MaxBatchClaims

// The kinds of records. Each begins with its kind and the hash of its source.
const (
	blankRecord     = iota // a row has an empty cell; the subject follows
	fileRecord             // the claim's number, that of its row, its former spelling with its length, and its record follow
	storedRecord           // the claim's log index, its hash and its record follow
	sharedRecord           // as storedRecord, for a claim that another key has signed too
	takenOverRecord        // as storedRecord, for a claim of the signer from whom the source is taken over
	fullRecord             // as takenOverRecord, for a claim that has no room for another signature
	rivalRecord            // as takenOverRecord, for a claim of any other signer; it is dropped unless the file has its cell
)

// sortedCells collects both sides of a comparison. It keeps the first error, which eachChunk returns.
type sortedCells struct {
	*spill.Sorter
	// sources are those of the comparison, by their hashes.
	sources map[assertion.Hash]*source
	// dated says that the rows of the file have dates of their own.
	dated      bool
	key, value []byte
	err        error
}

func newSortedCells(plan *mapping.Plan, sources map[assertion.Hash]*source) *sortedCells {
	return &sortedCells{Sorter: spill.NewSorter(plan.TempDir()), sources: sources, dated: plan.Dated()}
}

func (c *sortedCells) begin(kind byte, s *Source, key cellKey) {
	c.key, c.value = c.key[:0], append(append(c.value[:0], kind), s.Hash[:]...)
	for _, name := range []string{s.Name, key.subject, key.predicate, key.period} {
		c.key = append(append(c.key, name...), 0)
	}
	if key.denies {
		c.key = append(c.key, 1)
	}
	c.key = append(c.key, 0, kind) // so that the file's claims come first in a cell, whenever they were added
}

func (c *sortedCells) end(claim *assertion.Assertion) {
	if claim != nil && c.err == nil {
		unsigned := *claim
		unsigned.Signatures = nil
		var record []byte
		record, c.err = unsigned.MarshalBinary()
		c.value = append(c.value, record...)
	}
	if c.err == nil {
		c.err = c.Add(c.key, c.value)
	}
}

// addBlank notes that a row about a subject has an empty cell. That sorts before the subject's cells.
func (c *sortedCells) addBlank(s *Source, subject string) {
	c.begin(blankRecord, s, cellKey{subject: subject})
	c.value = append(c.value, subject...)
	c.end(nil)
}

func (c *sortedCells) addFromFile(s *Source, u *mapping.Unsigned) {
	c.begin(fileRecord, s, keyOf(u.Claim))
	c.value = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(c.value, uint64(u.Number)), uint64(u.Row))

	var former string
	if written, respelled := u.AsWritten(); respelled {
		former = written.String()
	}
	c.value = append(binary.AppendUvarint(c.value, uint64(len(former))), former...)
	c.end(u.Claim)
}

// addStored must be called for the newest claims first. kind is storedRecord, or one of the kinds after it.
func (c *sortedCells) addStored(s *Source, a *v1.Assertion, claim *assertion.Assertion, kind byte) {
	c.begin(storedRecord, s, keyOf(claim))
	c.value[0] = kind
	c.value = append(binary.BigEndian.AppendUint64(c.value, a.LogIndex), a.Hash[:]...)
	c.end(claim)
}

// chunk is some consecutive cells of one source.
type chunk struct {
	source *source
	cells  map[cellKey]*cell
	// blankSubjects are the subjects whose rows have an empty cell.
	blankSubjects map[string]bool
}

func newChunk(s *source) *chunk {
	return &chunk{source: s, cells: map[cellKey]*cell{}, blankSubjects: map[string]bool{}}
}

// eachChunk calls visit with each chunk in order. A cell is never split between two chunks.
func (c *sortedCells) eachChunk(ctx context.Context, visit func(*chunk) error) error {
	if c.err != nil {
		return c.err
	}
	var part *chunk
	var lastCell []byte
	var lastBlank string // the cells of this subject may go on in the next chunk
	err := c.Each(ctx, func(key, value []byte) error {
		kind, s, record := value[0], c.sources[assertion.Hash(value[1:])], value[1+len(assertion.Hash{}):]
		if s == nil { // a blank row is all that the file has of this source
			return nil
		}
		key = key[:len(key)-1] // without the kind
		switch {
		case part == nil:
			part = newChunk(s)
		case part.source != s:
			if err := visit(part); err != nil {
				return err
			}
			part, lastBlank = newChunk(s), ""
		case len(part.cells) >= chunkCells && !bytes.Equal(key, lastCell):
			if err := visit(part); err != nil {
				return err
			}
			part = newChunk(s)
			part.blankSubjects[lastBlank] = true
		}
		lastCell = append(lastCell[:0], key...)
		if kind != blankRecord {
			return part.add(kind, record, c.dated)
		}
		lastBlank = string(record)
		part.blankSubjects[lastBlank] = true
		return nil
	})
	if err != nil || part == nil {
		return err
	}
	return visit(part)
}

// add decodes the record of a claim, and adds the claim to its cell.
func (part *chunk) add(kind byte, record []byte, dated bool) error {
	const numberBytes = 8
	number, record := binary.BigEndian.Uint64(record), record[numberBytes:] // or the log index, of a stored claim
	var hash assertion.Hash
	var row uint64
	var former string
	if kind == fileRecord {
		row, record = binary.BigEndian.Uint64(record), record[numberBytes:]
		length, read := binary.Uvarint(record)
		former, record = string(record[read:][:length]), record[read:][length:]
	} else {
		hash, record = assertion.Hash(record), record[len(hash):]
	}
	claim := new(assertion.Assertion)
	if err := claim.UnmarshalBinary(record); err != nil {
		return fmt.Errorf("read a temporary file: %w", err)
	}
	key := keyOf(claim)
	both := part.cells[key]
	if kind == rivalRecord && (both == nil || len(both.file) == 0) {
		return nil
	}
	if both == nil {
		both = new(cell)
		part.cells[key] = both
	}
	if kind == fileRecord {
		both.file = append(both.file, fileClaim{Unsigned: mapping.Unsigned{Claim: claim, Number: int(number), Row: int(row)}, former: former})
		return nil
	}
	if len(both.stored) == 0 { // the file's claims have all come by now
		for i := range both.file {
			both.file[i].content = contentOf(both.file[i].Claim)
		}
	}
	stored := storedClaim{
		hash: hash, timestamp: claim.Timestamp, value: claim.Object, list: claim.List(),
		takenOver: kind == takenOverRecord || kind == fullRecord || kind == rivalRecord, shared: kind == sharedRecord,
		full:     kind == fullRecord,
		replaced: claim.Timestamp < both.lastSet, complete: claim.Complete(), wasSet: mapping.WasSet(claim), unsets: claim.Unsets(),
	}
	// The complete list of a plain import can stand for the same list of an edition. It cannot if the edition has to sign
	// that very claim, or if the lists of several dates must all count.
	if !stored.takenOver && !dated {
		if err := mapping.UnmarkCompleteCell(claim); err != nil {
			return err
		}
	}
	stored.content = contentOf(claim)

	both.stored = append(both.stored, stored)
	if stored.complete {
		both.lastSet = max(both.lastSet, claim.Timestamp)
	}
	both.lastLogIndex = max(both.lastLogIndex, number)
	return nil
}
