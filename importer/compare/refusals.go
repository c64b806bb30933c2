package compare

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// refusedParts says what a file may state in rows and cells that were refused. An edition must not
// withdraw that.
type refusedParts struct {
	// adopt says that other spellings of a name stand for the one in use.
	adopt bool
	// questions has no predicate for a row that was refused whole.
	questions map[assertion.Question]bool
	// broken are the rows that could not be split into their columns, so that any cell may be the subject.
	broken []table.Row
	// unknownLine is the first broken row that may be about anything, or 0.
	unknownLine int
}

func (r *refusedParts) question(subject, predicate string) assertion.Question {
	if r.adopt {
		subject, predicate = spelling.SameSubject(subject, ""), spelling.Same(predicate)
	}
	return assertion.Question{Subject: subject, Predicate: predicate}
}

func (r *refusedParts) add(p *mapping.Plan, row *mapping.MappedRow) {
	// Without a subject column the subject is a digest of the row, which differs once a cell is bad.
	subjectUnknown := p.Mapping().SubjectColumn == "" && len(row.Claims) == 0 && len(row.Refusals) > 0
	if row.Problem != "" || subjectUnknown {
		r.broken = append(r.broken, table.Row{Line: row.Line, Cells: slices.Clone(row.Cells)})
		return
	}
	for _, refusal := range row.Refusals {
		r.questions[r.question(p.Subject(row.Row), p.RefusedPredicate(refusal))] = true
	}
}

// identify looks for the subjects of the broken rows among those of the sources. A row is accounted
// for if it names one that the file otherwise lacks.
func (r *refusedParts) identify(ctx context.Context, m *mapping.Mapping, sorted *sortedCells) error {
	if len(r.broken) == 0 {
		return nil
	}
	named := map[assertion.Question]bool{}
	for _, row := range r.broken {
		for _, cell := range row.Cells {
			named[r.question(m.SubjectFor(cell.Text), "")] = true
		}
	}
	lacking := map[assertion.Question]bool{} // has every subject that is named
	err := sorted.eachChunk(ctx, func(part *chunk) error {
		for key, c := range part.cells {
			if subject := r.question(key.subject, ""); named[subject] {
				lacking[subject] = lacking[subject] || len(c.file) == 0
			}
		}
		return nil
	})
	for _, row := range r.broken {
		found := false
		for _, cell := range row.Cells {
			subject := r.question(m.SubjectFor(cell.Text), "")
			if lacks, known := lacking[subject]; known {
				r.questions[subject], found = true, found || lacks
			}
		}
		if !found && r.unknownLine == 0 {
			r.unknownLine = row.Line
		}
	}
	return err
}

// names reports whether a refused row or cell is about a question.
func (r *refusedParts) names(key cellKey) bool {
	return r.questions[r.question(key.subject, "")] || r.questions[r.question(key.subject, key.predicate)]
}
