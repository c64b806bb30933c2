package doctor

import (
	"fmt"
	"maps"
	"math"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// The verdicts of doctor.
const (
	OK   = "ok"
	Warn = "warn"
	Fail = "fail"
)

// The bounds of doctor.
const (
	skewWarn   = 2 * time.Second
	skewFail   = time.Minute
	expiryWarn = 30 * 24 * time.Hour
	syncWarn   = 0.02 // seconds, mean of the log's fdatasync
	syncFail   = 0.2
)

const (
	useAnotherKey = "give a valid --api-key that may read and is not restricted to a prefix"
	beItsUser     = "run this on the node's machine, as the node's user or as root"
)

// Finding is what doctor says of one thing.
type Finding struct {
	Check   string `json:"check"`
	About   string `json:"about,omitempty"` // a node
	Verdict string `json:"verdict"`
	Detail  string `json:"detail"`
	Fix     string `json:"fix,omitempty"`
	// Unknown marks the warning that a check has no recent data.
	Unknown bool `json:"unknown,omitempty"`
}

// Diagnosis collects findings.
type Diagnosis []Finding

func (d *Diagnosis) add(check, about, verdict, fix, format string, args ...any) {
	if verdict == OK {
		fix = ""
	}
	*d = append(*d, Finding{Check: check, About: about, Verdict: verdict, Detail: fmt.Sprintf(format, args...), Fix: fix})
}

// unknown says why a check has nothing to judge by.
func (d *Diagnosis) unknown(check, about, fix, format string, args ...any) {
	*d = append(*d, Finding{Check: check, About: about, Verdict: Warn, Detail: "unknown: " + fmt.Sprintf(format, args...), Fix: fix, Unknown: true})
}

// diagnose judges what was seen.
func diagnose(seen []Sighting, closed map[port]string, now time.Time) Diagnosis {
	var d Diagnosis
	var views []*v1.Cluster
	for i := range seen {
		s := &seen[i]
		d.node(s, now)
		if s.Health == nil {
			continue
		}
		if s.Cluster != nil {
			views = append(views, s.Cluster)
		}
		d.exposure(s)
		d.certificates(s, now)
		d.disk(s)
		d.space(s)
		d.purge(s)
		d.aside(s)
		d.auditFile(s)
		d.embedding(s)
		d.keys(s)
	}
	d.clocks(seen)
	if len(views) == 0 && slices.ContainsFunc(seen, func(s Sighting) bool { return s.keyProblem != "" }) {
		d.add("cluster", "", Fail, useAnotherKey, "leader, quorum and members were not examined, because the API key was not accepted")
		return d
	}
	if len(views) == 0 && slices.ContainsFunc(seen, func(s Sighting) bool { return s.userRefused }) {
		d.add("cluster", "", Fail, beItsUser, "leader, quorum and members were not examined, because this user was not let in")
		return d
	}
	if len(views) == 0 {
		fix := "start the nodes, and give the --url of each"
		if slices.ContainsFunc(seen, func(s Sighting) bool { return s.cutOff() }) {
			fix = reachPeers
		}
		d.add("cluster", "", Fail, fix, "no node reports on the cluster")
		return d
	}
	if !slices.ContainsFunc(views, hasVoters) {
		d.add("cluster", "", Fail, "start the nodes that the checks of readiness name, or after a restore the restored node",
			"none of these nodes belongs to a cluster yet")
		return d
	}
	d.leader(views)
	if outage, lost := lostQuorum(seen, views); lost {
		return append(Diagnosis{outage}, d.causesOfOutage()...)
	}
	d.members(views, seen)
	d.unseen(seen, views[0])
	d.obstacles(seen)
	d.backups(seen, now)
	d.size(seen)
	d.expiry(seen)
	d.settings(seen)
	for _, p := range slices.SortedFunc(maps.Keys(closed), func(a, b port) int { return strings.Compare(a.address, b.address) }) {
		d.add("ports", p.node, Warn, "open it between the nodes, if they cannot reach it either; from elsewhere it need not be open",
			"the %s port %s cannot be reached from here: %s", p.use, p.address, closed[p])
	}
	if len(closed) == 0 {
		d.add("ports", "", OK, "", "the node-to-node and gossip ports of the live members can be reached from here over TCP")
	}
	return d
}

func hasVoters(c *v1.Cluster) bool {
	_, voters, _ := Quorum(c)
	return voters > 0
}

// node judges whether one serves.
func (d *Diagnosis) node(s *Sighting, now time.Time) {
	if s.Health == nil {
		fix := "start the node, or correct the URL, --ca or network"
		if !s.CertificateEnds.IsZero() && s.CertificateEnds.Before(now) {
			fix = renewCertificate
		}
		d.add("answer", s.URL, Fail, fix, "%s", s.Err)
		return
	}
	verdict, fix := OK, "see its log, and the checks of readiness"
	if s.Health.Status != "ok" {
		verdict = Fail
	}
	if s.cutOff() {
		fix = s.peersFix()
	} else if s.Health.Status == v1.HealthRecovering {
		fix = "nothing, unless it goes on: the checks of readiness say what it lacks"
	}
	d.add("status", s.Health.Node, verdict, fix, "%s, %s", s.Health.Status, orNone(s.Health.Role))
	if s.userRefused {
		d.add("access", s.Health.Node, Warn, beItsUser, "it serves only its own user and root")
	} else if s.keyProblem != "" {
		d.add("access", s.Health.Node, Warn, useAnotherKey, "%s", s.keyProblem)
	} else if s.Cluster == nil && !s.recovering() {
		d.add("status", s.Health.Node, Warn, "see its log", "it does not report on the cluster: %s", s.Err)
	}
	for _, c := range s.Ready.Checks {
		if !c.OK && c.Name == peersCheck {
			d.add(peersCheck, s.Health.Node, Fail, s.peersFix(), "%s", c.Detail)
		} else if !c.OK {
			d.add("ready", s.Health.Node, Fail, "the detail says what to do", "%s: %s", c.Name, c.Detail)
		}
	}
}

// exposure judges who can ask and listen.
func (d *Diagnosis) exposure(s *Sighting) {
	verdict := Fail
	if loopback(s.URL) {
		verdict = Warn
	}
	switch {
	case s.Open:
		d.add("authentication", s.Health.Node, verdict, "give every node root-api-key, and do not set auth-enabled to false", "it answers without an API key: whoever it lets in may read and write")
	case s.userRefused:
		d.add("authentication", s.Health.Node, verdict, "give every node root-api-key, and do not set auth-enabled to false",
			"it checks no API keys: its own user and root may read and write, and it refuses other users such as this one")
	case s.openUnknown != "":
		d.unknown("authentication", s.Health.Node, "ask again when the node serves requests", "%s", s.openUnknown)
	default:
		d.add("authentication", s.Health.Node, OK, "", "it demands an API key")
	}
	if strings.HasPrefix(s.URL, "http://") && !loopback(s.URL) {
		d.add("encryption", s.Health.Node, Warn, "set http-tls-cert and http-tls-key, or put a proxy in front", "HTTP is not encrypted on the way to %s", s.URL)
	}
	if s.Metrics != nil && !slices.ContainsFunc(slices.Collect(maps.Keys(s.Metrics)), func(k string) bool { return strings.HasPrefix(k, certificateMetric+`{use="cluster"`) }) {
		d.add("encryption", s.Health.Node, Warn, "set tls-cert, tls-key and tls-ca on every node, unless the network between them is private", "connections between the nodes are not encrypted")
	}
}

// loopback tells whether a URL leads to this machine only.
func loopback(endpoint string) bool {
	u, err := url.Parse(endpoint)
	if err != nil {
		return false
	}
	ip := net.ParseIP(u.Hostname())
	return u.Hostname() == "localhost" || ip != nil && ip.IsLoopback()
}

const (
	certificateMetric = "stemedb_certificate_expiry_timestamp_seconds"
	renewCertificate  = "renew the certificate with `stemedb prepare` and `stemedb setup`, or by hand with `stemedb certs node --force`"
)

func (d *Diagnosis) certificates(s *Sighting, now time.Time) {
	ends := map[string]time.Time{}
	if !s.CertificateEnds.IsZero() {
		ends["the one that HTTPS shows"] = s.CertificateEnds
	}
	for name, v := range s.Metrics {
		if use, ok := strings.CutPrefix(name, certificateMetric+`{use="`); ok {
			ends["use "+strings.TrimSuffix(use, `"}`)] = time.Unix(int64(v), 0)
		}
	}
	for _, which := range slices.Sorted(maps.Keys(ends)) {
		verdict, left := OK, ends[which].Sub(now)
		switch {
		case left <= 0:
			verdict = Fail
		case left < expiryWarn:
			verdict = Warn
		}
		d.add("certificate", s.Health.Node, verdict, renewCertificate, "%s is valid until %s", which, ends[which].UTC().Format(time.DateOnly))
	}

	for _, use := range []string{"cluster", "http"} {
		if s.Metrics[`stemedb_certificate_unusable{use="`+use+`"}`] > 0 {
			d.add("certificate", s.Health.Node, Warn, "correct the files before the node restarts; its log says what is wrong",
				"the %s certificate on disk cannot be loaded, or would be refused", use)
		}
	}
}

func (d *Diagnosis) disk(s *Sighting) {
	if s.Metrics == nil && s.recovering() {
		return
	}
	if s.Metrics == nil {
		fix := "see its log, and the checks of readiness"
		if s.metricsHidden {
			fix = "ask the nodes themselves: a proxy keeps /metrics back"
		} else if s.metricsDenied {
			fix = "give an --api-key that may read metrics"
		}
		d.unknown("disk", s.Health.Node, fix, "its metrics could not be read, so its space and its node-to-node certificate were not checked either")
		return
	}
	if s.Metrics["stemedb_disk_unavailable"] == 1 {
		d.add("disk", s.Health.Node, Fail, "docs/runbooks/disk-hung.md", "it hangs or fails: a write waits for %.1f s, and the node is cut off from the others",
			s.Metrics["stemedb_disk_write_waiting_seconds"])
		return
	}
	count := s.Metrics["stemedb_log_store_sync_seconds_count"]
	if count == 0 { // a node that has had nothing to write needs no attention
		d.add("disk", s.Health.Node, OK, "", "its speed is not measured yet, because nothing was written since the node started; the index uses %s", quantity(s.Metrics["stemedb_index_disk_bytes"]))
		return
	}
	mean, verdict := s.Metrics["stemedb_log_store_sync_seconds_sum"]/count, OK
	switch {
	case mean >= syncFail:
		verdict = Fail
	case mean >= syncWarn:
		verdict = Warn
	}
	d.add("disk", s.Health.Node, verdict, "every write waits for this: use a local SSD, and nothing else that writes much on it",
		"a write to the raft log takes %.1f ms on average, its sync included; the index uses %s", 1000*mean, quantity(s.Metrics["stemedb_index_disk_bytes"]))
}

// quantity writes bytes for people.
func quantity(b float64) string { return fmt.Sprintf("%.1f MiB", b/(1<<20)) }

// aside reports data that a node has set aside.
func (d *Diagnosis) aside(s *Sighting) {
	if folders := s.Metrics["stemedb_data_aside_folders"]; folders > 0 {
		d.add("data set aside", s.Health.Node, Warn, "take in what only it has: docs/runbooks/divergence.md", "it was rebuilt from the others, and keeps what it had before in %.0f folders aside-* of its data directory", folders)
	}
}

// auditFile reports reads that are missing from the file for a log collector.
func (d *Diagnosis) auditFile(s *Sighting) {
	if lost := s.Metrics["stemedb_audit_lines_dropped_total"]; lost > 0 {
		d.add("audit", s.Health.Node, Warn, "see its log and the file's disk, and take the reads of each gap from the node's own audit log: docs/operate/audit.md",
			"reads that are missing from its audit-file since it started: %.0f", lost)
	}
}

// clocks compares the nodes with each other and with this machine.
func (d *Diagnosis) clocks(seen []Sighting) {
	if !slices.ContainsFunc(seen, func(s Sighting) bool { return s.Health != nil }) {
		return // there is no clock to compare with
	}

	lowest, highest := time.Duration(math.MaxInt64), time.Duration(math.MinInt64)
	var fast, slow string
	note := func(name string, ahead time.Duration) {
		if ahead < lowest {
			lowest, slow = ahead, name
		}
		if ahead > highest {
			highest, fast = ahead, name
		}
	}
	note("this machine", 0)
	for _, s := range seen {
		if s.Health != nil {
			note(s.Health.Node, s.Ahead)
		}
	}
	for _, s := range seen {
		if s.Metrics["stemedb_clock_far"] != 1 {
			continue
		}
		off, where := s.Metrics["stemedb_clock_ahead_seconds"], "ahead of"
		if off < 0 {
			where = "behind"
		}
		d.add("clocks", s.Health.Node, Fail, "docs/runbooks/clock.md", "its clock is %.0f s %s the cluster's time: it leads only if no other voter can", math.Abs(off), where)
	}
	d.logTime(seen)

	verdict, skew := OK, (highest - lowest).Round(100*time.Millisecond)
	switch {
	case skew > skewFail:
		verdict = Fail
	case skew > skewWarn:
		verdict = Warn
	}

	detail := fmt.Sprintf("the clocks differ by %v (to about a second); %s is ahead of %s", skew, fast, slow)
	if skew == 0 {
		detail = "the clocks agree (to about a second)"
	}
	d.add("clocks", "", verdict, "run NTP on every machine: claims dated more than 5 minutes ahead of the nodes are refused, and commits are dated by the leader",
		"%s", detail)
}

// logTime reports a log whose time is ahead of the clock. All nodes have the same log, so it does that once.
func (d *Diagnosis) logTime(seen []Sighting) {
	const bound = 10 // seconds, above which a node refuses reads

	seconds := 0.0
	for _, s := range seen {
		seconds = max(seconds, s.Metrics["stemedb_clock_log_ahead_seconds"])
	}
	if seconds > bound {
		d.add("clocks", "", Warn, "docs/runbooks/clock.md says what ends it",
			"the log's time is %.0f s ahead of the cluster's clock: recent times are refused in known_at, diffs and restores", seconds)
	}
}

// leader judges whether all who answer follow the same one.
func (d *Diagnosis) leader(views []*v1.Cluster) {
	leaders, clusters := map[string]bool{}, map[string]bool{}
	for _, c := range views {
		leaders[orNone(c.Leader)], clusters[c.ClusterID] = true, true
	}
	names := strings.Join(slices.Sorted(maps.Keys(leaders)), ", ")
	if len(clusters) > 1 {
		d.add("cluster", "", Fail, "give the --url of nodes of one cluster; if they should be one, each keeps its data: docs/runbooks/quorum-lost.md", "the nodes belong to %d clusters", len(clusters))
	}
	verdict := OK
	if len(leaders) > 1 || leaders[orNone("")] {
		verdict = Fail
	}
	fix := "start the voters that are missing; what the others wait for is in their readiness; if a majority is gone for good: docs/runbooks/quorum-lost.md"
	if len(views) == 1 && IsSingle(views[0]) {
		fix = "its readiness says what this node waits for; docs/runbooks/no-leader.md"
	}
	d.add("leader", "", verdict, fix, "%s, according to %d of the nodes", names, len(views))
}

// members judges the members as the leader sees them, if it answers, or else as a node that hears it does.
func (d *Diagnosis) members(views []*v1.Cluster, seen []Sighting) {
	c := views[0]
	for _, v := range views {
		if v.Node == v.Leader || c.Leader == "" && v.Leader != "" {
			c = v
		}
	}
	versions := map[string]bool{}
	var silent []string // voters that the cluster may not have missed yet
	for _, m := range c.Members {
		if m.Suffrage == "none" {
			d.add("members", m.Node, Warn, "if it was removed, stop it; if it should join, see its log", "it gossips and is no member")
			continue
		}
		if m.Version != "" {
			versions[m.Version] = true
		} else {
			d.unknown("versions", m.Node, "start it, and open its gossip port between the nodes", "%s has not heard from it by gossip", c.Node)
		}
		if takesPart(m) && failedAt(seen, m) {
			silent = append(silent, m.Node)
		}
		switch {
		case m.State != "alive" && Answers(m):
			d.add("members", m.Node, Warn, "open its gossip port between the nodes, for TCP and UDP", "this %s takes part in the cluster, but gossip does not reach it", m.Suffrage)
		case m.State != "alive":
			d.add("members", m.Node, Warn, "start it; if it is gone for good, start an empty machine under its name, or `stemectl cluster remove` it", "this %s has the state %s", m.Suffrage, m.State)
		case Compared(m) && !m.DigestAgrees:
			d.add("digest", m.Node, Fail, "nothing, unless it goes on: the node that differs from the cluster is rebuilt from the others, and its readiness says what it waits for: docs/runbooks/divergence.md", "its state differs from that of %s at the same log index", c.Node)
		case m.Disk == "unavailable":
			d.add("members", m.Node, Fail, "docs/runbooks/disk-hung.md", "its disk hangs or fails, and it takes part in nothing")
		case m.Recovering && c.CommandFormat != nil && c.CommandFormat.Possible > c.CommandFormat.Current:
			d.add("members", m.Node, Warn, "see its own readiness: an upgraded node may need `stemectl cluster raise-format`", "it serves no data, and the cluster still writes command format %d", c.CommandFormat.Current)
		case m.Recovering:
			d.add("members", m.Node, Warn, "nothing, unless it goes on: its own readiness says what it lacks", "it is recovering, and answers when it has caught up, which it does by itself")
		case !Answers(m):
			d.add("members", m.Node, Warn, "see that it runs, and that the leader can reach its node-to-node port", "this %s does not answer the leader's heartbeats", m.Suffrage)
		case m.Disk == "low":
			d.add("members", m.Node, Warn, "free some space, or enlarge the file system: docs/runbooks/disk-space.md", "it is low on disk space, so writes cannot depend on it")
		case Problem(m) != "":
			d.add("lag", m.Node, Warn, "look at its disk, CPU and network", "it %s; its lag is %.1f s", Problem(m), m.LagSeconds)
		}
		d.transfer(m)
	}
	d.scaledAway(c)
	d.quorum(c, views, silent)
	verdict := OK
	if len(versions) > 1 {
		verdict = Warn
	}
	d.add("versions", "", verdict, "finish the upgrade: nodes of different versions are for its duration only", "%s", strings.Join(slices.Sorted(maps.Keys(versions)), ", "))
	d.format(c.CommandFormat)
	d.comparisons(c, views)
	d.packets(views)
	d.agreement(c)
}

// examined tells whether a member has answered at one of the URLs.
func examined(seen []Sighting, m v1.Member) bool {
	return slices.ContainsFunc(seen, func(s Sighting) bool { return s.Health != nil && s.Health.Node == m.Node })
}

// failedAt tells whether a member was asked at its own address in vain, and has answered at no other.
func failedAt(seen []Sighting, m v1.Member) bool {
	own := &url.URL{Scheme: "http", Host: m.HTTPAddr}
	return !examined(seen, m) && slices.ContainsFunc(seen, func(s Sighting) bool {
		asked, err := url.Parse(s.URL)
		return s.Health == nil && err == nil && asked.Port() == own.Port() &&
			(asked.Hostname() == own.Hostname() || asked.Hostname() == "localhost" && loopback(own.String()))
	})
}

// format says whether the cluster version is waiting to be raised.
func (d *Diagnosis) format(f *v1.CommandFormat) {
	if f == nil {
		return
	}
	if f.Possible == 0 {
		d.unknown("format", "", "start the members that are missing, or remove them", "the cluster writes command format %d, but not every member has told which ones it understands", f.Current)
		return
	}
	verdict := OK
	if f.Possible > f.Current {
		verdict = Warn
	}
	d.add("format", "", verdict, "when the new version has proved itself: `stemectl cluster raise-format`", "the cluster writes command format %s", FormatText(f))
}

// agreement says that digests and lags are well, if they are.
func (d *Diagnosis) agreement(c *v1.Cluster) {
	checks := []string{"digest"}
	if !slices.ContainsFunc(c.Members, func(m v1.Member) bool { return Answers(m) && Problem(m) != "" }) && c.Leader != "" {
		checks = append(checks, "lag")
	}
	for _, check := range checks {
		if !slices.ContainsFunc(*d, func(f Finding) bool { return f.Check == check }) {
			d.add(check, "", OK, "", "in order on all live members, as %s sees them", c.Node)
		}
	}
}

// NotExamined is the detail of the finding on a live member of which there is no Sighting.
const NotExamined = "it was not examined itself"

// unseen names the live members that nobody asked.
func (d *Diagnosis) unseen(seen []Sighting, c *v1.Cluster) {
	for _, m := range c.Members {
		if Answers(m) && m.Suffrage != "none" && !examined(seen, m) && !failedAt(seen, m) {
			d.add("members", m.Node, Warn, "give its --url too, such as that of "+m.HTTPAddr, NotExamined)
		}
	}
}

// Worst is the worst verdict.
func (d Diagnosis) Worst() string {
	worst := OK
	for _, f := range d {
		if f.Verdict == Fail || worst == OK {
			worst = f.Verdict
		}
		if worst == Fail {
			break
		}
	}
	return worst
}

// holdings says how much of the log each node that answers has.
func holdings(views []*v1.Cluster) string {
	var held []string
	for _, v := range views {
		held = append(held, fmt.Sprintf("%s has applied the log up to entry %d", v.Node, v.AppliedIndex))
	}
	return strings.Join(held, ", ")
}
