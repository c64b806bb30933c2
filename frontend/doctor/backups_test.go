package doctor

import (
	"strings"
	"testing"
	"time"
)

func TestClaimsNeedARecentBackup(t *testing.T) {
	for name, tc := range map[string]struct {
		claims                    uint64
		interval, scheduled, sent time.Duration // the last two are ages, or 0 without such a backup
		want                      string
	}{
		"an empty cluster":          {},
		"no backup":                 {claims: 1, want: Warn},
		"last night's":              {claims: 1, sent: 26 * time.Hour, want: OK},
		"a night was missed":        {claims: 1, sent: 27 * time.Hour, want: Warn},
		"a weekly schedule":         {claims: 1, interval: 168 * time.Hour, scheduled: 200 * time.Hour, want: OK},
		"a schedule that never ran": {claims: 1, interval: time.Hour, want: Warn},
		"a schedule that fails":     {claims: 1, interval: time.Hour, scheduled: 4 * time.Hour, want: Warn},
		"one beside the schedule":   {claims: 1, interval: time.Hour, scheduled: 4 * time.Hour, sent: 3 * time.Hour, want: OK},
	} {
		seen := healthy()
		seen[0].Health.AssertionsCount = tc.claims
		seen[0].Metrics["stemedb_backup_interval_seconds"] = tc.interval.Seconds()
		for metric, age := range map[string]time.Duration{"success": tc.scheduled, "sent": tc.sent} {
			if age > 0 {
				seen[1].Metrics["stemedb_backup_last_"+metric+"_timestamp_seconds"] = float64(diagnosed.Add(-age).Unix())
			}
		}
		var got Finding
		for _, f := range diagnose(seen, nil, diagnosed) {
			if f.Check == "backup" {
				got = f
			}
		}
		if got.Verdict != tc.want {
			t.Errorf("%s: %+v, want the verdict %q", name, got, tc.want)
		}
	}
}

// behindBy makes the newest full backup and the newest one of any kind lack so many seconds.
func behindBy(full, newest int64) func([]Sighting) {
	return func(seen []Sighting) {
		for _, s := range seen {
			s.Metrics[backupCurrentMetric] = float64(diagnosed.Unix() - full)
			s.Metrics[backupNewestMetric] = float64(diagnosed.Unix() - newest)
		}
	}
}

func TestARecentBackupDoesNotHideABrokenSchedule(t *testing.T) {
	for name, tc := range map[string]struct {
		change          func([]Sighting)
		verdict, detail string
	}{
		"all nodes have restarted":   {func([]Sighting) {}, OK, "all data up to 2027"},
		"attempts fail":              {func(s []Sighting) { s[0].Cluster.BackupError = "AccessDenied" }, Warn, "AccessDenied"},
		"the leader has no schedule": {func(s []Sighting) { s[0].Metrics[backupIntervalMetric] = 0 }, Warn, "no backup-url"},
		"the leader was not asked":   {func(s []Sighting) { s[0] = Sighting{} }, Warn, "unknown"},
		"the last log backup is recent": {func(s []Sighting) {
			s[2].Metrics[logIntervalMetric] = 600
			s[2].Metrics[backupNewestMetric] = float64(diagnosed.Unix() - 90)
		}, OK, "of any kind is 1m30s behind"},
		"log backups have stalled": {func(s []Sighting) {
			s[2].Metrics[logIntervalMetric] = 600
			s[2].Metrics[backupNewestMetric] = float64(diagnosed.Unix() - 3600)
		}, Warn, "of any kind is 1h0m0s behind"},
		"a timer's log backups have stopped": {behindBy(7200, 3700), Warn, "log backups have stopped"},
		"a timer's log backups go on":        {behindBy(7200, 3500), OK, "58m20s behind"},
		"there are only full backups":        {behindBy(7200, 7200), OK, "2h0m0s behind"},
		"only nodes that are behind see no change": {func(s []Sighting) {
			s[0].Health.Index = 9
			s[0].Metrics[backupCurrentMetric] = 1
		}, Warn, "all data up to 1970"},
	} {
		seen := healthy()
		for _, s := range seen {
			s.Health.AssertionsCount = 1
			s.Metrics[backupIntervalMetric] = 3600
			s.Metrics[backupCurrentMetric] = float64(diagnosed.Unix())
		}
		tc.change(seen)

		if got := findings(seen, "backup"); len(got) != 1 || got[0].Verdict != tc.verdict || !strings.Contains(got[0].Detail, tc.detail) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
