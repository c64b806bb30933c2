package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/demand"
	"github.com/stemedb/stemedb/node/backup"
)

// TruthWork says how the model of the truth lens is learnt on demand.
func (n *Node) TruthWork() demand.Work {
	return demand.Work{Build: func(ctx context.Context, _ uint64) error { return n.truth.Complete(ctx) }, Progress: n.truth.Progress}
}

// jobHost is the node as package jobs sees it. It implements jobs.Node and jobs.BackupSource.
type jobHost struct{ *Node }

func (h jobHost) Leads() bool { return h.leads() && h.floor.Reached() && !h.stopping.Load() }

func (h jobHost) HasSpace() bool { return h.refusesForSpace() == nil }

func (h jobHost) View() (*index.View, error) { return h.fsm.View() }

func (h jobHost) PurgeIndexes() (due, purged uint64, err error) { return h.fsm.PurgeIndexes() }

func (h jobHost) Claims() uint64 {
	_, _, count := h.fsm.Current()
	return count
}

func (h jobHost) WriteComputed(ctx context.Context, result *assertion.Computed) error {
	_, err := h.Write(ctx, cluster.Caller{}, result)
	return err
}

func (h jobHost) StoreBackup(ctx context.Context, store backup.Store) (path string, m *backup.Metadata, err error) {
	b, err := h.Backup(ctx, BackupRequest{Kind: backup.Full})
	if err != nil {
		return "", nil, err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	destination, err := store.Create(ctx, b.Head.Timestamp)
	if err != nil {
		return "", nil, err
	}
	defer func() { err = errors.Join(err, destination.Close()) }()
	if m, err = b.WriteTo(ctx, destination); err == nil {
		h.RecordAct(ctx, cluster.Caller{}, assertion.Act{Topic: assertion.ActBackup, Action: string(backup.Full), Detail: fmt.Sprintf("at log index %d, scheduled", m.Index)})
	}
	return destination.Path(), m, err
}
