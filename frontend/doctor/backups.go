package doctor

import "time"

// These bounds are those of the alerts on backups.
const (
	// nightlyBackupAge is how old the newest backup may be if the cluster has no schedule of its own.
	nightlyBackupAge = 26 * time.Hour
	// backupDuration is the time that a scheduled backup is given to finish.
	backupDuration = time.Hour
)

// backups judges whether the claims have a recent full backup. A node knows of the scheduled ones
// while it leads, and of those that it has sent to a client since it started.
func (d *Diagnosis) backups(seen []Sighting, now time.Time) {
	var newest, interval float64
	hasClaims := false
	for _, s := range seen {
		if s.Health == nil || s.Metrics == nil {
			continue
		}
		hasClaims = hasClaims || s.Health.AssertionsCount > 0
		interval = max(interval, s.Metrics["stemedb_backup_interval_seconds"])
		newest = max(newest, s.Metrics["stemedb_backup_last_success_timestamp_seconds"], s.Metrics["stemedb_backup_last_sent_timestamp_seconds"])
	}
	if !hasClaims {
		return
	}
	limit := nightlyBackupAge
	fix := "run `stemectl backup create` every night, or set backup-url: docs/operate/backup.md"
	if interval > 0 {
		limit = 2*time.Duration(interval)*time.Second + backupDuration
		fix = "give the leader's --url too, and see its log: docs/runbooks/backup.md"
	}
	if newest == 0 {
		d.add("backup", "", Warn, fix, "none of the examined nodes has seen a full backup since it started")
		return
	}
	taken := time.Unix(int64(newest), 0)
	verdict := OK
	if now.Sub(taken) > limit {
		verdict = Warn
	}
	d.add("backup", "", verdict, fix, "the newest full backup has the data of %s", taken.UTC().Format(time.RFC3339))
}
