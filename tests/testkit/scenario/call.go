package scenario

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// Call is one command of a file, with an Engine that has not read anything yet.
type Call struct {
	*World
	arguments
	Context context.Context
	Engine  *query.Engine
	Options query.Options

	lastCursor string
}

// Read answers a request on behalf of a call.
func Read[Request, Response any](c *Call, read func(query.Reader, Request) (Response, error), request Request) (any, error) {
	result, err := query.Run(c.Context, c.Engine, c.Options, read, request)
	return result.Response, err
}

// Ask reads subject, which is a prefix if it ends in *, and predicate, source, signer, class, as_of,
// min_confidence and tolerance. It also reads the flags no-aliases, agent-voices and retracted.
func (c *Call) Ask() query.Ask {
	a := query.Ask{Aliases: !c.Flag("no-aliases"), AgentVoices: c.Flag("agent-voices")}
	f := &a.Filter
	f.Subject, f.SubjectPrefix = strings.CutSuffix(c.Text("subject"), "*")
	if f.Subject == "" { // as the API does for a restricted key
		f.Subject, f.SubjectPrefix = c.Options.Scope, c.Options.Scope != ""
	}
	f.Predicate, f.Source, f.AsOf, f.Retracted = c.Text("predicate"), c.Source("source"), c.Time("as_of"), c.Flag("retracted")
	f.MinConfidence = c.Number("min_confidence", 0)
	if name := c.Text("signer"); name != "" {
		f.Agent = new(c.agent(name))
	}
	if name := c.Text("class"); name != "" {
		f.SourceClass = new(c.class(name))
	}
	if text := c.Text("tolerance"); text != "" {
		var err error
		a.Grouping.Tolerance, err = lens.ParseTolerance(text)
		c.must(err)
	}
	return a
}

// Lens reads lens, which has the same default as in the API.
func (c *Call) Lens() lens.Lens {
	l, err := query.ParseLens(append(c.Texts("lens"), assertion.DefaultLens)[0])
	c.must(err)
	return l
}

// Window reads offset and limit.
func (c *Call) Window(defaultLimit int) paging.Window {
	return paging.Window{Offset: c.Int("offset", 0), Limit: c.Int("limit", defaultLimit)}
}

// Cursor reads cursor, where "next" stands for the one in the previous response.
func (c *Call) Cursor() string {
	if cursor := c.Text("cursor"); cursor != "next" {
		return cursor
	}
	return c.lastCursor
}

// Source returns the hash of the source that an argument names, or nil.
func (c *Call) Source(argument string) *assertion.Hash {
	if name := c.Text(argument); name != "" {
		return new(c.source(name))
	}
	return nil
}

// arguments are words of the form name=value, or flags. A name that nothing reads fails the test.
type arguments struct {
	tb     testing.TB
	values map[string][]string
	used   map[string]bool
}

func parseArguments(t testing.TB, words []string) arguments {
	t.Helper()
	a := arguments{t, map[string][]string{}, map[string]bool{}}
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		a.values[name] = append(a.values[name], value)
	}
	return a
}

func (a arguments) checkUsed() {
	for name := range a.values {
		if !a.used[name] {
			a.tb.Errorf("nothing reads the argument %q", name)
		}
	}
}

// Texts returns every value of an argument.
func (a arguments) Texts(name string) []string {
	a.used[name] = true
	return slices.Clone(a.values[name])
}

// Text returns the first value of an argument, or "".
func (a arguments) Text(name string) string { return append(a.Texts(name), "")[0] }

// Flag reports whether an argument is there.
func (a arguments) Flag(name string) bool { return a.Texts(name) != nil }

// Number returns an argument as a number.
func (a arguments) Number(name string, otherwise float64) float64 {
	if !a.Flag(name) {
		return otherwise
	}
	n, err := strconv.ParseFloat(a.Text(name), 64)
	if err != nil {
		a.tb.Fatal(err)
	}
	return n
}

// Int returns an argument as a whole number.
func (a arguments) Int(name string, otherwise int) int {
	return int(a.Number(name, float64(otherwise)))
}

// Time reads seconds that are counted from Start, and returns nil without them.
func (a arguments) Time(name string) *uint64 {
	if !a.Flag(name) {
		return nil
	}
	return new(uint64(Start + a.Int(name, 0)))
}

// Patience is a time limit that has run out already if the flag out-of-time is there, and else none.
func (a arguments) Patience() time.Duration {
	if a.Flag("out-of-time") {
		return -time.Nanosecond
	}
	return 0
}

// fields splits a line at the spaces that are not between single quotes, and drops those quotes.
func fields(line string) []string {
	quoted := false
	words := strings.FieldsFunc(line, func(r rune) bool {
		quoted = quoted != (r == '\'')
		return r == ' ' && !quoted
	})
	for i, word := range words {
		words[i] = strings.ReplaceAll(word, "'", "")
	}
	return words
}
