package mcp

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

const readingTools = "ask changes conflicts describe find follow search trace"

func toolNames(agent *mcptest.Agent) string {
	var names []string
	for _, tool := range agent.List() {
		names = append(names, tool.Name)
	}
	return strings.Join(names, " ")
}

func TestToolListIsSmallAndPlain(t *testing.T) {
	agent := mcptest.InMemory(t, New(Config{Key: claimtest.Key(1), Settle: true}))
	if got := toolNames(agent); got != "ask changes conflicts correct describe find follow remember retract search settle state trace vote" {
		t.Errorf("the tools are %s", got)
	}
	list, _ := json.Marshal(agent.List())
	instructions := agent.InitializeResult().Instructions
	t.Logf("tool list: %d tokens; instructions: %d bytes", len(list)/bytesPerToken, len(instructions))
	if len(list) >= 2800*bytesPerToken || len(instructions) >= 2000 {
		t.Error("the limits are 2,800 tokens and 2,000 bytes")
	}
	if !strings.Contains(string(list), `"replaces":`) {
		t.Error("correct does not list replaces")
	}
	if strings.Count(string(list), `"since":{"description":"Since when`) != 2 {
		t.Error("ask and find do not list since")
	}
	for _, tool := range agent.List() {
		readOnly := tool.Annotations != nil && tool.Annotations.ReadOnlyHint
		if tool.OutputSchema != nil || readOnly != strings.Contains(readingTools, tool.Name) {
			t.Errorf("%s: %+v", tool.Name, tool)
		}
		hints, withdraws := tool.Annotations, slices.Contains([]string{"correct", "retract", "settle"}, tool.Name)
		destructive := !readOnly && (hints.DestructiveHint == nil || *hints.DestructiveHint) // as the protocol's defaults have it
		if destructive != withdraws || hints.OpenWorldHint == nil || *hints.OpenWorldHint {
			t.Errorf("%s: %+v", tool.Name, hints)
		}
		walkSchema(t, tool.Name, tool.InputSchema.(map[string]any))
	}
}

func walkSchema(t *testing.T, path string, schema map[string]any) {
	for keyword := range schema {
		if !slices.Contains([]string{"type", "description", "items", "properties", "required"}, keyword) {
			t.Errorf("%s: not every host knows the keyword %s", path, keyword)
		}
	}
	switch schema["type"] {
	case "string", "number", "integer", "boolean":
	case "array":
		walkSchema(t, path+"[]", schema["items"].(map[string]any))
	case "object":
		properties, _ := schema["properties"].(map[string]any)
		if len(properties) == 0 {
			t.Errorf("%s is a free-form object", path)
		}
		for name, property := range properties {
			property := property.(map[string]any)
			if description, _ := property["description"].(string); strings.Index(description, "e.g. ") < 1 {
				t.Errorf("%s.%s lacks a description or an example: %q", path, name, description)
			}
			walkSchema(t, path+"."+name, property)
		}
	default:
		t.Errorf("%s has the type %v", path, schema["type"])
	}
}

func TestExamplesAreValidAndArgumentsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/mcp.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, tool := range tools() {
		if _, err := decodeArguments(tool.params, json.RawMessage(tool.example)); err != nil {
			t.Errorf("the example of %s: %v", tool.name, err)
		}
		for _, p := range append(tool.params, param{name: tool.name}) {
			if !strings.Contains(string(page), "`"+p.name+"`") {
				t.Errorf("docs/reference/mcp.md does not mention %s of %s", p.name, tool.name)
			}
		}
	}
}

func TestReadOnlyServerCannotWrite(t *testing.T) {
	agent := mcptest.InMemory(t, New(Config{}))
	if got := toolNames(agent); got != readingTools {
		t.Errorf("the tools are %s", got)
	}
	for _, tool := range tools() {
		if tool.effect != reads {
			agent.Refused(tool.name+" "+tool.example, "ask ")
		}
	}
}

func TestRememberListsAllThatChangesWhatIsStored(t *testing.T) {
	for _, outer := range rememberTool().params {
		for _, p := range append(outer.fields, outer) {
			if p.description == "" && p.name != budgetParam.name {
				t.Errorf("%s is not listed", p.name)
			}
		}
	}
}
