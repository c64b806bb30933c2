package storm

import (
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/stemedb/stemedb/client"
)

// pipeFillingReads is how many requests it takes for their lines in the access log to overfill a pipe.
const pipeFillingReads = 600

// logFile takes what a node logs, except while stalled is locked.
type logFile struct {
	io.WriteCloser
	stalled *sync.Mutex
}

func (f logFile) Write(p []byte) (int, error) {
	f.stalled.Lock()
	defer f.stalled.Unlock()
	return f.WriteCloser.Write(p)
}

// stalledLog makes a node the leader, and stops reading its log. The node must go on
// serving, also when it has the loss of others to log and no write succeeds without it.
func stalledLog(ctx context.Context, t *trial, n *node) error {
	if err := t.takeAway(ctx, n, stopped); err != nil {
		return err
	}
	n.Settings["access-log"] = "true"
	defer delete(n.Settings, "access-log")
	if err := t.bringBack(ctx); err != nil {
		return err
	}
	if err := t.expectRead(ctx, n); err != nil {
		return err
	}
	if err := t.lead(ctx, n); err != nil {
		return err
	}

	n.logStalled.Lock()
	defer n.logStalled.Unlock()
	t.change("nobody reads the log of %s", n.Name)
	answered := 0
	err := t.expect(ctx, n.Name+" answers more reads than its log has room for", func(ctx context.Context) error {
		for ; answered < pipeFillingReads; answered++ {
			if err := t.read(ctx, n, client.Consistency{Level: "local"}); err != nil {
				return fmt.Errorf("after %d reads: %w", answered, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := t.dependOn(ctx, n, killed); err != nil {
		return err
	}
	return t.expectService(ctx, n)
}
