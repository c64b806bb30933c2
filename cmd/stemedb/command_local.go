package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/exitcode"
	"github.com/stemedb/stemedb/internal/localnode"
)

func localCommand() *cobra.Command {
	var dataDir string
	var asNode bool
	cmd := &cobra.Command{
		Use: "local", Short: "Start or join a private node on a folder",
		Long: `Start a private node on a folder, or join the one that already runs there, and print its url and
api_key as one line of JSON. Memory(path=...) in the SDKs runs this command.

The command ends when its standard input is closed, when its parent ends, on SIGTERM or SIGINT, or
with exit code 1 if the node ends. The node stops when its last user has gone. It listens on a free
port of 127.0.0.1, has no quotas, and opens no port for other nodes. It takes the settings for
search, the content defence, logs and resources from the environment of the user that starts it.`,
		Example: "  stemedb local --data-dir memory",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dataDir == "" {
				return errors.New("give the folder with --data-dir")
			}
			if asNode {
				return servePrivately(cmd, dataDir)
			}
			if err := useLocalNode(cmd, dataDir); err != nil && !errors.Is(err, context.Canceled) {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&dataDir, "data-dir", "", "folder for the data, which is made if it is missing")
	cmd.Flags().BoolVar(&asNode, localnode.NodeFlag, false, "be the node itself")
	cmd.Flags().Lookup(localnode.NodeFlag).Hidden = true
	return cmd
}

func useLocalNode(cmd *cobra.Command, dataDir string) error {
	ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	go func() { // a read cannot be cancelled, so this one may end only with the process
		_, _ = io.Copy(io.Discard, cmd.InOrStdin())
		stop()
	}()
	go whenOrphaned(ctx, os.Getppid(), stop)
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	user, err := localnode.Join(ctx, self, dataDir)
	if err != nil {
		return err
	}
	if err := json.NewEncoder(cmd.OutOrStdout()).Encode(user); err != nil { //nolint:gosec // the caller asks for the key
		return err
	}
	if err := user.WaitLost(ctx); ctx.Err() == nil {
		return errors.Join(errors.New("the node has ended: run this command again to restart it"), err)
	}
	return user.Leave(ctx)
}

// whenOrphaned calls stop when the parent has ended. Standard input does not show that while
// processes that the parent has forked keep the pipe open.
func whenOrphaned(ctx context.Context, parent int, stop func()) {
	for os.Getppid() == parent {
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return
		}
	}
	stop()
}
