// Command stranger loads the evidence of package stranger into a node, and lets a model use that
// node's MCP tools from a shell. It does not contain the answers.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/stranger"
)

var errUsage = errors.New("usage: stranger URL load | stranger URL tools | stranger URL call TOOL JSON")

func main() {
	text, err := run(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Fprintln(os.Stdout, text)
}

func run(args []string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	switch {
	case len(args) == 2 && args[1] == "load":
		c, err := client.New(args[:1])
		if err != nil {
			return "", err
		}
		defer c.Close()
		mark, err := stranger.Load(ctx, c)
		return stranger.Questions(mark), err
	case len(args) == 2 && args[1] == "tools":
		return inSession(ctx, args[0], func(session *sdk.ClientSession) (string, error) {
			list, err := session.ListTools(ctx, nil)
			if err != nil {
				return "", err
			}
			tools, err := json.Marshal(list.Tools)
			return session.InitializeResult().Instructions + "\n\n" + string(tools), err
		})
	case len(args) == 4 && args[1] == "call":
		if err := record(args[2] + " " + args[3]); err != nil {
			return "", err
		}
		return inSession(ctx, args[0], func(session *sdk.ClientSession) (string, error) {
			return stranger.Call(ctx, session, args[2], json.RawMessage(args[3]))
		})
	}
	return "", errUsage
}

func inSession(ctx context.Context, url string, use func(*sdk.ClientSession) (string, error)) (string, error) {
	session, err := stranger.Connect(ctx, &sdk.StreamableClientTransport{Endpoint: url + mcp.Path})
	if err != nil {
		return "", err
	}
	text, err := use(session)
	return text, errors.Join(err, session.Close())
}

// record adds a call as one line to the file that STRANGER_LOG names, if it names one.
func record(call string) error {
	path := os.Getenv("STRANGER_LOG")
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(file, "%#q\n", call)
	return errors.Join(err, file.Close())
}
