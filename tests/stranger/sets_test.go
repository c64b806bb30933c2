package stranger

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

const (
	questionsPerSet = 20
	maxCalls        = 25
	maxTokens       = 3000 // bytes / 4 of all calls and their answers
)

func TestStranger(t *testing.T) {
	sets, err := filepath.Glob("testdata/*")
	if err != nil || len(sets) == 0 {
		t.Fatalf("no sets: %v", err)
	}
	for _, dir := range sets {
		t.Run(filepath.Base(dir), func(t *testing.T) { runSet(t, dir) })
	}
}

func runSet(t *testing.T, dir string) {
	questions, answers := readLines(t, dir, "questions.txt"), readLines(t, dir, "answers.jsonl")
	if len(questions) != questionsPerSet || len(answers) != questionsPerSet {
		t.Fatalf("%d questions and %d answers, want %d of each", len(questions), len(answers), questionsPerSet)
	}
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1})
	mark := storeEvidence(t, cluster.Client(), readLines(t, dir, "evidence.jsonl"))
	cluster.WaitFor("the search index", func() bool {
		got, err := cluster.Client().Search(t.Context(), client.Search{})
		return err == nil && got.SearchIndex >= got.Index
	})

	tools := newMeter(t, mcptest.OverHTTP(t, cluster.URLs()[0]+mcp.Path, ""))
	s, right := newStranger(tools.call), 0
	for i, question := range questions {
		var want expectation
		decode(t, answers[i], &want)
		reply := s.answer(strings.ReplaceAll(question, "{mark}", mark))
		if want.metBy(reply) {
			right++
			t.Logf("right: %s -> %s", question, reply)
		} else {
			t.Errorf("wrong: %s -> %s; want %s", question, reply, answers[i])
		}
	}
	t.Logf("%d of %d right in %d calls and %d tokens", right, len(questions), tools.calls, tools.bytes/4)
	if tools.calls > maxCalls || tools.bytes/4 > maxTokens {
		t.Errorf("the limits are %d calls and %d tokens", maxCalls, maxTokens)
	}
}

// expectation is a line of answers.jsonl.
type expectation struct{ Says, Not []string }

func (e expectation) metBy(reply string) bool {
	found := func(phrases []string) (n int) {
		for _, phrase := range phrases {
			// Whole words only, and 4 is not found in 4.5.
			if regexp.MustCompile(`(?i)(^|[^\pL\d.]|\D\.)` + regexp.QuoteMeta(phrase) + `(\.?$|[^\pL\d.]|\.\D)`).MatchString(reply) {
				n++
			}
		}
		return n
	}
	return len(e.Says) > 0 && found(e.Says) == len(e.Says) && found(e.Not) == 0
}

func TestRepliesAreJudgedByWholeWords(t *testing.T) {
	want := expectation{Says: []string{"4", "news"}, Not: []string{"no"}}
	for reply, right := range map[string]bool{
		"News: 4.": true, "4 from www.news.example, north": true,
		"news 4.5": false, "news 1.4": false, "news 44": false, "newsletter 4": false, "no: news 4": false,
	} {
		if want.metBy(reply) != right {
			t.Errorf("%q: want %v", reply, right)
		}
	}
}

// meter is the stranger's only way to the node. It checks calls against the tool list and counts them.
type meter struct {
	t            *testing.T
	agent        *mcptest.Agent
	listed       map[string]map[string]any
	calls, bytes int
}

func newMeter(t *testing.T, agent *mcptest.Agent) *meter {
	m := &meter{t: t, agent: agent, listed: map[string]map[string]any{}}
	for _, tool := range agent.List() {
		m.listed[tool.Name] = tool.InputSchema.(map[string]any)["properties"].(map[string]any)
	}
	return m
}

func (m *meter) call(tool string, args arguments) string {
	for name := range args {
		if m.listed[tool][name] == nil {
			m.t.Fatalf("the tool list has no %s with %s", tool, name)
		}
	}
	call := tool + " " + encode(args)
	text, _ := m.agent.Try(call)
	m.calls++
	m.bytes += len(call) + len(text)
	m.t.Logf("%s\n%s", call, text)
	return text
}

// storeEvidence has each agent state its claims, and returns the time of the mark.
func storeEvidence(t *testing.T, c *client.Client, lines []string) (mark string) {
	for _, line := range lines {
		var entry struct {
			Agent    string
			Describe *assertion.Predicate
			Settle   json.RawMessage
			Mark     bool
		}
		decode(t, line, &entry)
		agent := mcptest.InMemory(t, mcp.New(mcp.Config{Client: c, Key: claimtest.Key(entry.Agent), Settle: true}))
		switch {
		case entry.Describe != nil:
			if _, err := c.DescribePredicate(t.Context(), entry.Describe); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
		case entry.Settle != nil:
			agent.Call("settle " + string(entry.Settle))
		case entry.Mark:
			// Commits are dated in seconds, so the mark gets a second of its own.
			second := time.Now().Unix() + 1
			wait.For(t, "the mark to pass", func() bool { return time.Now().Unix() > second })
			mark = time.Unix(second, 0).UTC().Format(time.RFC3339)
		default:
			var claim arguments
			decode(t, line, &claim)
			delete(claim, "agent")
			agent.Call("state "+encode(claim), "now ")
		}
	}
	return mark
}

func readLines(t *testing.T, dir, name string) []string {
	content, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(content)), "\n")
}

func decode(t *testing.T, line string, into any) {
	if err := json.Unmarshal([]byte(line), into); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
}

func encode(args arguments) string {
	text, _ := json.Marshal(args)
	return string(text)
}
