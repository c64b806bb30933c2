package stranger

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

var (
	//go:embed testdata/evidence.jsonl
	evidence string
	//go:embed testdata/questions.txt
	questions string
)

var claimHash = regexp.MustCompile(`#[0-9a-f]{12}`)

// Questions returns the questions, one on each line, for evidence that Load has stored.
func Questions(mark string) string { return strings.ReplaceAll(questions, "{mark}", mark) }

// Load has each agent write its evidence through the tools, and waits until search finds it. It
// returns the time of the mark.
func Load(ctx context.Context, c *client.Client) (mark string, err error) {
	var labels []string // each followed by its hash
	for line := range strings.Lines(evidence) {
		var entry struct {
			Agent, Label                    string
			Mark                            bool
			State, Correct, Retract, Settle json.RawMessage
		}
		if err := json.Unmarshal([]byte(strings.NewReplacer(labels...).Replace(line)), &entry); err != nil {
			return "", fmt.Errorf("%s: %w", line, err)
		}
		if entry.Mark { // commits are dated in seconds, so the mark gets a second of its own
			at := time.Now().Truncate(time.Second).Add(time.Second)
			if err := until(ctx, func() (bool, error) { return time.Since(at) > time.Second, nil }); err != nil {
				return "", err
			}
			mark = at.UTC().Format(time.RFC3339)
		}
		for tool, arguments := range map[string]json.RawMessage{"state": entry.State, "correct": entry.Correct, "retract": entry.Retract, "settle": entry.Settle} {
			if arguments == nil {
				continue
			}
			text, err := write(ctx, c, entry.Agent, tool, arguments)
			if err != nil || strings.Contains(text, "quarantined") {
				return "", errors.Join(fmt.Errorf("%s%s", line, text), err)
			}
			if entry.Label != "" {
				labels = append(labels, "{"+entry.Label+"}", claimHash.FindString(text))
			}
		}
	}
	return mark, until(ctx, func() (bool, error) {
		got, err := c.Search(ctx, client.Search{})
		return err == nil && got.SearchIndex >= got.Index, err
	})
}

// write makes one call as an agent.
func write(ctx context.Context, c *client.Client, agent, tool string, arguments json.RawMessage) (string, error) {
	name, _, _ := strings.Cut(agent, "#")
	near, far := sdk.NewInMemoryTransports()
	if _, err := mcp.New(mcp.Config{Client: c, Key: claimtest.Key(agent), Name: name, Settle: true}).Connect(ctx, far, nil); err != nil {
		return "", err
	}
	session, err := Connect(ctx, near)
	if err != nil {
		return "", err
	}
	text, err := Call(ctx, session, tool, arguments)
	return text, errors.Join(err, session.Close())
}

// Connect opens a session, which the caller closes.
func Connect(ctx context.Context, transport sdk.Transport) (*sdk.ClientSession, error) {
	return sdk.NewClient(&sdk.Implementation{Name: "stranger", Version: "1"}, nil).Connect(ctx, transport, nil)
}

// Call returns the answer of a tool. A refusal is an error with the tool's text.
func Call(ctx context.Context, session *sdk.ClientSession, tool string, arguments json.RawMessage) (string, error) {
	result, err := session.CallTool(ctx, &sdk.CallToolParams{Name: tool, Arguments: arguments})
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, content := range result.Content {
		if part, ok := content.(*sdk.TextContent); ok {
			text.WriteString(part.Text)
		}
	}
	if result.IsError {
		return "", errors.New(text.String())
	}
	return text.String(), nil
}

func until(ctx context.Context, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}
