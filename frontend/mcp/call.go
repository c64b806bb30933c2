package mcp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// maxAnswerBytes keeps a message below 1 MiB even if JSON escapes every byte as six.
	maxAnswerBytes = 160 << 10
	// callTimeout is below the minute after which most hosts give up.
	callTimeout = 45 * time.Second
)

// effect is what a tool does to the database.
type effect int

const (
	reads effect = iota
	signs
	settles
)

// call is one use of a tool.
type call struct {
	Config
	layout
	tool string
	args arguments
	// notes say which names were replaced by the spelling in use.
	notes []string
	// agent is the one that the argument of that name stands for.
	agent *assertion.AgentID
	// names and namesErr are the result of reading the agents' names, once that was needed.
	names    *client.NamedAgents
	namesErr error
	// sources caches what is registered about sources.
	sources map[assertion.Hash]*v1.Source
}

func (t tool) handler(config Config) sdk.ToolHandler {
	return func(ctx context.Context, request *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		text, failed := t.answer(ctx, config, request.Params.Arguments)
		content := &sdk.TextContent{Text: shorten(text, maxAnswerBytes)}
		return &sdk.CallToolResult{Content: []sdk.Content{content}, IsError: failed}, nil
	}
}

// answer runs the tool. What it reports of its work is kept even if it then fails.
func (t tool) answer(ctx context.Context, config Config, raw json.RawMessage) (text string, failed bool) {
	if err := t.available(config); err != nil {
		return err.Error(), true
	}
	args, err := decodeArguments(t.params, raw)
	if err == nil {
		err = args.refuseSmallNumbers("as_of", "known_at")
	}
	if err != nil {
		return t.explain(err), true
	}
	c := &call{Config: config, tool: t.name, args: args, sources: map[assertion.Hash]*v1.Source{}}
	if c.layout, err = newLayout(args); err != nil {
		return t.explain(err), true
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	ctx, stop := requireNode(ctx, config.Client)
	defer stop()
	err = c.checkScope(ctx)
	ctx = client.InScope(ctx, config.Prefix)
	sets := argument(args, "claims", []arguments{args})
	if err == nil && !t.ownNames {
		c.scopeArguments(t, sets)
		err = c.adoptArguments(ctx, t, sets...)
	}
	if err == nil {
		text, err = c.forEachAgent(ctx, t.run)
	}
	if err == nil && t.effect == signs {
		c.introduce(ctx)
	}
	if t.effect != reads { // render places the notes of a read
		text = strings.Join(append([]string{text}, c.notes...), "\n")
	}
	if err == nil {
		return text, false
	}
	if cause := context.Cause(ctx); errors.Is(cause, errNoNode) {
		err = cause
	}
	return strings.TrimSpace(text + "\n" + t.explain(err)), true
}

// again is this call with one argument changed.
func (c *call) again(name string, value any) string {
	args := maps.Clone(c.args)
	args[name] = value
	return callText(c.tool, args)
}

// callText writes a call for the agent to copy.
func callText(tool string, args arguments) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(args) // strings, finite numbers and lists of them always encode
	return tool + " " + strings.TrimSpace(text.String())
}

// hash expands a hash as answers show it, or any other unique prefix.
func (c *call) hash(ctx context.Context, kind v1.HashKind, text string) (assertion.Hash, error) {
	return c.Client.ExpandHash(ctx, kind, strings.TrimLeft(text, "#@"))
}

// source reads the argument source as a hash or else as a name; nil if it was left out.
func (c *call) source(ctx context.Context) (*assertion.Hash, error) {
	name := c.args.text("source")
	if name == "" {
		return nil, nil
	}
	source, err := c.hash(ctx, v1.HashOfSource, name)
	if errors.Is(err, client.Code(v1.CodeHashAmbiguous)) {
		return nil, fmt.Errorf("source: %w", err)
	} else if err != nil {
		source = client.SourceHash(name)
	}
	return &source, nil
}

// claimHashes expands the hashes in a list argument.
func (c *call) claimHashes(ctx context.Context, args arguments, name string) ([]assertion.Hash, error) {
	var hashes []assertion.Hash
	seen := map[assertion.Hash]bool{}
	for _, text := range args.list(name) {
		h, err := c.hash(ctx, v1.HashOfClaim, text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if !seen[h] {
			hashes, seen[h] = append(hashes, h), true
		}
	}
	return hashes, nil
}
