package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

// creators are the last words of the commands that make a missing --data-dir. For any other, it is more
// likely a typing error.
var creators = []string{"assert", "import", "load", "mcp", "set", "restore", "alias", "register"}

// lasting are the commands that stay, so that their node keeps search and the truth model current. The
// loaders ask about many names that are not stored, and show no suggestions for them.
var (
	lasting = []string{"mcp", "console", "watch"}
	loaders = []string{"import", "load", "restore"}
)

// ServerFor checks a command line with --data-dir, and finds stemedb. It looks beside this
// program first, because MCP hosts do not pass on the user's PATH.
func ServerFor(cmd *cobra.Command) (string, error) {
	if err := localnode.Supported(); err != nil {
		return "", Usage(err)
	}
	if slices.ContainsFunc([]string{"url", "api-key", "api-key-file", "ca"}, cmd.Flags().Changed) {
		return "", Usage(errors.New("--data-dir has a node of its own: leave out --url, --api-key and --ca"))
	}
	if self, err := os.Executable(); err == nil {
		if self, err = filepath.EvalSymlinks(self); err == nil {
			if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), "stemedb")); err == nil {
				return path, nil
			}
		}
	}
	path, err := exec.LookPath("stemedb")
	if err != nil {
		return "", errors.New("--data-dir needs the program stemedb: put it beside stemectl, or on PATH")
	}
	return path, nil
}

// privateClient connects to the node of --data-dir, which it starts or joins at the first call.
func (a *App) privateClient() (*client.Client, error) {
	if a.private == nil {
		if err := a.choosePrivateNode(); err != nil {
			return nil, err
		}
	}
	user, err := a.private.current(a.running.Context())
	if err != nil {
		return nil, err
	}
	return client.New([]string{user.URL}, client.WithHTTPClient(&http.Client{Transport: a.private}), client.OnWait(a.OnWait),
		client.WithLogger(slog.New(slog.DiscardHandler)))
}

func (a *App) choosePrivateNode() (err error) {
	cmd := a.running
	node := &privateNode{dataDir: a.DataDir, warnings: cmd.ErrOrStderr(), transport: http.Transport{MaxIdleConnsPerHost: 64}}
	node.lasting, node.loads = slices.Contains(lasting, cmd.Name()), slices.Contains(loaders, cmd.Name())
	if node.program, err = ServerFor(cmd); err != nil {
		return err
	}
	if !a.HasDatabase() {
		if !slices.Contains(creators, cmd.Name()) {
			return Usage(fmt.Errorf("--data-dir %s holds no database: check the path, or make one there with stemectl assert, import or load", a.DataDir))
		}
		if dry, _ := cmd.Flags().GetBool("dry-run"); dry {
			if node.dataDir, err = os.MkdirTemp("", "stemectl-dry-run-"); err != nil {
				return err
			}
		}
	}
	a.private = node
	return nil
}

// HasDatabase is false if --data-dir names a folder that holds none yet.
func (a *App) HasDatabase() bool { return a.DataDir == "" || hasDatabase(a.DataDir) }

func hasDatabase(dataDir string) bool {
	_, err := os.Stat(filepath.Join(dataDir, "node.json"))
	return err == nil
}

// Close leaves the node of --data-dir, and waits until it has stopped unless another program uses it.
func (a *App) Close() error {
	if a.private == nil {
		return nil
	}
	err := a.private.leave(a.running.Context())
	if a.private.dataDir != a.DataDir { // that of a dry run
		err = errors.Join(err, os.RemoveAll(a.private.dataDir))
	}
	return err
}

// privateNode sends each request to the node that runs on a folder then, and restarts one that has ended.
type privateNode struct {
	program, dataDir string
	transport        http.Transport
	warnings         io.Writer
	lasting, loads   bool

	mu   sync.Mutex
	user *localnode.User
}

func (n *privateNode) current(ctx context.Context) (*localnode.User, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.user != nil {
		if lost, err := n.user.Lost(); !lost {
			return n.user, err
		}
	}
	done := NewMeter(n.warnings).During("opening " + n.dataDir)
	next, err := localnode.Join(ctx, n.program, n.dataDir)
	done()
	if err != nil {
		return nil, err
	}
	if n.lasting {
		if err := next.Last(ctx); err != nil {
			return nil, errors.Join(err, next.Leave(ctx))
		}
	}
	next.ReadWarnings()
	for _, warning := range next.Warnings {
		fmt.Fprintln(n.warnings, "warning:", warning)
	}
	if n.user != nil {
		err = n.user.Leave(ctx)
	}
	n.user = next
	return next, err
}

// RoundTrip implements http.RoundTripper.
func (n *privateNode) RoundTrip(request *http.Request) (*http.Response, error) {
	user, err := n.current(request.Context())
	if err != nil {
		if request.Body != nil {
			err = errors.Join(err, request.Body.Close())
		}
		return nil, err
	}
	request = request.Clone(request.Context())
	request.URL.Host, request.Host = strings.TrimPrefix(user.URL, "http://"), ""
	request.Header.Set("X-API-Key", user.APIKey)
	request.Header.Del(v1.HeaderDatabase) // the client follows the folder, whichever database that holds
	if n.loads {
		request.Header.Set(localnode.HeaderNoSuggestions, "true")
	}
	return n.transport.RoundTrip(request)
}

func (n *privateNode) leave(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.transport.CloseIdleConnections()
	if n.user == nil {
		return nil
	}
	return n.user.Leave(ctx)
}
