package recall

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

const (
	// The shares of the budget. Facts get less if there are too many to give them all anyway.
	shareOfAllFacts, shareOfSomeFacts, shareOfPeople = 0.85, 0.6, 0.6
	// factsForPassage is how many lines of facts are about as long as one of a passage.
	factsForPassage = 3
	// maxSectionBytes bounds the text of one section.
	maxSectionBytes = 1 << 20
	namedWords      = 5
)

// composition is one call of Context.
type composition struct {
	matches *find.Matches
	facts   *factList
	quotes  *quotationList
	budget  budget
	// passages counts those of each kind that were answered.
	passages [endOfKinds]int
}

// Context returns lines for a prompt: up to req.Limit current facts, then what people have said where no fact
// covers it, and then the assistant's own words. If the request names a prefix of subjects, that is the scope,
// and all of its facts follow those that match. Otherwise the other facts on their subjects do.
func Context(r query.Reader, req find.SearchRequest) (*v1.SearchResponse, error) {
	req.ByValue, req.Depth = true, maxSifted
	return find.WithMatches(r, req, func(m *find.Matches) (err error) {
		asked, known := askedFor(req.Text), newSurvey(r)
		words := wording{survey: known}
		if req.Filter.SubjectPrefix && req.Filter.Subject == r.Scope {
			words.scope = r.Scope
		}
		c := composition{matches: m, facts: newFactList(m, words, req.Limit), budget: newBudget(req.Limit)}
		c.quotes = newQuotationList(c.facts, asked, req.Limit/factsForPassage+1)
		if err := c.addMatches(newSifter(r, m, asked)); err != nil {
			return err
		}
		if err := c.facts.addOthers(req.Filter); err != nil {
			return err
		}
		matched := len(c.quotes.quotes)+len(c.facts.relevant) > 0
		if (matched || known.extracted) && req.Filter.SubjectPrefix && req.Filter.Subject != "" {
			if err := c.quotes.addLatest(); err != nil {
				return err
			}
		}
		m.Response.Context, err = c.result(req.Filter.SubjectPrefix && known.exhausted())
		return err
	})
}

func (c *composition) result(partial bool) (*v1.Context, error) {
	people, assistant, err := c.quotes.sections()
	if err != nil {
		return nil, err
	}
	latest, err := c.quotes.latestSection()
	if err != nil {
		return nil, err
	}
	out := &v1.Context{Notes: []string{}, Sections: []v1.ContextSection{c.facts.section(), people, latest, assistant}}
	if c.quotes.modelIsBehind() { // the facts may be outdated, so they must leave room for the unread words
		out.Sections = []v1.ContextSection{out.Sections[0], latest, people, assistant}
		out.Sections[0].Share = shareOfSomeFacts
	}
	out.Sections = slices.DeleteFunc(out.Sections, func(s v1.ContextSection) bool { return s.Total+len(s.Lines) == 0 })
	if len(out.Sections) == 0 {
		out.Notes = append(out.Notes, "Nothing in memory matches.")
	}
	for _, warning := range c.matches.Response.Warnings {
		out.Notes = append(out.Notes, "Note: "+strconv.Quote(warning))
	}
	if partial {
		out.Notes = append(out.Notes, "Note: the scope is too large to read, so more is stored than is counted here.")
	}
	if unmatched := c.matches.Response.Unmatched; len(unmatched) > 0 {
		hint := v1.ContextLine{Text: noMatch(unmatched)}
		out.Sections = append(out.Sections, v1.ContextSection{Name: "hints", Lines: []v1.ContextLine{hint}})
	}
	return out, nil
}

func noMatch(words []string) string {
	var quoted []string
	for _, word := range paging.First(words, namedWords) {
		quoted = append(quoted, strconv.Quote(word))
	}
	text := "No match for: " + strings.Join(quoted, ", ")
	if more := len(words) - len(quoted); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text + "."
}

// lineList collects the lines of a section within its bounds, and counts the others.
type lineList struct {
	lines          []v1.ContextLine
	limit          int
	bytes, leftOut int
}

func (l *lineList) full() bool { return len(l.lines) >= l.limit || l.bytes >= maxSectionBytes }

func (l *lineList) add(q assertion.Question, text string) {
	if l.full() {
		l.leftOut++
		return
	}
	l.lines = append(l.lines, v1.ContextLine{Text: text, Subject: q.Subject, Predicate: q.Predicate})
	l.bytes += len(text)
}

func (l *lineList) section(name, heading string, share float64) v1.ContextSection {
	return v1.ContextSection{Name: name, Heading: heading, Share: share, Lines: append([]v1.ContextLine{}, l.lines...), Total: len(l.lines) + l.leftOut}
}
