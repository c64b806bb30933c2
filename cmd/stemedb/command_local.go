package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node/recovery"
)

// purgePoll is the pause between two questions for the progress of a purge.
const purgePoll = 25 * time.Millisecond

func localCommand() *cobra.Command {
	var dataDir string
	var asNode, awaitPurge, chooseKey bool
	cmd := &cobra.Command{
		Use: "local", Short: "Start or join an embedded node on a folder",
		Long: `Start an embedded node on a folder, or join the one that already runs there, and print its url and
api_key as one line of JSON. Memory(path=...) in the SDKs runs this command. After a recovery, or if
the folder holds files of other programs, the line also has a list of warnings.

The command ends when its standard input is closed, when its parent ends, on SIGTERM or SIGINT, or
with exit code 1 if the node ends. The node stops when its last user has gone and erased content has
left its files. It listens on a free port of 127.0.0.1, has no quotas, and opens no port for other
nodes. It takes the settings for search, the content defence, logs and resources from the environment
of the user that starts it.`,
		Example: "  stemedb local --data-dir memory",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dataDir == "" {
				return errors.New("give the folder with --data-dir")
			}
			if asNode {
				return servePrivately(cmd, dataDir)
			}
			use := useLocalNode
			switch {
			case awaitPurge:
				use = awaitLocalPurge
			case chooseKey:
				use = chooseLocalKey
			}
			if err := use(cmd, dataDir); err != nil && !errors.Is(err, context.Canceled) {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&dataDir, "data-dir", "", "folder for the data, which is made if it is missing")
	cmd.Flags().BoolVar(&awaitPurge, "await-purge", false, "only wait until erased content has left the folder, delete its damaged files, and warn of foreign ones")
	cmd.Flags().BoolVar(&asNode, localnode.NodeFlag, false, "be the node itself")
	cmd.Flags().Lookup(localnode.NodeFlag).Hidden = true
	cmd.Flags().BoolVar(&chooseKey, "choose-key", false, "only find and check the signing key of an agent, for the SDKs")
	cmd.Flags().Lookup("choose-key").Hidden = true
	return cmd
}

func useLocalNode(cmd *cobra.Command, dataDir string) error {
	// The signals stay caught to the end. A caller may send one and also close the input, and this process must
	// wait for the node whichever it notices first.
	signalled, release := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
	defer release()
	ctx, stop := context.WithCancel(signalled)
	defer stop()
	go func() { // a read cannot be cancelled, so this one may end only with the process
		_, _ = io.Copy(io.Discard, cmd.InOrStdin())
		stop()
	}()
	go whenOrphaned(ctx, os.Getppid(), stop)
	user, err := joinLocalNode(ctx, dataDir)
	if err != nil {
		return err
	}
	if err := user.Last(ctx); err != nil {
		return errors.Join(err, user.Leave(ctx))
	}
	user.ReadWarnings()
	if err := json.NewEncoder(cmd.OutOrStdout()).Encode(user); err != nil { //nolint:gosec // the caller asks for the key
		return err
	}
	cause := user.WaitLost(ctx)
	if ctx.Err() == nil {
		return errors.Join(errors.New("the node has ended: run this command again to restart it"), cause)
	}
	return user.Leave(ctx)
}

func joinLocalNode(ctx context.Context, dataDir string) (*localnode.User, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	return localnode.Join(ctx, self, dataDir)
}

// awaitLocalPurge returns when none of our files in a folder holds erased content, also if other
// users keep its node running. It prints a warning if the folder has foreign files.
func awaitLocalPurge(cmd *cobra.Command, dataDir string) (err error) {
	ctx := cmd.Context()
	if _, err := os.Stat(dataDir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	user, err := joinLocalNode(ctx, dataDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, user.Leave(ctx)) }()
	c, err := client.New([]string{user.URL}, client.WithAPIKey(user.APIKey))
	if err != nil {
		return err
	}
	defer c.Close()
	for {
		status, err := c.PurgeStatus(ctx)
		if err != nil {
			return fmt.Errorf("erased content may still be in %s; the purge goes on when the folder is opened again: %w", dataDir, err)
		}
		if status.Done {
			break
		}
		if i := slices.IndexFunc(status.Nodes, func(n v1.PurgeNode) bool { return n.State == v1.PurgeBlocked }); i >= 0 {
			return fmt.Errorf("erased content is still in %s: %s; correct this and open the folder again", dataDir, strings.Join(status.Nodes[i].Remaining, "; "))
		}
		if timing.Sleep(ctx, purgePoll) != nil {
			return ctx.Err()
		}
	}
	if err := recovery.DiscardDamaged(dataDir); err != nil {
		return fmt.Errorf("erased content may still be in the damaged files that %s keeps; delete them yourself: %w", dataDir, err)
	}
	if warning := ownfiles.NotPurged(dataDir); warning != "" {
		fmt.Fprintln(cmd.OutOrStdout(), warning)
	}
	return nil
}

// whenOrphaned calls stop when the parent has ended. Standard input does not show that while
// processes that the parent has forked keep the pipe open.
func whenOrphaned(ctx context.Context, parent int, stop func()) {
	for os.Getppid() == parent {
		if timing.Sleep(ctx, time.Second) != nil {
			return
		}
	}
	stop()
}
