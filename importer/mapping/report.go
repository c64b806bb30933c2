package mapping

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/importer/table"
)

const reportedColumns = 30

// report describes how the table is read, one subject to a line.
func (p *Plan) report() []string {
	lines := []string{p.table.Layout() + ", " + table.Count(p.Rows, "row")}
	lines = slices.Concat(lines, p.reportValues(), p.MarkWarnings, p.reportHeader(), p.fields.notes, p.table.Notes(), p.shared.report(), p.reportPeriod())
	lines = append(lines, p.reportNullPattern()...)
	switch {
	case p.timestamp.name == "":
		lines = append(lines, "time of all claims: "+formatTime(p.mapper.timestamp))
	case p.Claims > 0:
		line := fmt.Sprintf("%s: times from %s to %s; %s where no zone is given",
			table.Name(p.timestamp.name), formatTime(p.earliest), formatTime(p.latest), p.mapper.zone)
		if p.dateFormat != "" {
			line += "; date format " + string(p.dateFormat)
		}
		lines = append(lines, line)
	}
	return lines
}

func (p *Plan) reportValues() (lines []string) {
	columns := slices.Clone(p.columns.inOrder)
	if len(columns) > reportedColumns { // those with most to explain must not be cut off
		slices.SortStableFunc(columns, func(a, b *valueColumn) int { return len(b.remarks()) - len(a.remarks()) })
	}
	for i, c := range columns {
		if i == reportedColumns {
			lines = append(lines, "and "+table.Count(len(columns)-i, "more predicate"))
			break
		}
		var counts []string
		for _, kind := range slices.Sorted(maps.Keys(c.counts)) {
			noun := string(kind)
			if c.reference {
				noun = referenceType
			}
			counts = append(counts, table.Count(c.counts[kind], noun))
		}
		parts := append([]string{cmp.Or(strings.Join(counts, ", "), "no values")}, c.remarks()...)
		lines = append(lines, table.Name(c.Name)+": "+strings.Join(parts, "; "))
	}
	return append(lines, p.reportUnknownOptions()...)
}

func (p *Plan) reportMarks() (lines []string) {
	for _, c := range p.columns.inOrder {
		if warning := c.MarkWarning(); warning != "" {
			lines = append(lines, warning)
		}
	}
	return lines
}

func (p *Plan) reportUnknownOptions() []string {
	unknown := p.mapper.mapping.unknownOptions(slices.Collect(maps.Keys(p.columns.byName)))
	if len(unknown) == 0 {
		return nil
	}
	return []string{"options that apply to no row: " + table.List(unknown)}
}

func (p *Plan) reportNullPattern() []string {
	null := p.mapper.null
	if null == nil || null.String() != regexp.QuoteMeta(null.String()) {
		return nil
	}
	return []string{fmt.Sprintf("--null-pattern %s also drops values that only contain it; "+
		"--missing %[1]s drops that value alone", table.Quote(null.String()))}
}

// warnings returns Plan.Warnings.
func (p *Plan) warnings() []string {
	return slices.Concat(p.MarkWarnings, p.reportUnknownOptions(), p.fields.notes, p.table.Warnings(), p.reportNullPattern())
}

// Losses says what of the file gives no claim or is replaced by another row. The plan must have been read.
func (p *Plan) Losses() (lines []string) {
	if _, unused := p.matchHeader(); len(unused) > 0 {
		lines = append(lines, "columns left out: "+table.List(unused))
	}
	if p.Refused > 0 {
		lines = append(lines, fmt.Sprintf("%s, the first in %s", table.Count(p.Refused, "refusal"), p.FirstRefusals[0]))
	}
	if p.Nulls > 0 {
		lines = append(lines, "empty or marked as missing, and left out: "+table.Count(p.Nulls, "value"))
	}
	if !p.shared.asList {
		lines = append(lines, p.shared.report()...)
	}
	return append(lines, p.Warnings...)
}

// SkippedRows says which rows each of the mapping's conditions leaves out. The plan must have been read.
func (p *Plan) SkippedRows() []string {
	return slices.DeleteFunc(p.table.Notes(), func(note string) bool { return !strings.Contains(note, skippedBecause) })
}

// guesses returns Plan.Guesses.
func (p *Plan) guesses() (lines []string) {
	for _, c := range p.columns.inOrder {
		guesses := slices.Concat(c.Guesses(), c.dates.remarks(c.shortYears), c.percentRemarks())
		if len(guesses) > 0 {
			lines = append(lines, table.Name(c.Name)+": "+strings.Join(guesses, "; "))
		}
	}
	if p.lastDays {
		lines = append(lines, table.Name(p.validUntil.name)+": "+lastDaysCount)
	}
	for _, note := range p.table.Notes() {
		if !slices.Contains(p.table.Warnings(), note) {
			lines = append(lines, note)
		}
	}
	return lines
}

func (c *valueColumn) remarks() []string {
	return slices.Concat(c.Remarks(), c.dates.remarks(c.shortYears), c.percentRemarks())
}

// matchHeader names the columns that the mapping spells differently, and those that it does not use.
func (p *Plan) matchHeader() (renamed, unused []string) {
	fields := append(p.sharedFields(), p.objects...)
	for _, f := range fields {
		if f.name != "" && f.index < table.FirstComputed && f.name != table.CleanName(p.table.Columns[f.index]) {
			renamed = append(renamed, table.Quote(p.table.Columns[f.index])+" as "+table.Name(f.name))
		}
	}
	used := p.fields.columnsBehind(fields)
	for i, name := range p.table.Columns {
		within := func(column int) bool { return column == i || strings.HasPrefix(p.table.Columns[column], name+".") }
		name = table.CleanName(name)
		if name != "" && !strings.HasPrefix(name, "$") && !slices.ContainsFunc(used, within) {
			unused = append(unused, name)
		}
	}
	return renamed, unused
}

func (p *Plan) reportHeader() (lines []string) {
	renamed, unused := p.matchHeader()
	if len(renamed) > 0 {
		lines = append(lines, "columns matched: "+strings.Join(renamed, ", "))
	}
	if len(unused) > 0 {
		lines = append(lines, "columns not used: "+table.List(unused))
	}
	return lines
}

func formatTime(seconds uint64) string {
	return time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339)
}
