package importer

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/internal/atomicfile"
)

// state is what a later run may skip.
type state struct {
	Mapping string `json:"mapping"` // fingerprint of what is imported how
	Rows    int    `json:"rows"`    // answered from the first on, without a gap
	Input   string `json:"input"`   // fingerprint of those rows, or of the whole file
	path    string
}

// openState reads the state of an earlier run of the same import, which how tells
// from others; there need not be one. Without a path the state is not kept.
func openState(path string, how any) (*state, error) {
	raw, err := json.Marshal(how)
	if err != nil {
		return nil, fmt.Errorf("fingerprint the mapping: %w", err)
	}
	sum := blake3.Sum256(raw)
	fresh := &state{Mapping: fmt.Sprintf("%x", sum[:16]), path: path}
	if path == "" {
		return fresh, nil
	}
	old, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return fresh, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the state: %w", err)
	}
	known := &state{path: path}
	if err := json.Unmarshal(old, known); err != nil {
		return nil, fmt.Errorf("%s is no import state: %w", path, err)
	}
	if known.Mapping != fresh.Mapping {
		return nil, fmt.Errorf("%s belongs to an import with another mapping, or of another export: remove it to import from the beginning", path)
	}
	return known, nil
}

// save replaces the file as a whole.
func (s *state) save() error {
	if s.path == "" {
		return nil
	}
	raw, err := json.Marshal(s)
	if err != nil {
		return fmt.Errorf("keep the state: %w", err)
	}
	if err := atomicfile.WriteBytes(s.path, raw); err != nil {
		return fmt.Errorf("keep the state: %w", err)
	}
	return nil
}

// mark is a place in a table.
type mark struct {
	rows   int    // read so far
	digest string // of them
}

// cursor fingerprints the rows read so far. State files hold the result, so the
// encoding must not change.
type cursor struct {
	rows   int
	hasher *blake3.Hasher
}

func newCursor(t *table.Table) *cursor {
	c := &cursor{hasher: blake3.New()}
	if t.Format != table.JSON && t.Format != table.NDJSON {
		for _, name := range t.Columns {
			c.addField(name)
		}
	}
	return c
}

func (c *cursor) advance(row table.Row) {
	if c.rows++; row.Raw != "" {
		fmt.Fprintln(c.hasher, row.Raw)
		return
	}
	for _, cell := range row.Cells {
		c.addField(cell.Text)
	}
}

func (c *cursor) addField(text string) {
	var length [8]byte
	binary.LittleEndian.PutUint64(length[:], uint64(len(text)))
	_, _ = c.hasher.Write(length[:]) // a hash takes everything
	_, _ = c.hasher.WriteString(text)
}

func (c *cursor) mark() mark { return mark{c.rows, hex.EncodeToString(c.hasher.Sum(nil)[:16])} }
