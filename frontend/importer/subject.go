package importer

import (
	"encoding/hex"
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Subject returns the subject of a row's claims, or "" if its cell is empty.
func (p *Plan) Subject(row table.Row) string {
	if p.subject.name != "" {
		return p.mapper.mapping.subjectFor(row.Cell(p.subject.index).Text)
	}
	var cells []byte
	for _, cell := range row.Cells {
		cells = fmt.Appendf(cells, "%q", cell.Trimmed())
	}
	sum := blake3.Sum256(cells)
	return p.mapper.mapping.Rename(hex.EncodeToString(sum[:16]))
}

// subjectFor returns the subject that a text of the subject column stands for.
func (m *Mapping) subjectFor(text string) string {
	text = table.CleanName(text)
	if text == "" || m.Rename == nil {
		return text
	}
	return m.Rename(text)
}
