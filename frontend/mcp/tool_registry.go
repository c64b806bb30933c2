package mcp

import (
	"context"
	"errors"
	"fmt"
	"slices"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// tools returns every tool, listed or not.
func tools() []tool {
	return []tool{
		searchTool(), describeTool(), askTool(), followTool(), findTool(), conflictsTool(), traceTool(), changesTool(),
		stateTool(), rememberTool(), correctTool(), retractTool(), voteTool(), settleTool(),
	}
}

// hideTools leaves tools out of the list; they can still be called.
func hideTools(hidden map[string]bool) sdk.Middleware {
	return func(next sdk.MethodHandler) sdk.MethodHandler {
		return func(ctx context.Context, method string, request sdk.Request) (sdk.Result, error) {
			result, err := next(ctx, method, request)
			if list, ok := result.(*sdk.ListToolsResult); ok && err == nil {
				list.Tools = slices.DeleteFunc(list.Tools, func(t *sdk.Tool) bool { return hidden[t.Name] })
			}
			return result, err
		}
	}
}

// adviseOnUnknownTools adds what to call instead to the library's error for a tool that does not exist.
func adviseOnUnknownTools(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, method string, request sdk.Request) (sdk.Result, error) {
		result, err := next(ctx, method, request)
		called, isCall := request.GetParams().(*sdk.CallToolParamsRaw)
		if err == nil || !isCall || called == nil {
			return result, err
		}

		if slices.ContainsFunc(tools(), func(t tool) bool { return t.name == called.Name }) {
			return result, err
		}
		return nil, fmt.Errorf("%w: call ask to read an answer, state to store a claim, or another listed tool; for JSON, use the HTTP API", err)
	}
}

// tool declares one tool.
type tool struct {
	name, summary string
	// example is the JSON arguments of a call. The description and errors show it.
	example string
	params  []param
	effect  effect
	// destructive says that it takes something out of answers, where other tools only add.
	destructive bool
	// ownNames says that it looks after the scope and the spelling of its names itself.
	ownNames bool
	run      func(*call, context.Context) (string, error)
}

func (t tool) declaration() *sdk.Tool {
	// Without annotations, hosts assume that a tool destroys and reaches an open world, and ask the user each time.
	hints := &sdk.ToolAnnotations{ReadOnlyHint: t.effect == reads, IdempotentHint: t.effect == reads, OpenWorldHint: new(false)}
	if t.effect != reads {
		hints.DestructiveHint = &t.destructive
	}
	return &sdk.Tool{Name: t.name, Description: t.summary + " E.g. " + t.example, InputSchema: objectSchema(t.params), Annotations: hints}
}

// available says why a server cannot run the tool, if it cannot.
func (t tool) available(config Config) error {
	switch {
	case t.effect == signs && config.Key == nil:
		return errors.New("this server has no signing key; to write, ask the user to run: stemectl mcp --key FILE")
	case t.effect == settles && !config.Settle:
		return errors.New("forbidden: settle needs a reviewer or admin API key and a server that is not read-only; ask an administrator")
	}
	return nil
}
