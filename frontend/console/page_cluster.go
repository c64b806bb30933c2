package console

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/doctor"
)

const (
	// peerTimeout keeps a node that hangs from holding up the page.
	peerTimeout = 3 * time.Second
	// The page is refreshed every so many seconds; less often for keys that have a quota.
	clusterPoll, meteredClusterPoll = 3, 20
)

type clusterView struct {
	*v1.Cluster
	Nodes            []nodeRow
	Backups          backups
	Worst            string
	Problems, Passed doctor.Diagnosis
}

type nodeRow struct {
	v1.Member
	// Reported says that the member's index, lag and agreement are known.
	Reported bool
	// Digest and Space are known only of nodes that were examined.
	Digest, Space string
}

type backups struct {
	Interval time.Duration
	Newest   uint64
	Size     string
	Failures int
	Overdue  bool
}

func (c *Console) clusterPage(v *visit) (*page, error) {
	cluster, err := v.api.Cluster(v.ctx, 0)
	if err != nil {
		return nil, err
	}
	seen, failed := c.examine(v, cluster)
	if err := failed[cluster.Node]; err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(v.ctx, peerTimeout)
	defer cancel()
	diagnosis := doctor.Diagnose(ctx, seen)
	for i := range diagnosis {
		if f := &diagnosis[i]; f.Detail == doctor.NotExamined && failed[f.About] != nil {
			f.Detail, f.Fix = fmt.Sprintf("%s: %v", f.Detail, failed[f.About]), "open this page on that node, or run `stemectl doctor` with its --url"
		}
	}

	view := clusterView{Cluster: cluster, Worst: diagnosis.Worst(), Backups: backupsOf(seen, v.now)}
	byVerdict := map[string]doctor.Diagnosis{}
	for _, finding := range merged(diagnosis) {
		byVerdict[finding.Verdict] = append(byVerdict[finding.Verdict], finding)
	}
	view.Problems, view.Passed = slices.Concat(byVerdict[doctor.Fail], byVerdict[doctor.Warn]), byVerdict[doctor.OK]
	for _, member := range cluster.Members {
		view.Nodes = append(view.Nodes, nodeRowOf(member, seen))
	}
	p := &page{Template: "cluster", Title: "Cluster", Poll: meteredClusterPoll, Data: view}
	if v.Admin() {
		p.Poll = clusterPoll
	}
	return p, nil
}

// examine asks this node and the other live members for their reports, this node's first. It
// also returns why a member gave none, by name.
func (c *Console) examine(v *visit, cluster *v1.Cluster) (seen []doctor.Sighting, failed map[string]error) {
	names := []string{cluster.Node}
	for _, member := range cluster.Members {
		if member.Node != cluster.Node && member.State == "alive" && member.Suffrage != "none" {
			names = append(names, member.Node)
		}
	}
	ctx, cancel := context.WithTimeout(v.ctx, peerTimeout)
	defer cancel()
	sightings, errs := make([]doctor.Sighting, len(names)), make([]error, len(names))
	var asking sync.WaitGroup
	for i, name := range names {
		asking.Go(func() {
			asked := time.Now()
			var report *doctor.Report
			if report, errs[i] = c.config.Examine(ctx, name); errs[i] == nil {
				sightings[i] = report.Sighting(asked, time.Now())
			}
		})
	}
	asking.Wait()
	sightings[0].URL = scheme(v.encrypted()) + v.r.Host // how exposed it is depends on how it is reached
	failed = map[string]error{}
	for i, name := range names {
		if errs[i] != nil {
			failed[name] = errs[i]
		} else {
			seen = append(seen, sightings[i])
		}
	}
	return seen, failed
}

// merged joins findings that differ only in their node.
func merged(findings doctor.Diagnosis) (all doctor.Diagnosis) {
	for _, f := range findings {
		at := slices.IndexFunc(all, func(other doctor.Finding) bool {
			other.About = f.About
			return other == f
		})
		if at < 0 {
			all = append(all, f)
		} else {
			all[at].About += ", " + f.About
		}
	}
	return all
}

func scheme(encrypted bool) string {
	if encrypted {
		return "https://"
	}
	return "http://"
}

func nodeRowOf(member v1.Member, seen []doctor.Sighting) nodeRow {
	row := nodeRow{Member: member, Reported: doctor.Reported(member)}
	for _, s := range seen {
		if s.Cluster == nil || s.Cluster.Node != member.Node {
			continue
		}
		row.Digest, row.AppliedIndex = s.Cluster.Digest.Short(), s.Cluster.AppliedIndex
		if size := s.Metrics["stemedb_disk_size_bytes"]; size > 0 {
			row.Space = byteSize(s.Metrics["stemedb_disk_free_bytes"]) + " of " + byteSize(size) + " free"
		}
	}
	return row
}

// backupsOf asks all nodes, because each knows only the backups that it took as leader.
func backupsOf(seen []doctor.Sighting, now time.Time) (b backups) {
	for _, s := range seen {
		b.Interval = max(b.Interval, time.Duration(s.Metrics["stemedb_backup_interval_seconds"]*float64(time.Second)))
		b.Failures += int(s.Metrics["stemedb_backup_failures_total"])
		if at := uint64(s.Metrics["stemedb_backup_last_success_timestamp_seconds"]); at > b.Newest {
			b.Newest, b.Size = at, byteSize(s.Metrics["stemedb_backup_size_bytes"])
		}
	}
	b.Overdue = b.Newest > 0 && now.Sub(time.Unix(int64(b.Newest), 0)) > 2*b.Interval
	return b
}

func byteSize(n float64) string {
	for _, unit := range []string{"KiB", "MiB", "GiB"} {
		if n /= 1024; n < 1024 {
			return fmt.Sprintf("%.1f\u00a0%s", n, unit)
		}
	}
	return fmt.Sprintf("%.1f\u00a0TiB", n/1024)
}
