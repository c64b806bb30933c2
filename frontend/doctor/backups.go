package doctor

import (
	"fmt"
	"slices"
	"time"
)

// These bounds are those of the alerts on backups.
const (
	// nightlyBackupAge is how old the newest backup may be if the cluster has no schedule of its own.
	nightlyBackupAge = 26 * time.Hour
	// backupDuration is the time that a scheduled backup is given to finish.
	backupDuration = time.Hour
	// logBackupDelay is by how much more than two intervals the log backups may be behind.
	logBackupDelay = 30 * time.Minute
	// timedLogBackupAge is how far behind the log backups may be if a timer takes them.
	timedLogBackupAge = time.Hour
)

const (
	backupIntervalMetric = "stemedb_backup_interval_seconds"
	backupCurrentMetric  = "stemedb_backup_current_timestamp_seconds"
	backupNewestMetric   = "stemedb_backup_newest_timestamp_seconds"
	logIntervalMetric    = "stemedb_backup_log_interval_seconds"
)

// backups reports what keeps the schedule from working, or else judges the newest backups.
func (d *Diagnosis) backups(seen []Sighting, now time.Time) {
	var interval, logInterval time.Duration
	hasClaims := false
	for _, s := range seen {
		hasClaims = hasClaims || s.Health != nil && s.Health.AssertionsCount > 0
		interval = max(interval, time.Duration(s.Metrics[backupIntervalMetric])*time.Second)
		logInterval = max(logInterval, time.Duration(s.Metrics[logIntervalMetric])*time.Second)
	}

	newest, recorded := NewestBackup(seen)
	have := "no full backup is on record"
	if !newest.IsZero() {
		have = "the newest full backup has all data up to " + newest.UTC().Format(time.RFC3339)
	}

	var atRisk time.Duration
	until, _ := onRecord(seen, backupNewestMetric)
	fullUntil, _ := onRecord(seen, backupCurrentMetric)
	if until > 0 {
		atRisk = max(now.Sub(time.Unix(int64(until), 0)), 0).Truncate(time.Second)
		have += fmt.Sprintf("; the newest backup of any kind is %v behind, which is what a disaster would lose", atRisk)
	}

	limit := nightlyBackupAge
	fix := "set backup-url, or run `stemectl backup create` every night: docs/operate/backup.md"
	if interval > 0 {
		limit = 2*interval + backupDuration
		fix = "see the leader's log: docs/runbooks/backup.md"
	}

	leader := leaderAmong(seen)
	switch {
	case leader != nil && leader.Cluster.BackupError != "":
		d.add("backup", leader.Cluster.Node, Warn, "remove the cause; the leader tries again by itself: docs/runbooks/backup.md",
			"the last scheduled backup failed: %s; %s", leader.Cluster.BackupError, have)
	case interval > 0 && (leader == nil || leader.Metrics == nil):
		d.unknown("backup", "", "give the leader's --url too", "only the leader can tell whether the schedule works; %s", have)
	case interval > 0 && leader.Metrics[backupIntervalMetric] == 0:
		d.add("backup", leader.Cluster.Node, Warn, "set the same backup-url on every node", "it leads and has no backup-url, so no scheduled backups are taken; %s", have)
	case !hasClaims:
	case newest.IsZero() && !recorded:
		d.unknown("backup", "", "look with `stemectl backup list`", "the metrics of the examined nodes tell of no backup since their start, and nothing of the time before")
	case now.Sub(newest) > limit, logInterval > 0 && atRisk > 2*logInterval+logBackupDelay:
		d.add("backup", "", Warn, fix, "%s", have)
	case logInterval == 0 && until > fullUntil && atRisk > timedLogBackupAge:
		d.add("backup", "", Warn, "check the timer that takes them: docs/runbooks/backup.md", "log backups have stopped: %s", have)
	default:
		d.add("backup", "", OK, "", "%s", have)
	}
}

// leaderAmong returns the sighting of the leader, or nil if it was not examined.
func leaderAmong(seen []Sighting) *Sighting {
	at := slices.IndexFunc(seen, func(s Sighting) bool { return s.Cluster != nil && s.Cluster.Node == s.Cluster.Leader })
	if at < 0 {
		return nil
	}
	return &seen[at]
}

// NewestBackup returns the time up to which the newest full backup has all data, or zero, and whether any node
// has reported the replicated record of backups.
func NewestBackup(seen []Sighting) (newest time.Time, recorded bool) {
	seconds, recorded := onRecord(seen, backupCurrentMetric)
	for _, s := range seen {
		seconds = max(seconds, s.Metrics["stemedb_backup_last_success_timestamp_seconds"], s.Metrics["stemedb_backup_last_sent_timestamp_seconds"])
	}

	if seconds > 0 {
		newest = time.Unix(int64(seconds), 0)
	}
	return newest, recorded
}

// onRecord returns a metric of the replicated record of backups. It is taken from the node which has applied
// the most, because to one that is behind the state seems unchanged.
func onRecord(seen []Sighting, metric string) (value float64, found bool) {
	var applied uint64
	for _, s := range seen {
		if v, ok := s.Metrics[metric]; ok && s.Health.Index >= applied {
			value = v
			applied = s.Health.Index
			found = true
		}
	}
	return value, found
}
