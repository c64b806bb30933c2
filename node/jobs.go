package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/node/recovery"
)

// jobHost runs the jobs that learn trust and truth, and is the node as package jobs sees it. It implements
// jobs.Node and jobs.BackupSource.
type jobHost struct {
	*nodeInfo
	fsm   *fsm.FSM
	floor *floor.Gate
	acts  *acts.Recorder

	consensus *consensusState
	life      interface{ isStopping() bool }
	identity  interface{ ClusterID() string }
	space     interface{ refusesForSpace() error }
	reader    interface {
		Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
	}
	writer interface {
		Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	}
	backupSource interface {
		Backup(ctx context.Context, r BackupRequest) (*Backup, error)
		scheduledLog(ctx context.Context, r backup.Request) (*recovery.Content, error)
	}

	// Its own state.
	truth *jobs.Truth
}

// TruthWork says how the model of the truth lens is learnt on demand.
func (h *jobHost) TruthWork() demand.Work {
	return demand.Work{Build: func(ctx context.Context, _ uint64) error { return h.truth.Complete(ctx) }, Progress: h.truth.Progress}
}

func (h *jobHost) Leads() bool {
	return h.consensus.leads() && h.floor.Reached() && !h.life.isStopping()
}

func (h *jobHost) HasSpace() bool { return h.space.refusesForSpace() == nil }

func (h *jobHost) View() (*index.View, error) { return h.fsm.View() }

func (h *jobHost) PurgeIndexes() (due, purged uint64, err error) { return h.fsm.PurgeIndexes() }

func (h *jobHost) Claims() uint64 {
	_, _, count := h.fsm.Current()
	return count
}

func (h *jobHost) WriteComputed(ctx context.Context, result *assertion.Computed) error {
	_, err := h.writer.Write(ctx, cluster.Caller{}, result)
	return err
}

func (h *jobHost) StoreBackup(ctx context.Context, store backup.Store) (path string, m *backup.Metadata, err error) {
	b, err := h.backupSource.Backup(ctx, BackupRequest{Kind: backup.Full})
	if err != nil {
		return "", nil, err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	destination, err := store.Create(ctx, b.Head.Timestamp)
	if err != nil {
		return "", nil, err
	}
	defer func() { err = errors.Join(err, destination.Close()) }()
	m, err = h.writeAndRecord(ctx, b.Content, destination, h.cfg.BackupRate)
	return destination.Path(), m, err
}

func (h *jobHost) WriteLog(ctx context.Context, r backup.Request, sink backup.Sink, throttled bool) (*backup.Metadata, error) {
	content, err := h.backupSource.scheduledLog(ctx, r)
	if err != nil {
		return nil, err
	}

	var rate int64
	if throttled {
		rate = h.cfg.BackupRate
	}
	m, err := h.writeAndRecord(ctx, content, sink, rate)
	return m, errors.Join(err, content.Close())
}

// writeAndRecord writes a scheduled backup, and then its act, whose detail acts.BackupIndexes reads.
func (h *jobHost) writeAndRecord(ctx context.Context, content *recovery.Content, sink backup.Sink, rate int64) (*backup.Metadata, error) {
	m, err := content.WriteTo(ctx, sink, backup.Options{Rate: rate})
	if err != nil {
		return nil, err
	}

	h.acts.Record(ctx, cluster.Caller{}, assertion.AuditEvent{Topic: assertion.ActBackup, Action: string(m.Kind), Detail: fmt.Sprintf("at log index %d, scheduled", m.Index)})
	return m, nil
}

func (h *jobHost) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	return h.reader.Read(ctx, c)
}

func (h *jobHost) ClusterID() string { return h.identity.ClusterID() }

// run keeps the trust in agents and the model of the truth lens current until the node stops.
func (h *jobHost) run() {
	runAll(
		func() { jobs.KeepTrust(h.ctx, h, h.cfg.TrustInterval, h.log) },
		func() { h.truth.Keep(h.ctx, h.cfg.KeepTruth, h.cfg.TruthInterval) },
	)
}
