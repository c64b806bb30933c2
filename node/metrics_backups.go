package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/node/acts"
)

var (
	descBackupCurrent = prometheus.NewDesc("stemedb_backup_current_timestamp_seconds",
		"Unix time up to which the newest full backup in the replicated log has all data: the present if nothing has changed since, and 0 if there is none.", nil, nil)
	descBackupNewest = prometheus.NewDesc("stemedb_backup_newest_timestamp_seconds",
		"Unix time up to which the newest backup of any kind has all data: the present if nothing has changed since, and 0 if there is none. A disaster would lose what came later.", nil, nil)
	descBackupFailing = prometheus.NewDesc("stemedb_backup_failing",
		"1 while this node leads and its last attempt at a scheduled backup has failed, else 0.", nil, nil)
)

// collectBackupHealth leaves the time out if the state cannot be read, because 0 would say that there is no backup.
func (c *collector) collectBackupHealth(ch chan<- prometheus.Metric) {
	ch <- prometheus.MustNewConstMetric(descBackupFailing, prometheus.GaugeValue, indicator(c.backups.Status().LastError != ""))

	view, err := c.fsm.View()
	if err != nil {
		return
	}
	defer view.Close()

	for desc, record := range map[*prometheus.Desc]*acts.BackupRecord{descBackupCurrent: &c.fullBackups, descBackupNewest: &c.allBackups} {
		until, err := record.CurrentUntil(view, c.cfg.Now())
		if err != nil {
			c.log.Warn("the age of the newest backup is unknown", "error", err)
			return
		}
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(max(until.Unix(), 0)))
	}
}
