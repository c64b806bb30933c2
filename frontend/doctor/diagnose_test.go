package doctor

import (
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

var diagnosed = time.Unix(1_800_000_000, 0)

// healthy are three nodes of which nothing bad can be said.
func healthy() []Sighting {
	members := []v1.Member{}
	for _, name := range []string{"n1", "n2", "n3"} {
		members = append(members, v1.Member{Node: name, State: "alive", Suffrage: "voter", Leader: name == "n1", AppliedIndex: 7, DigestAgrees: true, Version: "1.0",
			HTTPAddr: name + ":18180", ClusterAddr: name + ":18182", GossipAddr: name + ":18183"})
	}
	seen := []Sighting{}
	for _, m := range members {
		seen = append(seen, Sighting{
			URL: "https://" + m.HTTPAddr, Health: &v1.Health{Status: "ok", Node: m.Node, Leader: "n1", Role: "follower"}, Ready: &v1.Readiness{Ready: true, Checks: []v1.Check{{Name: "member", OK: true}}},
			Cluster: &v1.Cluster{ClusterID: "c", Node: m.Node, Leader: "n1", Members: append([]v1.Member(nil), members...)}, CertificateEnds: diagnosed.Add(200 * 24 * time.Hour),
			Metrics: samples([]byte("# HELP x y\nstemedb_log_store_sync_seconds_sum 1\nstemedb_log_store_sync_seconds_count 1000\nstemedb_index_disk_bytes 1048576\nstemedb_disk_size_bytes 1e10\nstemedb_disk_free_bytes 5e9\n" +
				`stemedb_certificate_expiry_timestamp_seconds{use="cluster"} 1.9e+09` + "\n")),
		})
	}
	return seen
}

func TestDiagnose(t *testing.T) {
	everywhere := func(seen []Sighting, change func(*v1.Cluster)) {
		for i := range seen {
			change(seen[i].Cluster)
		}
	}
	for _, tc := range []struct {
		what           string
		change         func([]Sighting)
		check, verdict string // the finding that must be there
		detail         string
		closed         map[port]string
	}{
		{"all is well", func([]Sighting) {}, "quorum", OK, "3 of 3 voters", nil},
		{"a node is down", func(s []Sighting) { s[2] = Sighting{URL: s[2].URL, Err: "refused"} }, "answer", Fail, "refused", nil},
		{"a voter is dead", func(s []Sighting) { everywhere(s, func(c *v1.Cluster) { c.Members[2].State = "dead" }) }, "quorum", Fail, "0 more", nil},
		{"two voters are dead", func(s []Sighting) {
			everywhere(s, func(c *v1.Cluster) {
				c.Members[1].State, c.Members[2].State, c.AppliedIndex, c.Leader = "dead", "left", 7, ""
			})
		}, "quorum", Fail, "1 of 3 voters answer, 2 must: 0 more may be lost; the cluster waits. n1 has applied the log up to entry 7, n2", nil},
		{"no leader", func(s []Sighting) { everywhere(s, func(c *v1.Cluster) { c.Leader = "" }) }, "leader", Fail, "(none)", nil},
		{"two leaders", func(s []Sighting) { s[1].Cluster.Leader = "n2" }, "leader", Fail, "n1, n2", nil},
		{"two clusters", func(s []Sighting) { s[1].Cluster.ClusterID = "d" }, "cluster", Fail, "2 clusters", nil},
		{"another state", func(s []Sighting) { s[0].Cluster.Members[1].DigestAgrees = false }, "digest", Fail, "differs", nil},
		{"no report", func(s []Sighting) {
			s[0].Cluster.Members[1].DigestAgrees, s[0].Cluster.Members[1].AppliedIndex = false, 0
		}, "digest", Warn, "unknown", nil},
		{"far behind", func(s []Sighting) { s[0].Cluster.Members[1].LagSeconds = 50 }, "lag", Warn, "50.0 s", nil},
		{"two versions", func(s []Sighting) { s[0].Cluster.Members[1].Version = "2.0" }, "versions", Warn, "1.0, 2.0", nil},
		{"a format that waits", func(s []Sighting) { s[0].Cluster.CommandFormat = &v1.CommandFormat{Current: 1, Possible: 2} }, "format", Warn, "not by itself", nil},
		{"the newest format", func(s []Sighting) { s[0].Cluster.CommandFormat = &v1.CommandFormat{Current: 2, Possible: 2} }, "format", OK, "format 2", nil},
		{"a removed node", func(s []Sighting) { s[1].Health.Status = "removed" }, "status", Fail, "removed", nil},
		{"a recovering node", func(s []Sighting) { s[0].Cluster.Members[1].Recovering = true }, "members", Warn, "by itself", nil},
		{"an upgraded node that waits for the format", func(s []Sighting) {
			s[0].Cluster.Members[1].Recovering = true
			s[0].Cluster.CommandFormat = &v1.CommandFormat{Current: 5, Possible: 6}
		}, "members", Warn, "still writes command format 5", nil},
		{"a node with another history", func(s []Sighting) { s[1].Health.Status = "diverged" }, "status", Fail, "diverged", nil},
		{"data set aside", func(s []Sighting) { s[1].Metrics["stemedb_data_aside_folders"] = 1 }, "data set aside", Warn, "keeps what it had", nil},
		{"a refused renewal", func(s []Sighting) { s[1].Metrics[`stemedb_certificate_unusable{use="cluster"}`] = 1 }, "certificate", Warn, "would be refused", nil},
		{"not ready", func(s []Sighting) { s[1].Ready.Checks[0] = v1.Check{Name: "lag", Detail: "slow"} }, "ready", Fail, "lag: slow", nil},
		{"equal clocks", func([]Sighting) {}, "clocks", OK, "the clocks agree", nil},
		{"clocks apart", func(s []Sighting) { s[1].Ahead = 5 * time.Second }, "clocks", Warn, "n2 is ahead of this machine", nil},
		{"clocks far apart", func(s []Sighting) { s[1].Ahead = -time.Hour }, "clocks", Fail, "this machine is ahead of n2", nil},
		{"the log's time is ahead", func(s []Sighting) { s[1].Metrics["stemedb_clock_log_ahead_seconds"] = 11 }, "clocks", Warn, "the log's time is 11 s ahead", nil},
		{"the log's time is hardly ahead", func(s []Sighting) { s[1].Metrics["stemedb_clock_log_ahead_seconds"] = 10 }, "clocks", OK, "the clocks agree", nil},
		{"a node knows that its clock is wrong", func(s []Sighting) {
			s[1].Metrics["stemedb_clock_far"], s[1].Metrics["stemedb_clock_ahead_seconds"] = 1, -3600.2
		}, "clocks", Fail, "3600 s behind the cluster's time", nil},
		{"a certificate ends", func(s []Sighting) { s[0].CertificateEnds = diagnosed.Add(time.Hour) }, "certificate", Warn, "2027", nil},
		{"a certificate has ended", func(s []Sighting) { s[0].CertificateEnds = diagnosed.Add(-time.Hour) }, "certificate", Fail, "2027", nil},
		{"open to all", func(s []Sighting) { s[0].Open = true }, "authentication", Fail, "without an API key", nil},
		{"open on loopback", func(s []Sighting) { s[0].Open, s[0].URL = true, "http://127.0.0.1:18180" }, "authentication", Warn, "without an API key", nil},
		{"plain HTTP", func(s []Sighting) { s[0].URL = "http://n1:18180" }, "encryption", Warn, "HTTP", nil},
		{"plain between nodes", func(s []Sighting) { delete(s[0].Metrics, certificateMetric+`{use="cluster"}`) }, "encryption", Warn, "between", nil},
		{"an idle disk", func(s []Sighting) { s[0].Metrics["stemedb_log_store_sync_seconds_count"] = 0 }, "disk", OK, "not measured yet", nil},
		{"a slow disk", func(s []Sighting) { s[0].Metrics["stemedb_log_store_sync_seconds_sum"] = 50 }, "disk", Warn, "50.0 ms", nil},
		{"a very slow disk", func(s []Sighting) { s[0].Metrics["stemedb_log_store_sync_seconds_sum"] = 500 }, "disk", Fail, "500.0 ms", nil},
		{"little space", func(s []Sighting) { s[0].Metrics["stemedb_disk_free_bytes"] = 1e9 }, "space", Warn, "10 %", nil},
		{"no space", func(s []Sighting) { s[0].Metrics["stemedb_disk_free_bytes"] = 1e8 }, "space", Fail, "1 %", nil},
		{"less space than the minimum", func(s []Sighting) {
			s[0].Metrics["stemedb_disk_low"], s[0].Metrics["stemedb_disk_free_bytes"], s[0].Metrics["stemedb_disk_min_free_bytes"] = 1, 1<<20, 1<<28
		}, "space", Fail, "minimum of 256.0 MiB: writes resume once the leader and a majority of the voters have 320.0 MiB free", nil},
		{"no room for a copy", func(s []Sighting) { s[0].Metrics["stemedb_index_disk_bytes"] = 5e9 + 1 }, "space", Warn, "a copy of its index", nil},
		{"a blocked purge", func(s []Sighting) { s[2].Metrics["stemedb_purge_blocked"] = 1 }, "purge", Fail, "blocked", nil},
		{"lost reads", func(s []Sighting) { s[1].Metrics["stemedb_audit_lines_dropped_total"] = 10 }, "audit", Warn, "audit-file since it started: 10", nil},
		{"many claims", func(s []Sighting) { s[1].Health.AssertionsCount = 80_000_000 }, "size", Warn, "holds 80 million claims", nil},
		{"a disk that hangs", func(s []Sighting) {
			s[0].Metrics["stemedb_disk_unavailable"], s[0].Metrics["stemedb_disk_write_waiting_seconds"] = 1, 12.34
		}, "disk", Fail, "waits for 12.3 s", nil},
		{"another's disk hangs", func(s []Sighting) { s[0].Cluster.Members[1].Disk = "unavailable" }, "members", Fail, "takes part in nothing", nil},
		{"another's disk hangs, of which the quorum has less", func(s []Sighting) { s[0].Cluster.Members[1].Disk = "unavailable" }, "quorum", Fail, "2 of 3 voters", nil},
		{"an embedding service works", func(s []Sighting) {
			s[0].Metrics[`stemedb_search_embedding_state{state="ok"}`], s[0].Metrics["stemedb_search_embedding_model_changes_total"] = 1, 2
		}, "embedding", OK, "since the node started: 2", nil},
		{"it refuses the key", func(s []Sighting) {
			s[0].Metrics[`stemedb_search_embedding_state{state="unauthorized"}`], s[0].Metrics["stemedb_search_unembedded_questions"] = 1, 12
		}, "embedding", Warn, "credentials; 12 of", nil},
		{"it refuses texts", func(s []Sighting) { s[0].Metrics["stemedb_search_refused_questions"] = 3 }, "embedding", Warn, "words only: 3", nil},
		{"no metrics", func(s []Sighting) { s[0].Metrics = nil }, "disk", Warn, "metrics", nil},
		{"a stranger", func(s []Sighting) { s[0].Cluster.Members[1].Suffrage = "none" }, "members", Warn, "no member", nil},
		{"not asked", func(s []Sighting) { s[2].Health.Node = "n9" }, "members", Warn, "not examined", nil},
		{"a closed port", func([]Sighting) {}, "ports", Warn, "n1:18182", map[port]string{{"n1", "node-to-node", "n1:18182"}: "refused"}},
	} {
		seen := healthy()
		tc.change(seen)
		d := diagnose(seen, tc.closed, diagnosed)
		found := false
		for _, f := range d {
			found = found || f.Check == tc.check && f.Verdict == tc.verdict && strings.Contains(f.Detail, tc.detail)
			if (f.Verdict != OK) != (f.Fix != "") {
				t.Errorf("%s: %+v: what to do goes with what is wrong", tc.what, f)
			}
		}
		if !found {
			t.Errorf("%s: no %s of %s with %q in %+v", tc.what, tc.verdict, tc.check, tc.detail, d)
		}
		if got := d.Worst(); tc.verdict == Fail && got != Fail || tc.what == "all is well" && got != OK {
			t.Errorf("%s: the worst verdict is %s", tc.what, got)
		}
	}
	if d := diagnose([]Sighting{{URL: "http://n1", Err: "refused"}}, nil, diagnosed); d.Worst() != Fail {
		t.Errorf("no node at all: %+v", d)
	}
}

// The cluster takes some seconds to miss a node that was killed.
func TestAMemberThatHasJustFailedToAnswerIsNeitherCountedNorAskedFor(t *testing.T) {
	for _, tc := range []struct {
		address, url, quorum, verdict string
		askedFor                      bool
	}{
		{"n3:18180", "https://n3:18180", "2 of 3 voters answer, 2 must: 0 more may be lost; n3 did not answer", Warn, false},
		{"127.0.0.1:18180", "http://localhost:18180/", "2 of 3", Warn, false},
		{"n3:18180", "https://n3:18181", "3 of 3", OK, true},
	} {
		seen := healthy()
		seen[0].Cluster.Members[2].HTTPAddr, seen[2] = tc.address, Sighting{URL: tc.url, Err: "refused"}
		askedFor := false
		for _, f := range diagnose(seen, nil, diagnosed) {
			askedFor = askedFor || f.Detail == NotExamined
			if f.Check == "quorum" && (f.Verdict != tc.verdict || !strings.HasPrefix(f.Detail, tc.quorum)) {
				t.Errorf("%s: %+v", tc.url, f)
			}
		}
		if askedFor != tc.askedFor {
			t.Errorf("%s: the URL of n3 is asked for: %v", tc.url, askedFor)
		}
	}
}

func TestNodesThatWaitForAClusterGetNoAdviceOnItsQuorumOrFormat(t *testing.T) {
	seen := healthy()
	for i := range seen {
		seen[i].Cluster = &v1.Cluster{Node: seen[i].Health.Node, CommandFormat: &v1.CommandFormat{Current: 1, Possible: 7}}
	}
	var problems []string
	for _, f := range diagnose(seen, nil, diagnosed) {
		if f.Verdict != OK {
			problems = append(problems, f.Verdict+": "+f.Detail)
		}
	}
	if got := strings.Join(problems, "\n"); got != "fail: none of these nodes belongs to a cluster yet" {
		t.Error(got)
	}
}
