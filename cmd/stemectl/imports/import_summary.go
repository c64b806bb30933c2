package imports

import (
	"fmt"
	"io"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// counts are the parts of a sentence such as "Added 2 values and removed 1."
type counts []string

// add formats a count with its noun, unless it is zero.
func (c *counts) add(format string, n int, noun string) {
	if n > 0 {
		*c = append(*c, fmt.Sprintf(format, table.Count(n, noun)))
	}
}

// addNumber is add for a count without a noun.
func (c *counts) addNumber(format string, n int) {
	if n > 0 {
		*c = append(*c, fmt.Sprintf(format, n))
	}
}

func (c *counts) String() string { return series.Join(*c, "and") }

// sayCount prints a sentence with a count, unless that is zero.
func sayCount(w io.Writer, format string, n int, noun string) {
	if n > 0 {
		shell.Say(w, format, table.Count(n, noun))
	}
}

// summarize tells a person what the import of a table has done.
func (r *importResult) summarize(w io.Writer) {
	if r.Edition != nil {
		r.summarizeEdition(w)
	} else {
		r.summarizeClaims(w)
	}
	sayCount(w, "Skipped %s that an earlier run had imported.", r.Skipped, "row")
	sayCount(w, "Put %s in quarantine, to wait for a review.", r.Quarantined, "claim")
	sayCount(w, "Flagged %s for suspicious content, which answers show beside the value.", r.Flagged, "claim")
	sayCount(w, "Left %s out of the answers that somebody had retracted.", r.Retracted, "claim")
	if r.Refused > 0 {
		shell.Say(w, "Refused %s.", refusedText(r.Refused))
	}
	if r.DryRun {
		printChanges(w, r.Edition)
		shell.Say(w, "This was a dry run, so nothing was stored.")
		return
	}
	if r.Edition != nil {
		sayChangedAnswers(w, r.Edition.Answers)
	}
	sayHowToUndo(w, "import", r.Import)
}

func refusedText(n int) string {
	if n == 1 {
		return "1 row or cell"
	}
	return fmt.Sprintf("%d rows or cells", n)
}

func (r *importResult) summarizeClaims(w io.Writer) {
	var done counts
	done.add("stored %s", r.Created, "claim")
	done.add("brought back %s", r.Restored, "retracted claim")
	done.add("cosigned %s", r.Cosigned, "claim")
	done.add("found %s already stored", r.Exists, "claim")
	if len(done) == 0 {
		done = counts{"stored nothing"}
	}
	all := append(counts{"Read " + table.Count(r.Rows, "row")}, done...)
	shell.Say(w, "%s.", all.String())
	if r.MoreReplaced {
		sayCount(w, "That replaces at least %s from the same source.", r.Replaced, "earlier value")
	} else {
		sayCount(w, "That replaces %s from the same source.", r.Replaced, "earlier value")
	}
	if r.LeftOut.Rows > 0 {
		shell.Say(w, "Left out %s.", r.LeftOut.String())
	}
}

func (r *importResult) summarizeEdition(w io.Writer) {
	e, rows := r.Edition, table.Count(r.Rows, "row")
	if e.Editions == 0 && len(e.AbsentSources) > 0 {
		shell.Say(w, "Read %s. Their sources say the same as in the last edition.", rows)
	} else if e.Editions == 0 {
		shell.Say(w, "Read %s. Nothing has changed since the last edition.", rows)
	} else {
		shell.Say(w, "Read %s as the edition of %s: %s added, %d changed, %d removed and %d unchanged.",
			rows, shell.Day(e.Date), table.Count(e.Added, "value"), e.Changed, e.Removed, e.Unchanged)
	}
	if len(e.AbsentSources) > 0 {
		shell.Say(w, "Pruned the sources that the file lacks: %s.", table.List(e.AbsentSources))
	}
	printSharesOfEdition(w, e)
	sayCount(w, "Kept %s whose rows or cells were refused.", e.Kept, "earlier value")
	if e.LeftOut.Rows > 0 {
		shell.Say(w, "Left out %s.", e.LeftOut.String())
	}
}

// sayChangedAnswers counts the answers that an import has changed, and says how to list them.
func sayChangedAnswers(w io.Writer, answers *importer.ChangedAnswers) {
	if answers == nil {
		return
	}
	list := shell.Command(w, "answer diff --import "+answers.Import.Short())
	switch {
	case answers.Count == 0 && !answers.AtLeast:
		shell.Say(w, "No answer has changed.")
	case answers.Count == 0:
		shell.Say(w, "Not all answers were compared. To see whether any has changed: %s", list)
	case answers.AtLeast:
		shell.Say(w, "To see which answers changed: %s", list)
	default:
		shell.Say(w, "%s changed. To see which: %s", table.Count(answers.Count, "answer"), list)
	}
}

func sayHowToUndo(w io.Writer, what string, id *assertion.Hash) {
	if id != nil {
		shell.Say(w, "To undo this %s: %s", what, shell.Command(w, "source imports undo "+id.Short()))
	}
}

// summarizeExport tells a person what the import of an export has done.
func summarizeExport(w io.Writer, s *exports.SignedSummary) {
	done := counts{fmt.Sprintf("stored %d", s.Created)}
	done.addNumber("cosigned %d", s.Cosigned)
	done.addNumber("found %d already stored", s.Exists)
	done.addNumber("skipped %d", s.Skipped)
	done.addNumber("put %d in quarantine", s.Quarantined)
	done.addNumber("refused %d", s.Refused)
	shell.Say(w, "Verified %s of the export: %s.", table.Count(s.Records, "record"), done.String())
	sayCount(w, "That includes %s in quarantine, as in the cluster that wrote the export.", s.Waiting, "claim")
	sayCount(w, "Left out %s that this cluster has changed since it wrote the export.", s.Outdated, "record")
	sayCount(w, "Stored a tombstone for %s whose replacing claim is missing.", s.Unreplaced, "supersession")
	sayCount(w, "The file has overruled %s of the cluster.", s.Overruled, "decision")
}
