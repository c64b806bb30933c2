package recall_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

const day = 24 * 60 * 60

// memory is a World with a search index, which is read in a scope.
type memory struct {
	*scenario.World
	t     *testing.T
	scope string
	keys  atomic.Int64
	chats int
}

func newMemory(t *testing.T, scope string) *memory {
	t.Helper()
	w := scenario.New(t)
	w.StartSearch("")
	return &memory{World: w, t: t, scope: scope}
}

// chat stores the messages of a conversation that took place some days ago.
func (m *memory) chat(daysAgo uint64, messages ...string) []*assertion.Assertion {
	m.t.Helper()
	m.chats++
	passages := querytest.Passages(m.scope, fmt.Sprint("chat", m.chats), messages...)
	var entries []assertion.Entry
	for _, p := range passages {
		p.Timestamp, p.Signatures = scenario.Start-daysAgo*day, nil
		p.Sign(claimtest.Key("owner"), querytest.Now)
		entries = append(entries, p)
	}
	m.Put(entries...)
	return passages
}

// say stores a message of the user with a claim from it, which replaces some others.
func (m *memory) say(daysAgo uint64, text, predicate, value string, replaced ...*assertion.Assertion) *assertion.Assertion {
	m.t.Helper()
	return m.update(querytest.Extracted(m.chat(daysAgo, "user: "+text)[0], m.scope+"user", predicate, value), replaced...)
}

// markRead votes on a passage, as a client does once a model has read it.
func (m *memory) markRead(p *assertion.Assertion) {
	m.t.Helper()
	vote := &assertion.Vote{AssertionHash: p.ContentHash(), Weight: 1, Timestamp: scenario.Start}
	vote.Sign(claimtest.Key("owner"))
	m.Put(vote)
}

// update stores a claim that replaces some others.
func (m *memory) update(claim *assertion.Assertion, replaced ...*assertion.Assertion) *assertion.Assertion {
	m.t.Helper()
	m.Put(claim)
	for _, old := range replaced {
		replacement := querytest.Supersede(old, assertion.Replaces, scenario.Start)
		replacement.By = new(claim.ContentHash())
		m.Put(replacement)
	}
	return claim
}

func (m *memory) read(read func(query.Reader, find.SearchRequest) (*v1.SearchResponse, error), req find.SearchRequest) *v1.SearchResponse {
	m.t.Helper()
	req.Filter.Subject, req.Filter.SubjectPrefix = m.scope, m.scope != ""
	engine := m.NewEngine(func(view query.View) query.View {
		view.(*index.View).CountKeys(&m.keys)
		return view
	})
	result, err := query.Run(m.t.Context(), engine, query.Options{At: m.Log.Clock, Scope: m.scope}, read, req)
	if err != nil {
		m.t.Fatal(err)
	}
	return result.Response
}

func (m *memory) context(text string, limit int) *v1.Context {
	m.t.Helper()
	return m.read(recall.Context, find.SearchRequest{Text: text, Limit: limit}).Context
}

func sectionOf(c *v1.Context, name string) v1.ContextSection {
	for _, section := range c.Sections {
		if section.Name == name {
			return section
		}
	}
	return v1.ContextSection{}
}

// checkLines fails the test unless a section has one line for each of some beginnings.
func checkLines(t *testing.T, c *v1.Context, name string, beginnings ...string) {
	t.Helper()
	lines := sectionOf(c, name).Lines
	same := len(lines) == len(beginnings)
	var texts []string
	for i, line := range lines {
		same = same && strings.HasPrefix(line.Text, beginnings[i])
		texts = append(texts, line.Text)
	}
	if !same {
		t.Errorf("the %s are\n%s\nand should begin with\n%s", name, strings.Join(texts, "\n"), strings.Join(beginnings, "\n"))
	}
}
