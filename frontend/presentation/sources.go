package presentation

import (
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer/table"
)

// Figure is a share with a note on it. If Share is nil, the note stands in its place.
type Figure struct {
	Share *float64
	Note  string
}

func (f Figure) String() string {
	switch {
	case f.Share == nil:
		return f.Note
	case f.Note == "":
		return Percent(*f.Share)
	}
	return Percent(*f.Share) + " (" + f.Note + ")"
}

// Agreement says how often a source agrees with the others. The figures are its own, or those of one of its predicates.
func Agreement(source *v1.SourceSummary, f v1.SourceFigures) Figure {
	if f.Compared == 0 {
		return Figure{Note: "no shared questions"}
	}
	counts := fmt.Sprintf("on %s of %s", Digits(f.Agreed), Digits(f.Compared))
	if source.FewCompared {
		return Figure{Note: counts}
	}
	return Figure{Share: f.Agreement, Note: counts}
}

// Reliability says how often a source is right. The figures are as for Agreement.
func Reliability(source *v1.SourceSummary, f v1.SourceFigures) Figure {
	switch {
	case source.FewCompared:
		return Figure{Note: "too few to judge"}
	case f.Reliability == nil:
		return Figure{Note: "not known"}
	case source.ReliabilityOf == v1.ReliabilityOfSigner:
		return Figure{Share: f.Reliability, Note: "that of its signer"}
	}
	return Figure{Share: f.Reliability}
}

// Copying says why a source is taken for a copy of another.
func Copying(c v1.SourceCopy) string {
	if c.Declared > 0 {
		return "declared on " + table.Count(c.Declared, "question")
	}
	return Percent(c.Probability) + " likely"
}
