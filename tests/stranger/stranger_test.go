package stranger

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

func TestListedToolsCanShowEveryAnswer(t *testing.T) {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1})
	mark, err := Load(t.Context(), cluster.Client())
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile("testdata/answers.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	asked := slices.Collect(strings.Lines(Questions(mark)))
	answers := slices.Collect(strings.Lines(strings.ReplaceAll(string(file), "{mark}", mark)))
	if len(asked) != 20 || len(answers) != 20 {
		t.Fatalf("%d questions and %d answers, want 20 of each", len(asked), len(answers))
	}
	agent, listed := mcptest.OverHTTP(t, cluster.URLs()[0]+mcp.Path, ""), map[string]map[string]any{}
	for _, tool := range agent.List() {
		listed[tool.Name] = tool.InputSchema.(map[string]any)["properties"].(map[string]any)
	}
	for i, line := range answers {
		var want struct{ Calls, Shows []string }
		decode(t, line, &want)
		shown := ""
		for _, call := range want.Calls {
			tool, text, _ := strings.Cut(call, " ")
			var arguments map[string]any
			decode(t, text, &arguments)
			for name := range arguments {
				if listed[tool][name] == nil {
					t.Errorf("the tool list has no %s with %s", tool, name)
				}
			}
			shown += agent.Call(call) + "\n"
		}
		t.Logf("%s%s", asked[i], shown)
		for _, part := range want.Shows {
			if !strings.Contains(shown, part) {
				t.Errorf("%sthe tools do not show %q", asked[i], part)
			}
		}
	}
}

func decode(t *testing.T, text string, into any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), into); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}
