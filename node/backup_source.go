package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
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
	// AfterCommittedAt and AfterDigest are that entry's commit time, and the digest after it. Zero is not compared.
	AfterCommittedAt uint64
	AfterDigest      assertion.Hash
	// Until, if set, is a full backup with whose last entry a log backup ends.
	Until *backup.Metadata
	// Consistency is what the state must satisfy that is backed up.
	Consistency cluster.Consistency
}

// Backup is a backup of a running node that is ready to be written. Close it.
type Backup struct {
	*recovery.Content

	source *backupSource
}

// backupSource prepares backups of the running node, one at a time apart from the schedule's log backups.
type backupSource struct {
	*nodeInfo
	logs *raftlog.Store
	fsm  *fsm.FSM
	acts *acts.Recorder

	reader interface {
		Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
	}
	purger interface {
		awaitRewrite(ctx context.Context) error
	}
	backupLog interface {
		nextBackup() (after uint64, expected bool, err error)
	}

	// Its own state.
	backingUp atomic.Bool
}

// Backup prepares a backup of this node at one log index. A node takes one at a
// time.
//
// Errors: those of Read; ErrOverloaded while another backup is being taken;
// ErrLogGap, ErrLogUnchanged for a log backup.
func (s *backupSource) Backup(ctx context.Context, r BackupRequest) (*Backup, error) {
	if !s.backingUp.CompareAndSwap(false, true) {
		return nil, fmt.Errorf("%w: this node is taking another backup", cluster.ErrOverloaded)
	}
	content, err := s.prepare(ctx, r)
	if err != nil {
		s.backingUp.Store(false)
		return nil, err
	}
	return &Backup{content, s}, nil
}

// scheduledLog prepares a log backup of the schedule. It does not wait for other backups, which may take hours
// that a purge does not give it. It never copies erased content to the store, and returns ErrLogGap instead.
func (s *backupSource) scheduledLog(ctx context.Context, r backup.Request) (*recovery.Content, error) {
	content, err := s.prepare(ctx, BackupRequest{
		Kind: backup.Log, After: r.After, AfterTerm: r.AfterTerm, AfterCommittedAt: r.AfterCommittedAt, AfterDigest: r.AfterDigest, Until: r.Until,
	})
	if err != nil {
		return nil, err
	}

	erased, err := s.fsm.LogHoldsErased(ctx, s.logs, content.Head.FirstIndex, content.Head.Index)
	if erased {
		err = fmt.Errorf("%w: the entries since the last backup hold erased content", cluster.ErrLogGap)
	}
	if err != nil {
		return nil, errors.Join(err, content.Close())
	}
	return content, nil
}

func (s *backupSource) prepare(ctx context.Context, r BackupRequest) (*recovery.Content, error) {
	began := s.cfg.Now().UTC().Truncate(time.Second)
	content, err := s.backupContent(ctx, r)
	if errors.Is(err, cluster.ErrLogGap) || errors.Is(err, cluster.ErrLogUnchanged) {
		s.expectLogBackups(ctx)
	}
	if err != nil {
		return nil, err
	}
	content.Head.Node = s.id
	content.Head.SoftwareVersion = s.cfg.Version
	content.Head.Timestamp = began
	return content, nil
}

// expectLogBackups makes all nodes keep their logs, unless they do already. Otherwise a busy cluster, whose
// log never reaches back far enough, would never get to the first log backup.
func (s *backupSource) expectLogBackups(ctx context.Context) {
	_, expected, err := s.backupLog.nextBackup()
	if err != nil {
		s.log.Warn("the log is not kept for the next log backup", "error", err)
		return
	}
	if !expected {
		s.acts.Record(ctx, cluster.Caller{}, assertion.AuditEvent{Topic: assertion.ActBackup, Action: actKeepLog, Detail: "for the next log backup"})
	}
}

func (s *backupSource) backupContent(ctx context.Context, r BackupRequest) (*recovery.Content, error) {
	view, err := s.reader.Read(ctx, r.Consistency)
	if err != nil {
		return nil, err
	}
	defer view.Close()
	if view.ClusterID() == "" {
		return nil, fmt.Errorf("%w: this node is not part of a cluster yet", cluster.ErrNoLeader)
	}
	if r.Kind == backup.Log {
		return recovery.OfLog(s.logs, view, s.fsm.DigestAt, backup.Request{
			Kind: r.Kind, After: r.After, AfterTerm: r.AfterTerm, AfterCommittedAt: r.AfterCommittedAt, AfterDigest: r.AfterDigest, Until: r.Until,
		})
	}
	if err := errors.Join(view.Close(), s.purger.awaitRewrite(ctx)); err != nil {
		return nil, err
	}
	state, err := s.fsm.Copy(s.cfg.BackupRate) // at the view's index, or after it
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	return recovery.OfState(state), nil
}

// WriteTo writes the backup into a sink, no faster than the node may be read.
func (b *Backup) WriteTo(ctx context.Context, sink backup.Sink) (*backup.Metadata, error) {
	return b.Content.WriteTo(ctx, sink, backup.Options{Rate: b.source.cfg.BackupRate})
}

// Close ends the backup.
func (b *Backup) Close() error {
	err := b.Content.Close()
	b.source.backingUp.Store(false)
	return err
}
