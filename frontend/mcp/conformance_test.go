package mcp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// memoryStep is one step of a case in sdk/conformance/memory.
type memoryStep struct {
	Do, Agent, As    string
	Args, Claims     []any
	Options          map[string]any
	Has, Lacks, Once []string
	Refused          bool
}

func TestMemoryConformance(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Nodes: 1}).Client()
	files, err := filepath.Glob("../../sdk/conformance/memory/*.json")
	if len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for i, file := range files {
		var cases []struct {
			Name     string
			SDKsOnly bool `json:"sdks_only"`
			Console  bool
			Steps    []memoryStep
		}
		text, err := os.ReadFile(file)
		err = cmp.Or(err, json.Unmarshal(text, &cases))
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for j, each := range cases {
			if !each.SDKsOnly {
				t.Run(filepath.Base(file)+" "+each.Name, func(t *testing.T) { playMemory(t, c, fmt.Sprintf("case%d.%d/", i, j), each.Steps, false) })
			}
			if each.Console {
				t.Run("console "+each.Name, func(t *testing.T) { playMemory(t, c, fmt.Sprintf("console%d.%d/", i, j), each.Steps, true) })
			}
		}
	}
}

// playMemory takes the steps with the tools. With console, a person makes the corrections instead.
func playMemory(t *testing.T, c *client.Client, prefix string, steps []memoryStep, console bool) {
	agents, keys, texts := map[string]*mcptest.Agent{}, map[string]assertion.PrivateKey{}, map[any]string{}
	for i, step := range steps {
		name := cmp.Or(step.Agent, "ann")
		if keys[name] == nil {
			keys[name] = claimtest.Key(prefix + name)
		}
		if agents[name] == nil {
			agents[name] = mcptest.InMemory(t, New(Config{Client: c, Key: keys[name], Name: name, Prefix: prefix}))
		}

		var shown string
		var refused bool
		var err error
		switch {
		case step.Do == "retract_source":
			_, err = c.SetSourceStatus(t.Context(), &assertion.SourceStatus{Source: client.SourceHash(step.Args[0].(string)), Retracted: true, Reason: "a test"})
		case step.Do == "alias":
			described := &assertion.Schema{Name: step.Args[0].(string), Aliases: []string{step.Args[1].(string)}, Values: assertion.ValuesOne}
			_, err = c.DescribePredicate(t.Context(), described)
		case step.Do == "rotate":
			next := claimtest.Key(fmt.Sprint(prefix, name, i))
			_, err = c.NameSuccessor(t.Context(), v1.NameSuccessorRequest{AgentID: assertion.AgentOf(keys[name]), Successor: assertion.AgentOf(next)})
			keys[name], agents[name] = next, nil
		case step.Do == "claims":
			for _, claim := range step.claims(t, c, prefix) {
				shown += fmt.Sprintln(claim.Object.String(), claim.SourceClass, claim.Confidence)
			}
		case step.Do == "answer":
			shown = step.answer(t, c, prefix)
		case step.Do == "correct" && console:
			shown = step.correctInConsole(t, c, prefix)
		default:
			shown, refused = agents[name].Try(step.call(texts))
		}
		if err != nil || refused != step.Refused {
			t.Fatalf("step %d: error %v, refused %v:\n%s", i+1, err, refused, shown)
		}

		texts[step.As] = textIDPattern.FindString(shown)
		step.check(t, i+1, shown)
	}
}

func (s memoryStep) check(t *testing.T, number int, shown string) {
	for _, part := range s.Has {
		if !strings.Contains(shown, part) {
			t.Errorf("step %d lacks %q:\n%s", number, part, shown)
		}
	}
	for _, part := range s.Lacks {
		mustLack(t, shown, part)
	}
	for _, part := range s.Once {
		if n := strings.Count(shown, part); n != 1 {
			t.Errorf("step %d shows %q %d times:\n%s", number, part, n, shown)
		}
	}
}

func (s memoryStep) question(prefix string) client.Query {
	return client.Query{Subject: prefix + s.Args[0].(string), Predicate: s.Args[1].(string)}
}

func (s memoryStep) claims(t *testing.T, c *client.Client, prefix string) []v1.Assertion {
	page, err := c.Query(t.Context(), s.question(prefix))
	if err != nil {
		t.Fatal(err)
	}
	return page.Assertions
}

func (s memoryStep) answer(t *testing.T, c *client.Client, prefix string) string {
	q := s.question(prefix)
	asOf, _ := s.Options["as_of"].(string)
	if err := q.SetPast(asOf, "", time.Now()); err != nil {
		t.Fatal(err)
	}

	answer, err := c.Answer(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	var values []string
	for _, shown := range answer.Shown {
		values = append(values, shown.Value.String())
	}
	slices.Sort(values)
	return "[" + strings.Join(values, ", ") + "]"
}

// call is the step as a call of a tool. The agent's own model stands in for the scripted one.
func (s memoryStep) call(texts map[any]string) string {
	tool, names, _ := strings.Cut(map[string]string{
		"remember": "state subject predicate value source", "remember_text": "remember text", "recall": "search query", "context": "search query",
		"correct": "correct subject predicate value source", "ask": "ask subject predicate", "forget": "retract subject predicate", "forget_text": "retract text",
	}[s.Do], " ")
	args := arguments{"max_tokens": 4000, "claims": s.Claims}
	for i, name := range strings.Fields(names) {
		args[name] = s.Args[i]
	}
	maps.Copy(args, s.Options)
	if s.Do == "recall" {
		args["context"] = false
	}
	args["time"] = args["timestamp"]
	if seconds, ok := args["time"].(float64); ok {
		args["time"] = fmt.Sprint(int64(seconds))
	}
	delete(args, "timestamp")
	if args["since"] != nil || args["until"] != nil {
		args["time"] = "stated"
	}
	if list, ok := args["text"].([]any); ok {
		args["text"], args["messages"] = nil, list
	} else if s.Do == "forget_text" {
		args["text"] = texts[s.Args[0]]
	}
	if s.Do == "remember" {
		delete(args, "max_tokens")
	}
	text, _ := json.Marshal(args) // they were read from JSON
	return tool + " " + string(text)
}
