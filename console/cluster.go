package console

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/doctor"
	"github.com/stemedb/stemedb/internal/inprocess"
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
	seen := c.examine(v, cluster)
	ctx, cancel := context.WithTimeout(v.ctx, peerTimeout)
	defer cancel()
	diagnosis := doctor.Diagnose(ctx, seen)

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

// examine looks at this node in process, and at the other live members over HTTP with the
// visitor's key. Nodes need not reach each other's HTTP ports, so one that does not
// answer is left out, and doctor reports it as not examined.
func (c *Console) examine(v *visit, cluster *v1.Cluster) []doctor.Sighting {
	own := doctor.Look(v.ctx, v.api, 0, inprocess.Client(c.config.API, v.r))
	own.URL = scheme(v.encrypted()) + v.r.Host // how exposed it is depends on how it is reached

	ctx, cancel := context.WithTimeout(v.ctx, peerTimeout)
	defer cancel()
	peers := make([]doctor.Sighting, len(cluster.Members))
	var looking sync.WaitGroup
	for i, member := range cluster.Members {
		if member.Node == cluster.Node || member.State != "alive" || member.Suffrage == "none" {
			continue
		}
		looking.Go(func() { peers[i] = c.examinePeer(ctx, v, member) })
	}
	looking.Wait()
	seen := []doctor.Sighting{own}
	for _, peer := range peers {
		if peer.Health != nil {
			seen = append(seen, peer)
		}
	}
	return seen
}

// examinePeer sends the visitor's key only once the address has answered with the member's
// name: from this machine, an advertised address may lead to some other service.
func (c *Console) examinePeer(ctx context.Context, v *visit, member v1.Member) doctor.Sighting {
	endpoint := scheme(v.r.TLS != nil) + member.HTTPAddr
	anonymous, err := client.New([]string{endpoint}, client.WithHTTPClient(c.config.Peers), client.WithAttempts(1))
	if err != nil {
		return doctor.Sighting{}
	}
	if health, err := anonymous.Health(ctx, 0); err != nil || health.Node != member.Node {
		return doctor.Sighting{}
	}
	peer, err := v.client(endpoint, c.config.Peers)
	if err != nil {
		return doctor.Sighting{}
	}
	return doctor.Look(ctx, peer, 0, c.config.Peers)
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
