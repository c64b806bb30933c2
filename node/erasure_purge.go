package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
)

// An erasure removes content from the state, but files keep what was deleted. So each node
// then purges: it replaces those files, while it goes on voting and serving.

// DerivedFiles is what the layers above keep in a data directory, and have to purge too.
type DerivedFiles interface {
	// PurgeAudit rewrites the running node's audit of reads. state opens the node's newest state, also after the call.
	PurgeAudit(ctx context.Context, erasures recovery.Erasures, state func() (*index.View, error)) error
	// PurgeSearch returns once the running node's search index is free of erased content.
	PurgeSearch(ctx context.Context) error
	// PurgeRetired does both in a directory that no node uses.
	PurgeRetired(ctx context.Context, dir string, erasures recovery.Erasures) error
}

const (
	// purgePatience is how long a step waits for others before the next one has its turn.
	purgePatience = 2 * time.Second
	// longestPurgePause bounds the pause before a step that failed is repeated.
	longestPurgePause = time.Minute

	stepState = "state"
)

var errPurgeWaits = errors.New("waiting")

// purgeStep is one kind of file. Each can be repeated, and costs little once it is done. A step runs
// even if an earlier one has failed, so it checks what it needs and otherwise returns errPurgeWaits.
type purgeStep struct {
	name string
	run  func(context.Context) error
	// failures counts the attempts in a row that failed; err is the last outcome.
	failures int
	err      error
	retryAt  time.Time
}

// purger removes erased content from this node's files.
//
// It drops log entries only when a snapshot covers them and a later entry is committed. The node votes and
// serves throughout.
type purger struct {
	*nodeInfo
	files        *disk.Files
	disk         *disk.Watch
	logs         *raftlog.Store
	fsm          *fsm.FSM
	identityFile *identity.File
	followers    *catchup.Followers
	backups      *jobs.Backups
	acts         *acts.Recorder

	consensus  *consensusState
	peers      *peerDirectory
	life       interface{ requestRestart(reason error) }
	divergence interface{ err() error }
	proposer   interface {
		commitEmpty(ctx context.Context) (index uint64, err error)
	}
	storage interface {
		DiskTrouble() error
		PurgeIndex() uint64
		hurryRemovals() (done func())
		newestSnapshot() (index, term uint64, err error)
	}
	replayer interface {
		checkLogComplete() error
		clearHeardErasure()
		newestHeardErasure() uint64
	}
	snapshots interface {
		freeAllReplaced()
		reclaimSpace(ctx context.Context) error
		releaseOldTables(ctx context.Context) error
		snapshotPresentFiles(ctx context.Context) error
	}

	// Its own state.
	purging purgeProgress    // the steps that are left of removing content from the files
	erasing erasure.Progress // whether further log entries of an erasure are expected

	logBackups       sync.WaitGroup // those that purges have asked for, and may no longer wait for
	cancelLogBackups []context.CancelFunc
}

// purge is the work that one erasure, or several in a row, leave to this node.
type purge struct {
	*purger

	index    uint64
	erasures recovery.Erasures
	// generation is that of the rewritten database, 0 before there is one.
	generation uint64
	// snapshottedAt is since when the newest snapshot is known to be one of that database, or zero.
	snapshottedAt time.Time
	// compacted says that the index was compacted to make room for its copy.
	compacted bool
	// logBackupTried says that this node, as the leader, has tried to back up the log before it is cut.
	logBackupTried bool
}

// keepPurged purges after each erasure, at each start, and after a snapshot was installed,
// which may come from a leader that had not purged yet.
func (p *purger) keepPurged() {
	defer p.logBackups.Wait()
	current := &purge{}
	seen := uint64(0)
	for ; p.tick(p.ctx); p.idle.wait(p.ctx) {
		if p.disk.Err() != nil {
			continue
		}
		p.replayer.clearHeardErasure()
		before := seen
		seen = p.storage.PurgeIndex()
		if seen == 0 || seen != before { // erasures in a row share one purge
			continue
		}
		if !p.purging.isFor(seen, p.fsm.Generation()) {
			if p.Erasing() {
				continue
			}
			next, err := p.newPurge()
			if err != nil {
				p.log.Warn("the erasures cannot be read", "error", err)
				continue
			}
			current = next
			p.purging.begin(current.index, current.steps())
		}
		current.advance()
	}
}

// Erasing reports whether further parts of an erasure are expected. Purging before they have come would
// have to be repeated.
func (p *purger) Erasing() bool {
	view, err := p.fsm.View()
	if err != nil {
		return false
	}
	defer view.Close()
	underWay, err := p.erasing.UnderWay(view, time.Now())
	return underWay && err == nil
}

func (p *purger) newPurge() (*purge, error) {
	view, err := p.fsm.View()
	if err != nil {
		return nil, err
	}
	index, indexErr := view.PurgeIndex()
	erasures, err := recovery.ErasuresOf(view, 0)
	return &purge{purger: p, index: index, erasures: erasures}, errors.Join(indexErr, err, view.Close())
}

func (p *purge) steps() []purgeStep {
	return []purgeStep{
		{name: "list of erasures", run: func(context.Context) error { return p.erasures.Save(p.cfg.DataDir) }},
		{name: "audit", run: p.rewriteAudit},
		{name: stepState, run: p.rewriteState},
		{name: "snapshots", run: p.replaceSnapshots},
		{name: "log", run: p.rewriteLog},
		{name: "data set aside", run: p.rewriteSetAside},
		{name: "search index", run: p.awaitSearch},
	}
}

// advance tries each step that is due, once.
func (p *purge) advance() {
	for _, step := range p.purging.due() {
		err := p.files.Check()
		if err == nil {
			err = step.run(p.ctx)
			p.snapshots.freeAllReplaced() // a removed file can be read while it is open
		}
		if p.ctx.Err() != nil {
			return
		}
		switch failures, left := p.purging.note(step.name, err, p.generation); {
		case failures == blockedAfter:
			p.log.Error("erased content cannot be removed from the disk; the node keeps trying", "part", step.name, "error", err)
		case left == 0:
			p.log.Info("erased content is gone from this node's files", "index", p.index)
			if warning := ownfiles.NotPurged(p.cfg.DataDir); warning != "" {
				p.log.Warn(warning)
			}
		}
	}
}

func (p *purge) rewriteAudit(ctx context.Context) error {
	if err := p.acts.Purge(p.erasures); err != nil || p.cfg.Derived == nil {
		return err
	}
	return p.cfg.Derived.PurgeAudit(ctx, p.erasures, p.fsm.View)
}

func (p *purge) rewriteState(ctx context.Context) error {
	p.backUpLog(ctx) // now, because the next snapshot may cut the log, and a full backup waits for this step

	ctx, unguard := p.disk.Guard(ctx)
	defer unguard()
	for {
		generation := p.fsm.Generation()
		_, purged, err := p.fsm.PurgeIndexes()
		if err != nil {
			return err
		}
		if purged >= p.index {
			p.generation = generation
			return nil
		}
		if err := p.makeRoomForCopy(ctx); err != nil {
			return err
		}

		copying, stop := p.whileDiskIsFine(ctx)
		err = p.fsm.Rewrite(copying)
		stop()
		if err != nil {
			return err
		}
	}
}

func (p *purge) replaceSnapshots(ctx context.Context) error {
	if p.generation == 0 {
		return errPurgeWaits
	}
	if p.snapshottedAt.IsZero() && !p.fsm.Purged() {
		err := p.snapshots.snapshotPresentFiles(ctx)
		if errors.Is(err, fsm.ErrReplaying) {
			return fmt.Errorf("%w for a leader", errPurgeWaits)
		}
		if err != nil {
			return err
		}
	}
	if p.snapshottedAt.IsZero() {
		p.snapshottedAt = time.Now()
	}
	if p.fsm.Purged() {
		return nil
	}
	err := p.fsm.RemoveSuperseded(p.generation)
	if errors.Is(err, fsm.ErrInUse) {
		p.followers.AbortSnapshots(p.snapshottedAt, errors.New("the snapshot holds erased content, so a new one is sent instead"))
		return fmt.Errorf("%w: %w", errPurgeWaits, fsm.ErrInUse)
	}
	return err
}

func (p *purge) rewriteLog(ctx context.Context) error {
	notePurged := func(i *identity.Identity) { i.LogPurged = p.index }
	if p.logs.Purged(p.index) {
		return p.identityFile.Change(notePurged)
	}
	if err := p.commitSuccessor(ctx); err != nil {
		return err
	}
	if p.snapshottedAt.IsZero() || errors.Join(p.replayer.checkLogComplete(), p.divergence.err()) != nil {
		return errPurgeWaits
	}
	covered, _, err := p.storage.newestSnapshot()
	if err != nil || covered < p.index {
		return errors.Join(err, errors.New("no snapshot covers the erasure"))
	}
	p.backUpLog(ctx) // in case this node has only just begun to lead
	p.awaitFollowers(ctx, covered)
	// A member without a logDeficit has every committed entry of the logs that it once cut off.
	damaged, err := recovery.DamagedLogs(p.cfg.DataDir)
	for _, folder := range damaged {
		p.log.Warn("removing a damaged raft log that may hold erased content", "folder", folder)
		err = errors.Join(err, recovery.RemoveDamaged(folder))
	}
	err = errors.Join(err, p.disk.Err(), p.spaceFor("a copy of the raft log", p.logs.BytesAfter(p.index)))
	if err != nil {
		return err
	}
	p.abandonLogBackups()

	done := p.storage.hurryRemovals() // each step of a removal makes the copy of the log begin again
	defer done()

	if err = p.logs.Purge(ctx, p.index); errors.Is(err, raftlog.ErrReopen) {
		p.life.requestRestart(err)
	}
	if err != nil {
		return err
	}
	return p.identityFile.Change(notePurged)
}

// commitSuccessor makes sure that a committed entry stays in the log. Raft compares logs by their
// entries, not by snapshots: a follower with only uncommitted ones refuses appends until it gets a
// newer snapshot, and a leader that needs it for the quorum could never take one.
func (p *purge) commitSuccessor(ctx context.Context) error {
	if p.fsm.AppliedIndex() > p.index {
		return nil
	}
	if !p.consensus.leads() {
		return fmt.Errorf("%w for the leader", errPurgeWaits)
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.WriteTimeout)
	defer cancel()
	_, err := p.proposer.commitEmpty(ctx)
	return err
}

// awaitFollowers gives live followers a moment to fetch entries that are about to go, which
// spares them a whole snapshot.
func (p *purge) awaitFollowers(ctx context.Context, index uint64) {
	ctx, cancel := context.WithTimeout(ctx, purgePatience)
	defer cancel()
	p.waitUntil(ctx, func() bool {
		for _, r := range p.peers.reports() {
			if r.index < index && r.age < purgePatience {
				return !p.consensus.leads()
			}
		}
		return true
	})
}

func (p *purge) rewriteSetAside(ctx context.Context) error {
	if err := p.disk.Err(); err != nil {
		return err
	}
	request := recovery.PurgeRequest{Erasures: p.erasures, CheckSpace: p.spaceForCopy, DiscardDamaged: p.cfg.Alone}
	if p.cfg.Derived != nil {
		request.Derived = p.cfg.Derived.PurgeRetired
	}
	ctx, stop := p.whileDiskIsFine(ctx)
	defer stop()
	return recovery.PurgeSetAside(ctx, p.cfg.Offline(), request)
}

func (p *purge) awaitSearch(ctx context.Context) error {
	if p.cfg.Derived == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, purgePatience)
	defer cancel()
	err := p.cfg.Derived.PurgeSearch(ctx)
	if err == nil || ctx.Err() == nil {
		return err
	}
	if err := p.storage.DiskTrouble(); err != nil { // it is not rebuilt on such a disk
		return err
	}
	return fmt.Errorf("%w for its rebuild", errPurgeWaits)
}

// awaitRewrite lets a full backup wait for files without erased content. If the rewrite is
// blocked, a backup with that content is better than none; its manifest says so.
func (p *purger) awaitRewrite(ctx context.Context) error {
	due := p.storage.PurgeIndex()
	if p.waitUntil(ctx, func() bool {
		_, purged, err := p.fsm.PurgeIndexes()
		return err != nil || purged >= due || p.purging.blocked(stepState)
	}) {
		return nil
	}
	return fmt.Errorf("%w: this node is still rewriting its files after an erasure", cluster.ErrOverloaded)
}
