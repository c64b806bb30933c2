package writerules

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/testkit/consoletest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// agentName stays when the agent's key changes.
func (t *trial) agentName() string { return "reader of " + t.source }

func (t *trial) callTool(s statement, tool string, arguments map[string]any) error {
	key, _ := t.key(s)
	session := mcptest.InMemory(t.T, mcp.New(mcp.Config{Client: t.db, Key: key, Name: t.agentName()}))
	text, failed := session.Try(tool + " " + t.json(arguments))
	if failed {
		return errors.New(text)
	}
	return nil
}

// toolClaim has the arguments of a claim, in which a list is a JSON array.
func (t *trial) toolClaim(s statement) map[string]any {
	var value any = fmt.Sprint(s.values[0])
	if len(s.values) > 1 {
		value = s.values
	}
	return map[string]any{"subject": t.rows(s)[0].Subject, "predicate": t.predicate, "value": value, "source": t.source, "time": s.time}
}

func stateTool(t *trial, s statement) error {
	return t.callTool(s, "state", map[string]any{"claims": []any{t.toolClaim(s)}})
}

// correctTool states a question's first value, which the tool does not take.
func correctTool(t *trial, s statement) error {
	if t.count() == 0 {
		return stateTool(t, s)
	}
	return t.callTool(s, "correct", t.toolClaim(s))
}

func rememberTool(t *trial, s statement) error {
	subject := t.rows(s)[0].Subject
	text := fmt.Sprintf("%s has %v.", subject, s.values)

	var claims []any
	for _, value := range s.values {
		claims = append(claims, map[string]any{"subject": subject, "predicate": t.predicate, "value": fmt.Sprint(value), "quote": text, "action": "update"})
	}
	return t.callTool(s, "remember", map[string]any{"text": text, "source": t.source, "time": s.time, "claims": claims})
}

func upload(asEdition bool) func(*trial, statement) error {
	return func(t *trial, s statement) error {
		form := map[string]string{"source": t.source, "subject_column": "id", "timestamp": s.time, "recipe": t.json(map[string]any{"columns": t.columns(s)})}
		if asEdition {
			form["edition"] = "on"
		}

		key, _ := t.key(s)
		result, err := consoletest.Upload{URL: t.url, Key: key, File: t.csv(s), Fields: form}.Run()
		if err != nil {
			return errors.New(withoutMarkup(err.Error()))
		}
		if result.Refused > 0 {
			return fmt.Errorf("refused: %q", result.Remarks)
		}
		return nil
	}
}

// submitSchema edits some fields of the form on a predicate's page, which sends all of them.
func submitSchema(t *trial, change schemaChange) error {
	shown := t.schema()
	edited := fields{"name": t.predicate}
	maps.Copy(edited, shown)
	maps.Copy(edited, change.named)

	form := url.Values{"shown": {t.json(shown)}, "back": {"/console/predicate?name=" + t.predicate}}
	for name, value := range edited {
		if value != false { // a box without a tick sends nothing
			form.Set(name, fmt.Sprint(value))
		}
	}

	response, err := http.PostForm(t.url+"/console/describe", form)
	t.must(err)
	defer response.Body.Close()

	page, err := io.ReadAll(response.Body)
	t.must(err)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, withoutMarkup(string(page)))
	}
	return nil
}

var markup = regexp.MustCompile(`<[^>]*>`)

func withoutMarkup(page string) string {
	return strings.Join(strings.Fields(markup.ReplaceAllString(page, " ")), " ")
}
