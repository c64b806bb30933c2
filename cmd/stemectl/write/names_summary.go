package write

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// aliasSummary tells a person what joining or separating two names has done.
type aliasSummary struct {
	alias *assertion.Alias
	// shown is the name under which a new alias appears.
	shown string
	// wereApart says that the names of a removed alias were not joined before.
	wereApart bool
	// undo is the command that removes the alias.
	undo string
}

func (s *aliasSummary) say(w io.Writer, stored *v1.AssertResponse) {
	names := series.Quote(s.alias.Name) + " and " + series.Quote(s.alias.Canonical)
	only := ""
	if s.alias.Predicate != "" {
		only = " for the predicate " + series.Quote(s.alias.Predicate)
	}
	switch {
	case !s.alias.Removed && stored.Status == v1.StatusExists:
		sayUnchanged(w, names+" were joined already"+only)
	case !s.alias.Removed:
		shell.Say(w, "Joined %s%s. Both are shown as %s.", names, only, series.Quote(s.shown))
		shell.Say(w, "To undo that, run: %s", s.undo)
	case len(stored.StillJoinedBy) > 0:
		shell.Say(w, "%s are still joined%s.", names, only) // a warning names the aliases
	case s.wereApart || stored.Status == v1.StatusExists:
		shell.Say(w, "%s were not joined%s, so no answer changes.", names, only)
	default:
		shell.Say(w, "Separated %s%s.", names, only)
	}
}

// areApart reports whether it is certain that the names of an alias are not joined.
func areApart(ctx context.Context, c *client.Client, alias assertion.Alias) bool {
	if alias.Normalize() != nil { // the names are compared as they are stored
		return false
	}
	if alias.Predicate == "" {
		concept, err := c.Concept(ctx, alias.Name, client.Query{})
		if err != nil {
			return errors.Is(err, client.Code(v1.CodeNotFound)) // a name without claims and aliases
		}
		return !slices.Contains(concept.Names, alias.Canonical)
	}
	names := []string{alias.Name, alias.Canonical}
	for q := (client.Query{Predicate: alias.Predicate, Limit: v1.MaxLimit}); ; {
		page, err := c.Aliases(ctx, q)
		if err != nil {
			return false
		}
		if slices.ContainsFunc(page.Aliases, func(held v1.Alias) bool {
			return slices.Contains(names, held.Name) && slices.Contains(names, held.Canonical)
		}) {
			return false
		}
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			return true
		}
	}
}

func predicateSummary(p *assertion.Schema, onlyRules bool) summaryFunc {
	predicate := "the predicate " + series.Quote(p.Name)
	if p.Removed {
		return either(shell.AsSentence(predicate+" has no schema now"), "the schema of "+predicate+" was removed already")
	}
	if onlyRules {
		return either("Set the standing rules of "+predicate+": "+strings.Join(ruleTexts(p), ", ")+".", predicate+" has these standing rules already")
	}
	parts := slices.Concat(descriptionTexts(p), ruleTexts(p))
	return either("Set the schema of "+series.Quote(p.Name)+": "+strings.Join(parts, ", ")+".", predicate+" has this schema already")
}

// descriptionTexts lists all that a description says, apart from its standing rules.
func descriptionTexts(p *assertion.Schema) []string {
	texts := []string{"one value"}
	if p.Values == assertion.ValuesMany {
		texts = []string{"many values"}
	}
	for _, part := range []struct {
		given bool
		text  string
	}{
		{p.Type != "", "type " + string(p.Type)},
		{p.Unit != "", "unit " + p.Unit},
		{p.Tolerance != "", "tolerance " + p.Tolerance},
		{len(p.Allow) > 0, "allowing " + shell.Shorten(strings.Join(p.Allow, ","), shell.CellWidth)},
		{p.Ordered, "in that order"},
		{p.Changes, "changes over time"},
		{p.RivalsWithin != "", "rivals within " + p.RivalsWithin},
		{p.Decay != "", "ageing " + p.Decay},
		{p.LooseText, "loose text"},
		{p.DecimalComma, "decimal comma"},
		{p.DateOrder != "", "date order " + p.DateOrder},
		{len(p.Aliases) > 0, "also called " + series.Join(p.Aliases, "and")},
	} {
		if part.given {
			texts = append(texts, part.text)
		}
	}
	return texts
}

// ruleTexts lists the standing rules that a description sets or clears.
func ruleTexts(p *assertion.Schema) (texts []string) {
	var sources []string
	for _, name := range p.Prefer {
		sources = append(sources, sourceText(name))
	}
	if len(sources) > 0 {
		texts = append(texts, "prefer "+strings.Join(sources, " then "))
	} else if p.Prefer != nil {
		texts = append(texts, "prefer no source")
	}
	if p.Lens != "" {
		texts = append(texts, "lens "+p.Lens)
	}
	return texts
}

func sayDescribed(w io.Writer, changed, unchanged int) {
	switch {
	case changed+unchanged == 0:
		sayUnchanged(w, "the file has no schemas")
	case changed == 0:
		sayUnchanged(w, "every predicate in the file has that schema already")
	case unchanged == 0:
		shell.Say(w, "Set %s.", table.Count(changed, "schema"))
	default:
		shell.Say(w, "Set %s, and left %d unchanged.", table.Count(changed, "schema"), unchanged)
	}
}
