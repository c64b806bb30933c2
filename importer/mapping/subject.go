package mapping

import (
	"encoding/hex"
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// Subject returns the subject of a row's claims, or "" if its cell is empty.
func (p *Plan) Subject(row table.Row) string {
	if p.subject.name != "" {
		return p.mapper.mapping.SubjectFor(row.Cell(p.subject.index).Text)
	}
	var cells []byte
	for _, cell := range row.Cells {
		cells = fmt.Appendf(cells, "%q", cell.Trimmed())
	}
	sum := blake3.Sum256(cells)
	return p.mapper.mapping.Rename(hex.EncodeToString(sum[:16]))
}

// SubjectFor returns the subject that a text of the subject column stands for.
func (m *Mapping) SubjectFor(text string) string {
	text = table.CleanName(text)
	if text == "" || m.Rename == nil {
		return text
	}
	return m.Rename(text)
}

// Source returns the name of the source of a row's claims, or "" if its cell is empty.
func (p *Plan) Source(row table.Row) string {
	if p.source.name == "" {
		return table.CleanName(p.mapper.mapping.Source)
	}
	return table.CleanName(row.Cell(p.source.index).Text)
}

// FixedSource returns the hash of the source of all claims. It is zero if a column names the source.
func (m *Mapping) FixedSource() assertion.Hash {
	if m.SourceColumn != "" {
		return assertion.Hash{}
	}
	return client.SourceHash(table.CleanName(m.Source))
}
