package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/recovery"
)

// BackupRequest says what to back up.
type BackupRequest struct {
	// Kind is backup.Full or backup.Log.
	Kind backup.Kind
	// After and AfterTerm are, of a log backup, the last entry of the backup that
	// it continues and its term. 0 means: all that the log still holds, and any
	// term.
	After, AfterTerm uint64
	// Consistency is what the state must satisfy that is backed up.
	Consistency cluster.Consistency
}

// Backup is a backup of a running node that is ready to be written. Close it.
type Backup struct {
	*recovery.Content

	node *Node
}

// Backup prepares a backup of this node at one log index. A node takes one at a
// time.
//
// Errors: those of Read; ErrOverloaded while another backup is being taken;
// ErrLogGap, ErrLogUnchanged for a log backup.
func (n *Node) Backup(ctx context.Context, r BackupRequest) (*Backup, error) {
	if !n.backingUp.CompareAndSwap(false, true) {
		return nil, fmt.Errorf("%w: this node is taking another backup", cluster.ErrOverloaded)
	}
	began := n.cfg.Now().UTC().Truncate(time.Second)
	content, err := n.backupContent(ctx, r)
	if err != nil {
		n.backingUp.Store(false)
		return nil, err
	}
	content.Head.Node, content.Head.SoftwareVersion, content.Head.Timestamp = n.id, n.cfg.Version, began
	return &Backup{content, n}, nil
}

func (n *Node) backupContent(ctx context.Context, r BackupRequest) (*recovery.Content, error) {
	view, err := n.Read(ctx, r.Consistency)
	if err != nil {
		return nil, err
	}
	defer view.Close()
	if view.ClusterID() == "" {
		return nil, fmt.Errorf("%w: this node is not part of a cluster yet", cluster.ErrNoLeader)
	}
	if r.Kind == backup.Log {
		return recovery.OfLog(n.logs, view, r.After, r.AfterTerm)
	}
	if err := errors.Join(view.Close(), n.awaitRewrite(ctx)); err != nil {
		return nil, err
	}
	state, err := n.fsm.Copy(n.cfg.BackupRate) // at the view's index, or after it
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	return recovery.OfState(state), nil
}

// WriteTo writes the backup into a sink, no faster than the node may be read.
func (b *Backup) WriteTo(ctx context.Context, sink backup.Sink) (*backup.Metadata, error) {
	return b.Content.WriteTo(ctx, sink, backup.Options{Rate: b.node.cfg.BackupRate})
}

// Close ends the backup.
func (b *Backup) Close() error {
	err := b.Content.Close()
	b.node.backingUp.Store(false)
	return err
}
