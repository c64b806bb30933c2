package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/internal/text/bytesize"
)

// Node is a member with what it has reported.
type Node struct {
	v1.Member
	// Reported says that the member's index and lag are known, and Compared that its agreement is.
	Reported, Compared bool
	// Condition is its state in one word, by Raft's contact where that is known.
	Condition string
	// Digest and Space are known only of nodes that were examined.
	Digest, Space string
}

// Role is its part in the cluster.
func (n Node) Role() string { return doctor.Role(n.Member) }

// Up tells whether it answers.
func (n Node) Up() bool { return doctor.Answers(n.Member) }

// Behind tells whether its lag is worth showing.
func (n Node) Behind() bool { return doctor.Behind(n.Member) }

// Backups are the scheduled ones.
type Backups struct {
	Interval time.Duration
	Newest   uint64
	Size     string
	Failures int
	Overdue  bool
}

// MarkSilent marks the members that have given no report as unreachable, before gossip has noticed, and returns their
// sightings for the doctor. It leaves out those that run another version, which may be unable to give one.
func MarkSilent(cluster *v1.Cluster, failed map[string]error) (silent []doctor.Sighting) {
	for i := range cluster.Members {
		m := &cluster.Members[i]
		likeThis := slices.ContainsFunc(cluster.Members, func(own v1.Member) bool { return own.Node == cluster.Node && own.Version == m.Version })
		if failed[m.Node] == nil || !likeThis {
			continue
		}

		if doctor.Answers(*m) { // otherwise the doctor knows already
			silent = append(silent, doctor.Sighting{URL: "//" + m.HTTPAddr, Err: m.Node + " gives no report: " + failed[m.Node].Error()})
		}
		m.Reachable, m.Leader = new(false), false
	}
	return silent
}

// Headline names nodes that are down before anything else.
func Headline(cluster *v1.Cluster, worst string) (text string, alarm bool) {
	members := slices.DeleteFunc(slices.Clone(cluster.Members), func(m v1.Member) bool { return m.Suffrage == "none" })
	down := 0
	for _, m := range members {
		if !doctor.Answers(m) {
			down++
		}
	}
	switch {
	case down == 1:
		return fmt.Sprintf("1 of %d nodes is down", len(members)), true
	case down > 1:
		return fmt.Sprintf("%d of %d nodes are down", down, len(members)), true
	case worst == doctor.Fail:
		return "Needs attention", true
	case worst == doctor.Warn:
		return "Serving", false
	}
	return "Healthy", false
}

// Merged joins findings that differ only in their node.
func Merged(findings doctor.Diagnosis) (all doctor.Diagnosis) {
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

// NodeOf looks for the member's report among those that were seen.
func NodeOf(member v1.Member, seen []doctor.Sighting) Node {
	row := Node{Member: member, Reported: doctor.Reported(member) && doctor.Answers(member), Compared: doctor.Compared(member), Condition: doctor.State(member)}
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

// BackupsOf asks all nodes, because each knows only the backups that it took as leader.
func BackupsOf(seen []doctor.Sighting, now time.Time) (b Backups) {
	for _, s := range seen {
		b.Interval = max(b.Interval, time.Duration(s.Metrics["stemedb_backup_interval_seconds"]*float64(time.Second)))
		b.Failures += int(s.Metrics["stemedb_backup_failures_total"])
		if at := uint64(s.Metrics["stemedb_backup_last_success_timestamp_seconds"]); at > b.Newest {
			b.Newest, b.Size = at, byteSize(s.Metrics["stemedb_backup_size_bytes"])
		}
	}
	current, _ := doctor.NewestBackup(seen)
	b.Overdue = b.Newest > 0 && now.Sub(current) > 2*b.Interval
	return b
}

// byteSize keeps the number and its unit on one line.
func byteSize(n float64) string { return strings.ReplaceAll(bytesize.Text(int64(n)), " ", "\u00a0") }
