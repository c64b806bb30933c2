package agents

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/internal/localnode"
)

func addDataDirFlag(cmd *cobra.Command, dataDir *string) {
	cmd.Flags().StringVar(dataDir, "data-dir", "", "start or join a private node on this folder, instead of using --url")
}

// serverFor checks a command line with --data-dir, and finds stemedb. It looks beside this
// program first, because MCP hosts do not pass on the user's PATH.
func serverFor(cmd *cobra.Command) (string, error) {
	if err := localnode.Supported(); err != nil {
		return "", shell.Usage(err)
	}
	if slices.ContainsFunc([]string{"url", "api-key", "api-key-file", "ca"}, cmd.Flags().Changed) {
		return "", shell.Usage(errors.New("--data-dir has a node of its own: leave out --url, --api-key and --ca"))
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

// offerDataDir prepares `mcp install` for --data-dir, or mentions that flag to a user who has named no node.
func offerDataDir(a *shell.App, cmd *cobra.Command, dataDir string) error {
	if dataDir != "" {
		a.APIKey, a.CA = "", "" // the environment's are those of another node
		_, err := serverFor(cmd)
		return err
	}
	if !cmd.Flags().Changed("url") && os.Getenv(cli.URLVariable) == "" && localnode.Supported() == nil {
		cmd.PrintErrf("This entry needs a server at %s. To do without one, add --data-dir FOLDER.\n", cli.DefaultURL)
	}
	return nil
}

// clientOrLocal connects to the private node of dataDir, or to --url if there is none. The caller
// must call leave.
func clientOrLocal(a *shell.App, cmd *cobra.Command, dataDir string) (c *client.Client, leave func(), err error) {
	if dataDir == "" {
		c, err = a.Client()
		return c, func() {}, err
	}
	node := &privateNode{dataDir: dataDir, warnings: cmd.ErrOrStderr()}
	if node.program, err = serverFor(cmd); err != nil {
		return nil, nil, err
	}
	// MCP hosts pass arguments on without a shell.
	if below, ok := strings.CutPrefix(dataDir, "~/"); ok {
		home, err := os.UserHomeDir()
		if err != nil {
			return nil, nil, err
		}
		node.dataDir = filepath.Join(home, below)
	}
	user, err := node.current(cmd.Context())
	if err != nil {
		return nil, nil, err
	}
	c, err = client.New([]string{user.URL}, client.WithHTTPClient(&http.Client{Transport: node}), client.OnWait(a.OnWait))
	return c, func() {
		if err := node.leave(cmd.Context()); err != nil {
			cmd.PrintErrln("stemectl:", err)
		}
	}, err
}

// privateNode sends each request to the node that runs on a folder then, and restarts one that has ended.
type privateNode struct {
	program, dataDir string
	transport        http.Transport
	warnings         io.Writer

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
	next, err := localnode.Join(ctx, n.program, n.dataDir)
	if err != nil {
		return nil, err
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
	return n.transport.RoundTrip(request)
}

func (n *privateNode) leave(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.transport.CloseIdleConnections()
	return n.user.Leave(ctx)
}
