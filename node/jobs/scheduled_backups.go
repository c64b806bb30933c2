package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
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
	// Keep is how many full backups of this cluster stay in the store, and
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
	return nil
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
	// unfinished is what the last pruning has left to the next run.
	unfinished followUp
	// lastErr is the error of the last run, while this node leads.
	lastErr error
}

func (s *backupState) noteOutcome(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastErr = err
}

// BackupStatus says how the schedule is doing on this node.
type BackupStatus struct {
	// LastError is "" after a good run, and when the node does not lead.
	LastError string
}

// Status never waits.
func (b *Backups) Status() BackupStatus {
	b.state.mu.Lock()
	defer b.state.mu.Unlock()
	if b.state.lastErr == nil {
		return BackupStatus{}
	}
	return BackupStatus{LastError: b.state.lastErr.Error()}
}

// followUp is work that a run has to do even if no backup is due.
type followUp int

const (
	nothingLeft followUp = iota
	// pruneAgain follows a pruning that the store did not let finish.
	pruneAgain
	// replaceNewest follows a pruning that found the newest backup damaged, or without checksums.
	replaceNewest
)

func (s *backupState) leave(work followUp) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unfinished = work
}

func (s *backupState) left() followUp {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unfinished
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
}

// Run takes backups until ctx ends, which must be when the node stops leading. It begins with what
// the store holds, so that a change of leader neither delays the next backup nor repeats the last one.
func (b *Backups) Run(ctx context.Context) {
	if b.Schedule.Store == nil {
		return
	}
	retry, wait := backupRetry, time.Duration(0)
	defer b.state.noteOutcome(nil)
	var seen erasureMark
	for b.await(ctx, wait, &seen) {
		err := b.backupIfDue(ctx)
		b.state.noteOutcome(err)
		switch {
		case err == nil:
			wait, retry = b.untilBackup(), backupRetry
		case ctx.Err() != nil:
			return
		default:
			b.state.fail()
			wait = min(retry, b.Schedule.Interval)
			retry = 2 * wait
			b.Log.Error("the scheduled backup failed: the last one grows old", "retry_in", wait.String(), "error", err)
		}
	}
}

// erasureMark changes when something is erased, and when the files are free of it.
type erasureMark struct{ due, purged uint64 }

func (b *Backups) erasureMark() (m erasureMark) {
	m.due, m.purged, _ = b.Source.PurgeIndexes() // without a state no backup can be taken anyway
	return m
}

// await waits for a time, or less if the mark changes. It returns false if ctx ends.
func (b *Backups) await(ctx context.Context, wait time.Duration, seen *erasureMark) bool {
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for waiting.Err() == nil && b.erasureMark() == *seen {
		_ = timing.Sleep(waiting, b.Poll) // the loop looks at the context
	}
	*seen = b.erasureMark()
	return ctx.Err() == nil
}

// untilBackup is the time until the next backup is due, 0 if it is.
func (b *Backups) untilBackup() time.Duration {
	interval := b.Schedule.Interval
	success, _, _ := b.state.get()
	return min(max(success.Add(interval).Sub(b.Now()), 0), interval)
}

// ofCluster are the backups of one cluster, and those that cannot be used, which
// may be of any.
func ofCluster(all []backup.Found, id string) (own []backup.Found) {
	for _, f := range all {
		if f.Metadata == nil || f.Metadata.ClusterID == id {
			own = append(own, f)
		}
	}
	return own
}

// backupIfDue looks at the store, and if the newest backup there is too old takes
// one, unless that one still holds the state, and removes what is not to be kept.
func (b *Backups) backupIfDue(ctx context.Context) error {
	began := b.Now()
	all, err := backup.List(ctx, b.Schedule.Store)
	if err != nil {
		return err
	}
	all = ofCluster(all, b.Source.ClusterID())
	newest, err := b.newestBackup(all)
	if err != nil {
		return err
	}
	if newest != nil {
		b.state.set(began, newest.Metadata.Timestamp, newest.Metadata.TotalBytes)
	}
	mark := b.erasureMark()
	if newest != nil && (newest.Metadata.Index < mark.due || newest.Metadata.PurgedIndex < mark.purged) {
		newest = nil // a new backup follows an erasure at once
	}
	if newest != nil && b.untilBackup() > 0 {
		if b.state.left() == pruneAgain {
			return b.prune(ctx, all)
		}
		return nil
	}
	view, err := b.Source.Read(ctx, cluster.Consistency{})
	if err != nil {
		return err
	}
	digest, count := view.Digest(), view.Count()
	if err := view.Close(); err != nil {
		return err
	}
	// Only new backups push out those with erased content, by the date that was promised.
	held := slices.ContainsFunc(all, func(f backup.Found) bool {
		return f.MayHold(backup.Erased{ClusterID: b.Source.ClusterID(), Index: mark.due})
	})
	if newest != nil && !held && newest.Metadata.Digest == digest && newest.Metadata.AssertionCount == count {
		b.Log.Info("no backup is due: nothing has changed since the last one", "index", newest.Metadata.Index)
		b.state.set(b.Now(), began, newest.Metadata.TotalBytes)
		return b.prune(ctx, all)
	}
	taken, m, err := b.Source.StoreBackup(ctx, b.Schedule.Store)
	if err != nil {
		return err
	}
	b.state.set(b.Now(), m.Timestamp, m.TotalBytes)
	b.Log.Info("took the scheduled backup", "path", taken, "index", m.Index, "assertions", m.AssertionCount, "bytes", m.TotalBytes, "took", b.Now().Sub(began).String())
	return b.prune(ctx, append(all, backup.Find(ctx, b.Schedule.Store, path.Base(taken))))
}

// newestBackup is the newest full backup of this cluster, nil if there is none, if the last
// pruning could not rely on it, or if it lacks some of what its manifest lists.
func (b *Backups) newestBackup(all []backup.Found) (*backup.Found, error) {
	newest := backup.NewestFull(all, b.Source.ClusterID())
	if newest == nil || b.state.left() == replaceNewest {
		return nil, nil
	}
	err := newest.Complete()
	if errors.Is(err, backup.ErrDamaged) || errors.Is(err, backup.ErrEncrypted) {
		b.Log.Warn("the newest backup does not count: taking another one", "path", newest.Path, "error", err)
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", newest.Path, err)
	}
	return newest, nil
}

// prune removes those of this cluster's backups that are not to be kept, and what was never
// finished. It fails if the newest backup is damaged or cannot be read, so that the next run comes soon.
func (b *Backups) prune(ctx context.Context, all []backup.Found) error {
	now := b.Now()
	b.state.leave(pruneAgain)
	pruning := backup.Prune(ctx, all, backup.Keep{Full: b.Schedule.Keep, Since: now.Add(-b.Schedule.KeepWithin)})
	unsound := b.noteFindings(pruning.Findings)
	err := b.remove(ctx, pruning.Remove, now)
	if err == nil && len(pruning.Findings) == 0 {
		b.state.leave(nothingLeft)
	}
	return errors.Join(unsound, err)
}

// noteFindings decides what the next run does about the findings, and returns those that are failures.
func (b *Backups) noteFindings(findings []backup.Finding) error {
	var failures []error
	for _, finding := range findings {
		switch {
		case finding.Damaged():
			b.state.foundDamage(finding.Sound)
			b.state.leave(replaceNewest)
			failures = append(failures, errors.New(finding.String()))
		case finding.StoreFailed():
			failures = append(failures, errors.New(finding.String()))
		default:
			b.state.leave(replaceNewest)
			b.Log.Warn("old backups stay until the next one is taken", "reason", finding.String())
		}
	}
	return errors.Join(failures...)
}

// remove removes some backups, and those that were abandoned before they were finished.
func (b *Backups) remove(ctx context.Context, old []backup.Found, now time.Time) error {
	gone, err := b.Schedule.Store.Leftovers(ctx, now.Add(-backupAbandoned))
	if err != nil {
		return fmt.Errorf("look for backups that were not finished: %w", err)
	}
	for _, f := range old {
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
	for _, d := range []*prometheus.Desc{descBackupInterval, descBackupSuccess, descBackupAge, descBackupSize, descBackupDamages, descBackupFailures} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (b *Backups) Collect(ch chan<- prometheus.Metric) {
	send := func(d *prometheus.Desc, t prometheus.ValueType, v float64) {
		ch <- prometheus.MustNewConstMetric(d, t, v)
	}
	interval, at := time.Duration(0), 0.0
	if b.Schedule.Store != nil {
		interval = b.Schedule.Interval
	}
	success, size, failures := b.state.get()
	if !success.IsZero() {
		at = float64(success.UnixMilli()) / 1e3
		send(descBackupAge, prometheus.GaugeValue, b.Now().Sub(success).Seconds())
	}
	send(descBackupInterval, prometheus.GaugeValue, interval.Seconds())
	send(descBackupSuccess, prometheus.GaugeValue, at)
	send(descBackupSize, prometheus.GaugeValue, float64(size))
	send(descBackupDamages, prometheus.CounterValue, float64(b.state.damagesFound()))
	send(descBackupFailures, prometheus.CounterValue, float64(failures))
}
