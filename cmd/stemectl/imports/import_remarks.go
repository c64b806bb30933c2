package imports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// briefRemarks is how many refusals of a file, and how many notes of a kind, a person gets without --verbose.
const briefRemarks = 3

// remarks prints what there is to say about one file while it is imported. Warnings are always printed.
type remarks struct {
	out io.Writer
	// brief says that a person has not asked for the details.
	brief bool
	// source is the name that the file has in its job, or empty.
	source string

	// notes are those that were printed, and unlisted counts the others.
	notes    []string
	unlisted int
	// similar counts the notes on similar names, and refusals the refused rows and cells.
	similar, refusals int
}

// say prints a line. A brief load has no heading for each source, so the line names it.
func (r *remarks) say(line string) {
	if r.brief && r.source != "" {
		line = table.Name(r.source) + ": " + line
	}
	fmt.Fprintln(r.out, line)
}

// worded gives remarks on a file the terms of a job, if the file is part of one.
func (r *remarks) worded(lines ...string) []string {
	if r.source != "" {
		return job.InJobTerms(lines...)
	}
	return lines
}

// explain says how the file is read. A brief report has only the warnings and the first guesses. Those of a job's
// file come up again with each edition, so the report of the load counts them instead.
func (r *remarks) explain(plan *mapping.Plan) {
	if !r.brief {
		printUnderstood(r.out, r.worded(plan.Understood...))
		return
	}
	for _, warning := range r.worded(plan.Warnings...) {
		r.say(warning)
	}
	if r.source != "" {
		return
	}
	for _, guess := range plan.Guesses[:min(len(plan.Guesses), briefRemarks)] {
		r.say("note: " + guess)
	}
	if rest := len(plan.Guesses) - briefRemarks; rest > 0 {
		r.say(fmt.Sprintf("and %s on how the columns are read; add --verbose to see them", table.Count(rest, "more note")))
	}
}

func (r *remarks) refused(refusal mapping.Refusal) {
	r.refusals++
	if r.refusals <= briefRemarks || r.refusals <= shownRefusals && !r.brief {
		r.say(r.worded(refusal.String())[0])
	}
}

func (r *remarks) note(note string) {
	switch {
	case slices.Contains(r.notes, note):
	case len(r.notes) == shownRefusals:
		r.unlisted++
	default:
		r.notes = append(r.notes, note)
		r.say("note: " + note)
	}
}

// similarName is note for a new name that resembles another.
func (r *remarks) similarName(note string) {
	r.similar++
	if r.brief && r.similar > briefRemarks {
		r.unlisted++
		return
	}
	r.note(note)
}

// finish counts the notes that were not printed.
func (r *remarks) finish(where string) {
	if r.unlisted > 0 {
		r.say(fmt.Sprintf("and %s about names; stemectl names lint%s lists similar names", table.Count(r.unlisted, "more note"), where))
	}
}

// sayColumns tells a person in a line which columns a proposed mapping uses for what.
func sayColumns(w io.Writer, p *proposal) {
	m := &p.mapping
	var roles []string
	role := func(name string, columns ...string) {
		if len(columns) > 0 && columns[0] != "" {
			roles = append(roles, name+" from "+table.List(columns))
		}
	}
	role("subjects", m.SubjectColumn)
	role("predicates", m.PredicateColumn)
	role("sources", m.SourceColumn)
	role("classes", m.SourceClassColumn)
	role("confidences", m.ConfidenceColumn)
	role("times", m.TimestampColumn)
	role("starts of periods", m.ValidFromColumn)
	role("ends of periods", m.ValidUntilColumn)
	role("values", m.ObjectColumn)
	role("values", m.ValueColumns...)
	how := "Guessed the columns"
	if p.remembered {
		how = "Using the columns of the source's last import"
	}
	shell.Say(w, "%s: %s.", how, strings.Join(roles, "; "))
}
