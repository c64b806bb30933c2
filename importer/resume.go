package importer

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/importer/table"
)

// checkpoint says how far a table has been read.
type checkpoint struct {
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
		for _, name := range t.Headings() {
			c.addField(name)
		}
	}
	return c
}

func (c *cursor) advance(row table.Row) {
	c.rows++
	if row.Raw != "" {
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

func (c *cursor) checkpoint() checkpoint {
	return checkpoint{c.rows, hex.EncodeToString(c.hasher.Sum(nil)[:16])}
}
