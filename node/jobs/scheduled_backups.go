package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/node/backup"
)

// BackupSchedule says which backups the leader takes by itself, and where to.
type BackupSchedule struct {
	// Store is where they go; nil takes none. Every node should reach the same
	// one: the next leader goes on where the last one stopped.
	Store backup.Store
	// Interval is how often a full backup is taken, unless nothing has changed
	// since the last one. At least minBackupInterval.
	Interval time.Duration
	// LogInterval is how often a log backup is taken; 0 takes none.
	LogInterval time.Duration
	// Keep is how many full backups of this cluster stay in the store besides the extra ones, and
	// KeepWithin for how long every one does.
	Keep       int
	KeepWithin time.Duration
}

// minBackupInterval bounds the interval: each backup reads the whole state.
const minBackupInterval = time.Second

const (
	// backupRetry is the pause before a backup that failed is tried again; it
	// doubles up to the interval.
	backupRetry = 30 * time.Second
	// recoveringRetry is the pause after an attempt for which the node was not ready yet.
	recoveringRetry = time.Second
	// backupAbandoned is how long nothing must have been added to a backup that is
	// not finished until it is taken for abandoned and removed. A file takes less at
	// 40 kbit/s, and an upload that has lost files this way fails.
	backupAbandoned = 15 * time.Minute
)

// Validate returns an error if the schedule cannot be followed.
func (s *BackupSchedule) Validate() error {
	if s.Interval < minBackupInterval || s.Keep < 1 || s.KeepWithin < 0 {
		return fmt.Errorf("backups are scheduled every %v, of which %d and all of the last %v stay: the interval must be at least %v, one must stay, and the time not be negative", s.Interval, s.Keep, s.KeepWithin, minBackupInterval)
	}
	if s.LogInterval != 0 && s.LogInterval < minBackupInterval {
		return fmt.Errorf("backup-log-interval is %v: it must be at least %v, or 0 for no log backups", s.LogInterval, minBackupInterval)
	}
	return nil
}

// TakesLogs reports whether log backups are scheduled.
func (s *BackupSchedule) TakesLogs() bool { return s.Store != nil && s.LogInterval > 0 }

// Retention returns the rules for full backups.
func (s *BackupSchedule) Retention() backup.Retention {
	return backup.Retention{Interval: s.Interval, Full: s.Keep, Within: s.KeepWithin}
}

// backupState is what this node knows of scheduled backups.
type backupState struct {
	mu sync.Mutex
	// success is when a backup in the store last held, or was seen to still hold,
	// the state; 0 if that is not known.
	success time.Time
	// size is that of the newest backup in the store.
	size     int64
	failures int
	// damages counts the prunings that found a damaged backup.
	damages int
	// fullErr and logErr are the outcomes of the last attempts in this term.
	fullErr, logErr error
}

func (s *backupState) setErrors(fullErr, logErr error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fullErr = fullErr
	s.logErr = logErr
}

// foundDamage takes back the last success, which a damaged backup was not. Sound may be nil.
func (s *backupState) foundDamage(sound *backup.Found) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.damages++
	s.success, s.size = time.Time{}, 0
	if sound != nil {
		s.success, s.size = sound.Metadata.Timestamp, sound.Metadata.TotalBytes
	}
}

func (s *backupState) damagesFound() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.damages
}

// set notes, at a time, that a backup of another time holds the state. What is
// later than now was told by a clock that was ahead, and says nothing.
func (s *backupState) set(now, success time.Time, size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.success.After(now) {
		s.success = time.Time{}
	}
	if success.After(s.success) && !success.After(now) {
		s.success = success
	}
	s.size = size
}

func (s *backupState) fail() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failures++
}

func (s *backupState) get() (success time.Time, size int64, failures int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.success, s.size, s.failures
}

// BackupSource is what scheduled backups need of the node that they run on.
type BackupSource interface {
	ClusterID() string
	// Read opens the state with the given consistency.
	Read(context.Context, cluster.Consistency) (*index.View, error)
	// PurgeIndexes returns the log index of the last erasure, and the index up to which erased
	// content is gone from the node's files.
	PurgeIndexes() (due, purged uint64, err error)
	// StoreBackup takes a full backup into a store.
	StoreBackup(context.Context, backup.Store) (path string, m *backup.Metadata, err error)
	// WriteLog writes a log backup, as a backup.Source does. Only a throttled one keeps to the rate of backups.
	WriteLog(ctx context.Context, r backup.Request, sink backup.Sink, throttled bool) (*backup.Metadata, error)
}

// Backups takes scheduled backups, and is the prometheus.Collector of their metrics. Every exported
// field must be set.
type Backups struct {
	Schedule BackupSchedule
	Source   BackupSource
	// Poll is how often Run checks for an erasure.
	Poll time.Duration
	Now  func() time.Time
	Log  *slog.Logger

	state backupState
	// extending is held during a log backup, so that two do not continue the same backup, and while backups
	// are removed, so that none sees half of a chain.
	extending network.Mutex

	// running is held by Run, since that of the term before may still be ending. It guards the rest.
	running sync.Mutex
	// unsound and chainBroken are what earlier steps have found out; see backup.Situation.
	unsound     string
	chainBroken bool
	// damaged is what the prunings of this term have found; see backup.Keep.
	damaged []string
}

// BackupStatus says how the schedule is doing on this node.
type BackupStatus struct {
	// LastError is empty unless the node leads, and its last attempt at a full or at a log backup has failed.
	LastError string
}

// Status may be called at any time.
func (b *Backups) Status() BackupStatus {
	b.state.mu.Lock()
	defer b.state.mu.Unlock()
	if err := cmp.Or(b.state.fullErr, b.state.logErr); err != nil {
		return BackupStatus{LastError: err.Error()}
	}
	return BackupStatus{}
}

// backupTimer times one kind of backup. Each kind has its own, so that one goes on while the other fails.
type backupTimer struct {
	kind     backup.Kind
	interval time.Duration
	// due is by the monotonic clock, or zero for at once.
	due time.Time
	// err is the outcome of the last attempt, and pause the wait after it if it has failed.
	err   error
	pause time.Duration
}

func (t *backupTimer) left() time.Duration { return max(time.Until(t.due), 0) }

// Run takes backups until ctx ends, which must be when the node stops leading. It begins with what
// the store holds, so that a change of leader neither delays the next backup nor repeats the last one.
func (b *Backups) Run(ctx context.Context) {
	if b.Schedule.Store == nil {
		return
	}
	b.running.Lock()
	defer b.running.Unlock()
	defer b.state.setErrors(nil, nil)
	b.unsound = "" // another leader may have seen to these
	b.damaged = nil
	b.chainBroken = false

	full := backupTimer{kind: backup.Full, interval: b.Schedule.Interval}
	log := backupTimer{kind: backup.Log, interval: b.Schedule.LogInterval}
	var seen erasureMark
	for ctx.Err() == nil {
		if mark := b.erasureMark(); mark != seen || full.left() == 0 {
			seen = mark
			stop := b.backUpLogMeanwhile(ctx, &log, full.err)
			b.attempt(ctx, &full, b.backupIfDue)
			stop()
			b.state.setErrors(full.err, log.err)
		}

		if b.Schedule.TakesLogs() && log.left() == 0 {
			wasFailing := log.err != nil
			b.attempt(ctx, &log, b.backUpLog)
			b.state.setErrors(full.err, log.err)
			if log.err == nil && (b.chainBroken || wasFailing) { // a stand-in is needed, or the store is back
				full.due = time.Time{}
			}
		}

		wait := full.left()
		if b.Schedule.TakesLogs() {
			wait = min(wait, log.left())
		}
		b.await(ctx, wait, seen)
	}
}

// backUpLogMeanwhile follows the timer of log backups beside a full backup and its pruning, which may take hours.
// The timer is its own until stop returns, which waits for a log backup that has begun.
func (b *Backups) backUpLogMeanwhile(ctx context.Context, timer *backupTimer, fullErr error) (stop func()) {
	if !b.Schedule.TakesLogs() {
		return func() {}
	}

	needsFull := false
	step := func(ctx context.Context) (time.Time, error) {
		next := b.Now().Add(timer.interval)
		err := b.extendChain(ctx, true)
		needsFull = backup.NeedsFull(err)
		if needsFull {
			return next, nil
		}
		return next, err
	}

	waiting, cancel := context.WithCancel(ctx)
	var meanwhile sync.WaitGroup
	meanwhile.Go(func() {
		// One that is due already leaves the first turn to the full backup, which it may have to continue.
		for wait := cmp.Or(timer.left(), timer.interval); timing.Sleep(waiting, wait) == nil && waiting.Err() == nil; wait = timer.left() {
			b.attempt(ctx, timer, step)
			b.state.setErrors(fullErr, timer.err)
		}
	})
	return func() {
		cancel()
		meanwhile.Wait()
		if needsFull { // the next attempt shows whether the full backup has mended that
			timer.due = time.Time{}
		}
	}
}

// attempt runs a step, and sets its timer to the time that it returns, or to a retry.
func (b *Backups) attempt(ctx context.Context, timer *backupTimer, step func(context.Context) (next time.Time, err error)) {
	next, err := step(ctx)
	if ctx.Err() != nil {
		return
	}
	if errors.Is(err, cluster.ErrRecovering) { // a node can lead a moment before it serves, which is no failure
		timer.due = time.Now().Add(recoveringRetry)
		return
	}

	timer.err = err
	if err == nil {
		timer.pause = 0
		timer.due = time.Now().Add(min(next.Sub(b.Now()), timer.interval))
		return
	}

	b.state.fail()
	timer.pause = min(max(2*timer.pause, backupRetry), timer.interval)
	timer.due = time.Now().Add(timer.pause)
	b.Log.Error("the scheduled backup failed: the last one grows old", "kind", string(timer.kind), "retry_in", timer.pause.String(), "error", err)
}

// erasureMark changes when something is erased, and when the files are free of it.
type erasureMark struct{ due, purged uint64 }

func (b *Backups) erasureMark() (m erasureMark) {
	m.due, m.purged, _ = b.Source.PurgeIndexes() // without a state no backup can be taken anyway
	return m
}

// await waits for a time, or less if the mark changes or ctx ends.
func (b *Backups) await(ctx context.Context, wait time.Duration, seen erasureMark) {
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for waiting.Err() == nil && b.erasureMark() == seen {
		_ = timing.Sleep(waiting, b.Poll) // the loop looks at the context
	}
}

// list returns the backups of this cluster, and those that cannot be used, which may be of any.
func (b *Backups) list(ctx context.Context) ([]backup.Found, error) {
	all, err := backup.List(ctx, b.Schedule.Store)
	id := b.Source.ClusterID()
	return slices.DeleteFunc(all, func(f backup.Found) bool { return f.Metadata != nil && f.Metadata.ClusterID != id }), err
}

// backUpLog takes a log backup. If the log cannot continue the backups, it leaves it to backupIfDue to take a full one.
func (b *Backups) backUpLog(ctx context.Context) (next time.Time, err error) {
	next = b.Now().Add(b.Schedule.LogInterval)
	err = b.extendChain(ctx, true)
	b.chainBroken = backup.NeedsFull(err)
	if b.chainBroken {
		b.Log.Warn("a full backup has to stand in for the log backup", "reason", err)
		return next, nil
	}
	return next, err
}

// SaveLog takes a log backup now and at full speed, if the log has anything new. It may be called while Run takes
// a full backup.
func (b *Backups) SaveLog(ctx context.Context) error { return b.extendChain(ctx, false) }

func (b *Backups) extendChain(ctx context.Context, throttled bool) error {
	b.extending.Lock()
	defer b.extending.Unlock()

	all, err := b.list(ctx)
	if err != nil {
		return err
	}

	source := func(r backup.Request, sink backup.Sink) (*backup.Metadata, error) {
		return b.Source.WriteLog(ctx, r, sink, throttled)
	}
	taken, err := backup.ExtendChain(ctx, b.Schedule.Store, all, b.Source.ClusterID(), source)
	if errors.Is(err, cluster.ErrLogUnchanged) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("log backup: %w", err)
	}
	b.Log.Info("took the scheduled log backup", "path", taken.Path, "index", taken.Index, "bytes", taken.TotalBytes)
	return nil
}

// backupIfDue takes a full backup if one is due, and removes what is not to be kept.
func (b *Backups) backupIfDue(ctx context.Context) (next time.Time, err error) {
	s, err := b.situation(ctx)
	if err != nil {
		return next, err
	}

	due, next := b.Schedule.Retention().Decide(s)
	switch due {
	case backup.Unchanged:
		newest := backup.NewestFull(s.Backups, s.ClusterID).Metadata
		b.Log.Info("no backup is due: nothing has changed since the last one", "index", newest.Index)
		b.state.set(b.Now(), s.Now, newest.TotalBytes)
	case backup.ScheduledDue, backup.ExtraDue:
		taken, err := b.takeFull(ctx, due == backup.ExtraDue)
		if err != nil {
			return next, err
		}
		s.Backups = append(s.Backups, taken)
	}
	return next, b.prune(ctx, s.Backups)
}

// situation reads from the store and the node what the schedule decides by.
func (b *Backups) situation(ctx context.Context) (backup.Situation, error) {
	all, err := b.list(ctx)
	if err != nil {
		return backup.Situation{}, err
	}
	if err := b.inspectNewest(all); err != nil {
		return backup.Situation{}, err
	}

	view, err := b.Source.Read(ctx, cluster.Consistency{})
	if err != nil {
		return backup.Situation{}, err
	}
	defer view.Close()

	erased, err := LastErasure(view)
	if err != nil {
		return backup.Situation{}, err
	}

	mark := b.erasureMark()
	return backup.Situation{
		Now: b.Now(), Backups: all, ClusterID: b.Source.ClusterID(), Digest: view.Digest(), Count: view.Count(),
		ErasedIndex: mark.due, PurgedIndex: mark.purged, ErasedAt: erased.At, Unsound: b.unsound, ChainBroken: b.chainBroken,
	}, nil
}

// LastErasure returns the newest erasure in a state.
func LastErasure(view *index.View) (backup.Erased, error) {
	purgeIndex, err := view.PurgeIndex()
	if err != nil {
		return backup.Erased{}, err
	}
	all, err := view.Erasures()
	if err != nil {
		return backup.Erased{}, err
	}

	erased := backup.Erased{ClusterID: view.ClusterID(), Index: purgeIndex}
	all = slices.DeleteFunc(all, func(e assertion.Recorded[*assertion.Erasure]) bool { return !e.Entry.Erases() })
	if len(all) > 0 {
		erased.At = time.Unix(int64(all[len(all)-1].Commit.At), 0)
	}
	return erased, nil
}

// inspectNewest notes the newest full backup as a success, or as unsound if it lacks some of what its manifest lists.
func (b *Backups) inspectNewest(all []backup.Found) error {
	newest := backup.NewestFull(all, b.Source.ClusterID())
	if newest == nil || b.unsound != "" {
		return nil
	}

	err := newest.Complete()
	if errors.Is(err, backup.ErrDamaged) || errors.Is(err, backup.ErrEncrypted) {
		b.Log.Warn("the newest backup does not count: taking another one", "path", newest.Path, "error", err)
		b.unsound = newest.Path
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", newest.Path, err)
	}

	b.state.set(b.Now(), newest.Metadata.Timestamp, newest.Metadata.TotalBytes)
	return nil
}

func (b *Backups) takeFull(ctx context.Context, extra bool) (backup.Found, error) {
	store := b.Schedule.Store
	if extra {
		store = backup.MarkExtra(store)
	}
	began := b.Now()
	taken, m, err := b.Source.StoreBackup(ctx, store)
	if err != nil {
		return backup.Found{}, err
	}

	b.damaged = slices.DeleteFunc(b.damaged, func(old string) bool { return old == taken }) // a name can be used again
	b.unsound = ""
	b.chainBroken = false
	b.state.set(b.Now(), m.Timestamp, m.TotalBytes)
	b.Log.Info("took the scheduled backup", "path", taken, "extra", extra, "index", m.Index, "assertions", m.AssertionCount, "bytes", m.TotalBytes, "took", b.Now().Sub(began).String())
	return backup.Find(ctx, b.Schedule.Store, path.Base(taken)), nil
}

// prune removes those of this cluster's backups that are not to be kept, and what was never
// finished. It fails if the newest backup is damaged or cannot be read, so that the next run comes soon.
func (b *Backups) prune(ctx context.Context, all []backup.Found) error {
	now := b.Now()
	keep := b.Schedule.Retention().Keep(now)
	keep.Damaged = b.damaged
	pruning := backup.Prune(ctx, all, keep)
	b.damaged = pruning.Damaged

	unsound := b.noteFindings(pruning.Findings)
	return errors.Join(unsound, b.remove(ctx, pruning.Remove, now))
}

// noteFindings decides what the next run does about the findings, and returns those that are failures.
func (b *Backups) noteFindings(findings []backup.Finding) error {
	var failures []error
	for _, finding := range findings {
		switch {
		case finding.Damaged():
			b.state.foundDamage(finding.Sound)
			b.unsound = finding.Faults[0].Path
			failures = append(failures, errors.New(finding.String()))
		case finding.StoreFailed():
			failures = append(failures, errors.New(finding.String()))
		default:
			b.unsound = finding.Faults[0].Path
			b.Log.Warn("old backups stay until the next one is taken", "reason", finding.String())
		}
	}
	return errors.Join(failures...)
}

// remove removes some backups, and those that were abandoned before they were finished.
func (b *Backups) remove(ctx context.Context, old []backup.Found, now time.Time) error {
	b.extending.Lock()
	defer b.extending.Unlock()

	gone, err := b.Schedule.Store.Leftovers(ctx, now.Add(-backupAbandoned))
	if err != nil {
		return fmt.Errorf("look for backups that were not finished: %w", err)
	}
	for _, f := range slices.Backward(old) { // log backups first, so that an interruption leaves none without its base
		gone = append(gone, f.Name)
	}
	for _, name := range gone {
		if err := b.Schedule.Store.Remove(ctx, name); err != nil {
			return err
		}
		b.Log.Info("removed an old or unfinished backup", "path", b.Schedule.Store.Path(name))
	}
	return nil
}

var (
	descBackupInterval = prometheus.NewDesc("stemedb_backup_interval_seconds",
		"How often the leader is to take a backup by itself; 0 if it is not to.", nil, nil)
	descBackupLogInterval = prometheus.NewDesc("stemedb_backup_log_interval_seconds",
		"How often the leader is to take a log backup by itself; 0 if it is not to.", nil, nil)
	descBackupSuccess = prometheus.NewDesc("stemedb_backup_last_success_timestamp_seconds",
		"When, in unix seconds, a scheduled backup last held the state, or was last seen to still hold it, as this node knows from when it led; 0 if it knows of none.", nil, nil)
	descBackupAge = prometheus.NewDesc("stemedb_backup_age_seconds",
		"How long ago that was. Without it, no value.", nil, nil)
	descBackupSize = prometheus.NewDesc("stemedb_backup_size_bytes",
		"Size of that backup before encryption; 0 if this node knows of none.", nil, nil)
	descBackupDamages = prometheus.NewDesc("stemedb_backup_damages_total",
		"Times since this node started that it found the newest backup damaged when it was about to remove old ones.", nil, nil)
	descBackupFailures = prometheus.NewDesc("stemedb_backup_failures_total",
		"Scheduled backups of this node that failed since it started, the removal of old ones included.", nil, nil)
)

// Describe implements prometheus.Collector.
func (b *Backups) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descBackupInterval, descBackupLogInterval, descBackupSuccess, descBackupAge, descBackupSize, descBackupDamages, descBackupFailures} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (b *Backups) Collect(ch chan<- prometheus.Metric) {
	send := func(d *prometheus.Desc, t prometheus.ValueType, v float64) {
		ch <- prometheus.MustNewConstMetric(d, t, v)
	}
	var interval, logInterval time.Duration
	var at float64
	if b.Schedule.Store != nil {
		interval = b.Schedule.Interval
		logInterval = b.Schedule.LogInterval
	}
	success, size, failures := b.state.get()
	if !success.IsZero() {
		at = float64(success.UnixMilli()) / 1e3
		send(descBackupAge, prometheus.GaugeValue, b.Now().Sub(success).Seconds())
	}
	send(descBackupInterval, prometheus.GaugeValue, interval.Seconds())
	send(descBackupLogInterval, prometheus.GaugeValue, logInterval.Seconds())
	send(descBackupSuccess, prometheus.GaugeValue, at)
	send(descBackupSize, prometheus.GaugeValue, float64(size))
	send(descBackupDamages, prometheus.CounterValue, float64(b.state.damagesFound()))
	send(descBackupFailures, prometheus.CounterValue, float64(failures))
}
