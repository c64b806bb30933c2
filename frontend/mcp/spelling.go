package mcp

import (
	"context"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// adopt replaces names by the spellings in use, and keeps the notes that say so for the answer.
// A tool that reads may name a row by its label, and one that writes is told the key.
func (c *call) adopt(ctx context.Context, e effect, names ...*client.Names) error {
	how := client.Spelling{Scope: c.Prefix, Exact: c.ExactNames}
	switch {
	case c.ExactNames:
	case e == reads:
		how.Labels = v1.LabelsForRead
	default:
		how.Labels = v1.LabelsForWrite
	}
	notes, err := c.Client.AdoptSpellings(ctx, how, names...)
	c.addNotes(notes)
	return err
}

func (c *call) addNotes(notes []string) {
	for _, note := range notes {
		c.notes = append(c.notes, "Note: "+oneLine(shorten(note, maxErrorBytes)))
	}
}

// takesPrefix reports whether a final * makes the subject a prefix. A tool that needs a subject needs exactly one.
func (t tool) takesPrefix() bool {
	return t.effect == reads && !slices.ContainsFunc(t.params, func(p param) bool { return p.name == "subject" && p.required })
}

// adoptArguments changes the subject, predicate and source among each set of arguments. A subject
// that the tool takes for a prefix stays.
func (c *call) adoptArguments(ctx context.Context, t tool, sets ...arguments) error {
	names := make([]*client.Names, len(sets))
	for i, args := range sets {
		names[i] = &client.Names{Subject: args.text("subject"), Predicate: args.text("predicate"), Source: args.text("source")}
		if t.takesPrefix() && strings.HasSuffix(names[i].Subject, "*") {
			names[i].Subject = ""
		}
	}
	if err := c.adopt(ctx, t.effect, names...); err != nil {
		return err
	}
	for i, n := range names {
		for name, text := range map[string]string{"subject": n.Subject, "predicate": n.Predicate, "source": n.Source} {
			if text != "" {
				sets[i][name] = text
			}
		}
	}
	return nil
}

// adoptInFind changes the predicates in the conditions, the order and the columns of find.
func (c *call) adoptInFind(ctx context.Context, q *client.FindQuery) error {
	type place struct {
		text       *string
		start, end int
	}
	places := []place{{&q.Sort, len(q.Sort) - len(strings.TrimPrefix(q.Sort, "-")), len(q.Sort)}}
	for i, name := range q.Show {
		places = append(places, place{&q.Show[i], 0, len(name)})
	}
	for i, condition := range q.Where {
		rest := strings.TrimLeft(condition, "! ")
		name, start := rest[:strings.IndexAny(rest+":", ":=!<>~")], len(condition)-len(rest)
		places = append(places, place{&q.Where[i], start, start + len(strings.TrimRight(name, " "))})
	}
	names := make([]*client.Names, len(places))
	for i, p := range places {
		names[i] = &client.Names{Predicate: (*p.text)[p.start:p.end]}
	}
	if err := c.adopt(ctx, reads, names...); err != nil {
		return err
	}
	for i, p := range places {
		*p.text = (*p.text)[:p.start] + names[i].Predicate + (*p.text)[p.end:]
	}
	return nil
}
