package importer

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/spill"
)

// The claims of the file and those of the cluster are sorted by source and cell in a temporary file.
// They are then compared a chunk of cells at a time, so that neither side is ever in memory.

// chunkCells is how many cells are in memory at once.
const chunkCells = v1.MaxBatchClaims

// The kinds of records. Each begins with its kind and the hash of its source.
const (
	blankRecord   = iota // a row has an empty cell; the subject follows
	statedRecord         // the claim's number, that of its row, and its record follow
	heldRecord           // the claim's log index, its hash and its record follow
	foreignRecord        // as heldRecord, for a claim of the signer from whom the source is taken over
)

// sortedCells collects both sides of a comparison. It keeps the first error, which each returns.
type sortedCells struct {
	*spill.Sorter
	key, value []byte
	err        error
}

func (c *sortedCells) begin(kind byte, s *sourceEdition, key cellKey) {
	c.key, c.value = c.key[:0], append(append(c.value[:0], kind), s.hash[:]...)
	for _, name := range []string{s.name, key.subject, key.predicate, key.period} {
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
func (c *sortedCells) addBlank(s *sourceEdition, subject string) {
	c.begin(blankRecord, s, cellKey{subject: subject})
	c.value = append(c.value, subject...)
	c.end(nil)
}

func (c *sortedCells) addStated(s *sourceEdition, u *mapping.Unsigned) {
	c.begin(statedRecord, s, keyOf(u.Claim))
	c.value = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(c.value, uint64(u.Number)), uint64(u.Row))
	c.end(u.Claim)
}

// addHeld must be called for the newest claims first.
func (c *sortedCells) addHeld(s *sourceEdition, a *v1.Assertion, claim *assertion.Assertion, foreign bool) {
	c.begin(heldRecord, s, keyOf(claim))
	if foreign {
		c.value[0] = foreignRecord
	}
	c.value = append(binary.BigEndian.AppendUint64(c.value, a.LogIndex), a.Hash[:]...)
	c.end(claim)
}

// eachChunk fills the cells of a source with the next chunk and calls visit, until all have been there.
func (e *edition) eachChunk(ctx context.Context, sorted *sortedCells, visit func(*sourceEdition) error) error {
	if sorted.err != nil {
		return sorted.err
	}
	var s *sourceEdition
	var last []byte
	flush := func() error {
		if s == nil {
			return nil
		}
		defer func() { s.cells = nil }()
		return visit(s)
	}
	var blank string
	err := sorted.Each(ctx, func(key, value []byte) error {
		kind, next, rest := value[0], e.sources[assertion.Hash(value[1:])], value[1+len(assertion.Hash{}):]
		if next == nil { // a blank row is all that the file has of this source
			return nil
		}
		key = key[:len(key)-1]
		if next != s || len(s.cells) >= chunkCells && !bytes.Equal(key, last) {
			if err := flush(); err != nil {
				return err
			}
			e.blank = map[string]bool{blank: next == s}
			if next != s {
				s, blank = next, ""
			}
		}
		last = append(last[:0], key...)
		if kind == blankRecord {
			blank = string(rest)
			e.blank[blank] = true
			return nil
		}
		return e.addToCell(s, kind, rest)
	})
	if err != nil {
		return err
	}
	return flush()
}

func (e *edition) addToCell(s *sourceEdition, kind byte, record []byte) error {
	number, record := binary.BigEndian.Uint64(record), record[8:]
	var hash assertion.Hash
	var row uint64
	if kind == statedRecord {
		row, record = binary.BigEndian.Uint64(record), record[8:]
	} else {
		hash, record = assertion.Hash(record), record[len(hash):]
	}
	claim := new(assertion.Assertion)
	if err := claim.UnmarshalBinary(record); err != nil {
		return fmt.Errorf("read a temporary file: %w", err)
	}
	c := s.cell(keyOf(claim))
	if kind == statedRecord {
		c.stated = append(c.stated, statedClaim{Unsigned: mapping.Unsigned{Source: s.name, Claim: claim, Number: int(number), Row: int(row)}})
		return nil
	}
	if len(c.stated) > 0 && c.stated[0].content == (content{}) {
		for i := range c.stated {
			c.stated[i].content = contentOf(c.stated[i].Claim)
		}
	}
	held, logIndex := heldClaim{hash, contentOf(claim), claim.Timestamp, claim.Object, claim.List(), kind == foreignRecord}, number
	// What an interrupted run has stored is sent again, so that it is counted and recorded.
	if logIndex > e.record.Start && (e.keepsDates() || claim.Timestamp == e.record.Date) &&
		slices.ContainsFunc(c.stated, func(stated statedClaim) bool { return stated.content == held.content }) {
		return nil
	}
	if e.record.positions && s.latest != nil && logIndex > s.latest.LogIndex { // it must come to belong to an edition
		s.due = true
	}
	c.held, e.report.First = append(c.held, held), false
	return nil
}
