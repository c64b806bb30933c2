package mcp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
			Steps    []memoryStep
		}
		text, err := os.ReadFile(file)
		err = cmp.Or(err, json.Unmarshal(text, &cases))
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for j, each := range cases {
			if !each.SDKsOnly {
				t.Run(filepath.Base(file)+" "+each.Name, func(t *testing.T) { playMemory(t, c, fmt.Sprintf("case%d.%d/", i, j), each.Steps) })
			}
		}
	}
}

func playMemory(t *testing.T, c *client.Client, prefix string, steps []memoryStep) {
	agents, texts := map[string]*mcptest.Agent{}, map[any]string{}
	for i, step := range steps {
		if step.Do == "retract_source" { // no tool does that
			status := &assertion.SourceStatus{Source: client.SourceHash(step.Args[0].(string)), Retracted: true, Reason: "a test"}
			if _, err := c.SetSourceStatus(t.Context(), status); err != nil {
				t.Fatalf("step %d: %v", i+1, err)
			}
			continue
		}
		name := cmp.Or(step.Agent, "ann")
		if agents[name] == nil {
			agents[name] = mcptest.InMemory(t, New(Config{Client: c, Key: claimtest.Key(prefix + name), Name: name, Prefix: prefix}))
		}
		shown := agents[name].Call(step.call(texts), step.Has...)
		texts[step.As] = textIDPattern.FindString(shown)
		for _, part := range step.Lacks {
			mustLack(t, shown, part)
		}
		for _, part := range step.Once {
			if n := strings.Count(shown, part); n != 1 {
				t.Errorf("step %d shows %q %d times:\n%s", i+1, part, n, shown)
			}
		}
	}
}

// call is the step as a call of a tool. The agent's own model stands in for the scripted one.
func (s memoryStep) call(texts map[any]string) string {
	tool, names, _ := strings.Cut(map[string]string{
		"remember": "state subject predicate value source", "remember_text": "remember text", "recall": "search query", "context": "search query",
		"ask": "ask subject predicate", "forget": "retract subject predicate", "forget_text": "retract text",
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
