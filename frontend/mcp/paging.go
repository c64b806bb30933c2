package mcp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const (
	bytesPerToken = 4
	defaultTokens = 400
	minTokens     = 50
	maxTokens     = 25_000
	// tokensPerRow estimates how many rows are worth fetching for a budget.
	tokensPerRow = 20
	maxPageSize  = 100
	// minValueWidth is how many bytes of a value even the smallest budget shows.
	minValueWidth = 40
)

// layout is how large an answer may be and where in a list it starts.
type layout struct {
	budget int // bytes
	from   cursor
}

// cursor is a place in a list. The budget may run out in the middle of one of the
// API's pages, so it names that page and the rows of it that were already shown.
type cursor struct {
	skip, size int
	page       string
}

func (c cursor) String() string {
	if c.page == "" {
		return fmt.Sprintf("%d-%d", c.skip, c.size)
	}
	return fmt.Sprintf("%d-%d-%s", c.skip, c.size, c.page)
}

func parseCursor(text string) (cursor, error) {
	skipText, rest, _ := strings.Cut(text, "-")
	sizeText, page, _ := strings.Cut(rest, "-")
	skip, skipErr := strconv.Atoi(skipText)
	size, sizeErr := strconv.Atoi(sizeText)
	if skipErr != nil || sizeErr != nil || skip < 0 || size < 1 || size > maxPageSize {
		return cursor{}, errors.New("cursor: copy it from the More line of the previous answer, or leave it out")
	}
	return cursor{skip: skip, size: size, page: page}, nil
}

func newLayout(args arguments) (l layout, err error) {
	tokens := min(max(cmp.Or(argument(args, "max_tokens", 0), defaultTokens), minTokens), maxTokens)
	l.budget = tokens * bytesPerToken
	l.from.size = min(cmp.Or(argument(args, "limit", 0), tokens/tokensPerRow), maxPageSize)
	if text := args.text("cursor"); text != "" {
		l.from, err = parseCursor(text)
	}
	return l, err
}

// valueWidth is how many bytes of one value are shown: a tenth of a large budget, and up
// to a quarter of a small one so that a sentence stays whole.
func (l layout) valueWidth() int {
	const sentence = 200
	return max(l.budget/10, min(l.budget/4, sentence), minValueWidth)
}

func (l layout) firstPage() bool { return l.from.skip == 0 && l.from.page == "" }

// row is one line of an answer.
type row struct {
	text string
	// readOn is the call that shows what was cut from the line, if anything was.
	readOn string
}

// page is one of the API's pages as text.
type page struct {
	// head opens the first answer of a list.
	head []string
	rows []row
	// next is the API's cursor.
	next string
}

func (p *page) say(format string, values ...any) {
	p.head = append(p.head, fmt.Sprintf(format, values...))
}

func (p *page) add(format string, values ...any) {
	p.rows = append(p.rows, row{text: fmt.Sprintf(format, values...)})
}

// suggest adds did_you_mean, or else the call that is most likely to help.
func (p *page) suggest(suggestions []v1.Suggestion, otherwise string) {
	if len(suggestions) == 0 {
		p.add("Next: %s", otherwise)
	}
	for _, s := range suggestions {
		if s.Subject != "" && s.Predicate != "" {
			p.add("Did you mean: %s", questionText(s.Subject, s.Predicate))
		} else {
			p.add("Did you mean: %s", quote(s.String()))
		}
	}
}

// render shows as many rows as fit the budget, and at least one so that paging ends.
func (c *call) render(p page) string {
	var lines []string
	if c.firstPage() {
		lines = p.head
	}
	used := len(strings.Join(slices.Concat(lines, c.notes), "\n"))
	end, readOn := min(c.from.skip, len(p.rows)), ""
	for i, r := range p.rows[end:] {
		used += len(r.text) + len("\n")
		footer := c.footer(p, end+1, cmp.Or(readOn, r.readOn))
		if i > 0 && used+len(strings.Join(footer, "\n")) >= c.budget {
			break
		}
		lines, end, readOn = append(lines, r.text), end+1, cmp.Or(readOn, r.readOn)
	}
	return cmp.Or(strings.Join(slices.Concat(lines, c.notes, c.footer(p, end, readOn)), "\n"), "End of the list.")
}

// footer has the calls that continue an answer which stops before the row end.
func (c *call) footer(p page, end int, readOn string) (lines []string) {
	if readOn != "" {
		lines = append(lines, "Read on: "+readOn)
	}
	next := cursor{skip: end, size: c.from.size, page: c.from.page}
	if end == len(p.rows) {
		if p.next == "" {
			return lines
		}
		next.skip, next.page = 0, p.next
	}
	return append(lines, "More: "+c.again("cursor", next.String()))
}
