package clustertest

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/dashboards"
	"github.com/stemedb/stemedb/tests/testkit/ballast"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/relay"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// prometheusProgram is where scripts/debian-programs.sh puts it.
const prometheusProgram = "../../.cache/debian/prometheus/root/usr/bin/prometheus"

const needsTools = "the dashboards need Prometheus and Grafana's package: run make test-dashboards"

// monitor is a real Prometheus that scrapes a cluster and evaluates the alert rules.
type monitor struct {
	*Cluster
	url     string // "" if Prometheus or Grafana's package is not installed
	grafana *dashboards.Grafana
	panels  []dashboards.Panel
}

// monitored starts a Prometheus. It knows the nodes by other names than their ids, as it usually does.
func (c *Cluster) monitored() *monitor {
	c.t.Helper()
	m := &monitor{Cluster: c}
	_, err := os.Stat(prometheusProgram)
	if (err != nil || !dashboards.GrafanaInstalled()) && !suite.InCI() {
		return m
	}
	m.grafana = dashboards.StartGrafana(c.t)
	for _, name := range []string{"overview", "cluster"} {
		panels, err := dashboards.Panels("../../docs/grafana/stemedb-" + name + ".json")
		c.do(err)
		m.panels = append(m.panels, panels...)
	}
	rules, err := filepath.Abs("../../deploy/prometheus/rules.yml")
	c.do(err)
	config := fmt.Sprintf("global: {scrape_interval: 1s, evaluation_interval: 1s}\nrule_files: [%q]\nscrape_configs:\n- job_name: stemedb\n  static_configs:\n", rules)
	for _, n := range c.Nodes {
		config += fmt.Sprintf("  - {targets: [%q], labels: {instance: %q}}\n", strings.TrimPrefix(n.URL, "http://"), instance(n))
		// This stands for a second cluster, whose names no panel may show.
		config += fmt.Sprintf("  - {targets: [%q], labels: {instance: %q, cluster: other}}\n", strings.TrimPrefix(n.URL, "http://"), n.Name)
	}
	dir, address := c.t.TempDir(), fmt.Sprint("127.0.0.1:", c.reservePort())
	c.do(os.WriteFile(filepath.Join(dir, "prometheus.yml"), []byte(config), 0o600))
	prometheus := exec.CommandContext(c.t.Context(), prometheusProgram, "--config.file", filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", address, "--log.level", "error")
	prometheus.Stderr = c.t.Output()
	c.do(prometheus.Start())
	c.t.Cleanup(func() { _ = prometheus.Wait() })
	m.url = "http://" + address
	return m
}

func instance(n *Node) string { return "host-" + strings.TrimPrefix(n.Name, "node") }

// each is the pattern of a panel with a line for every node. What follows the name is given for some.
func (m *monitor) each(usual string, special map[*Node]string) string {
	var lines []string
	for _, n := range m.Nodes {
		shown, given := special[n]
		if !given {
			shown = usual
		}
		if shown != "" {
			lines = append(lines, instance(n)+shown)
		}
	}
	return strings.Join(lines, ", ")
}

// shows waits until the panels of both dashboards match the patterns for their titles, in which … is any
// text and # any number. meanwhile is called before each look. No query of any panel may fail then.
func (m *monitor) shows(t *testing.T, state string, want map[string]string, meanwhile func()) {
	t.Helper()
	if m.url == "" {
		t.Run(state, func(t *testing.T) { suite.Missing(t, needsTools) })
		return
	}
	var wrong string
	defer func() {
		if wrong != "" {
			t.Logf("%s: %s", state, wrong)
		}
	}()
	for title := range want {
		if !slices.ContainsFunc(m.panels, func(p dashboards.Panel) bool { return p.Title == title }) {
			t.Fatalf("there is no panel %q", title)
		}
	}
	looks := time.NewTicker(500 * time.Millisecond) // Prometheus has news only once a second
	defer looks.Stop()
	m.WaitFor("the dashboards show "+state, func() bool {
		<-looks.C
		if meanwhile != nil {
			meanwhile()
		}
		for _, p := range m.panels {
			pattern, wanted := want[p.Title]
			if !wanted || p.Type == "row" {
				continue
			}
			lines, err := m.grafana.Shows(t.Context(), p, m.url)
			expected := regexp.MustCompile("^" + strings.NewReplacer("…", ".*", "#", "[0-9.]+").Replace(regexp.QuoteMeta(pattern)) + "$")
			if got := strings.Join(lines, ", "); err != nil || !expected.MatchString(got) {
				wrong = fmt.Sprintf("%s shows %q (%v), want %q", p.Title, got, err, pattern)
				return false
			}
		}
		wrong = ""
		return true
	})
	for _, p := range m.panels {
		if p.Type == "row" {
			continue
		}
		lines, err := m.grafana.Shows(t.Context(), p, m.url)
		if err != nil || slices.ContainsFunc(lines, regexp.MustCompile(`node\d`).MatchString) {
			t.Errorf("%s: %s shows %q, %v", state, p.Title, lines, err)
		}
	}
}

// neverGreen fails if any panel shows a node in green.
func (m *monitor) neverGreen(t *testing.T, n *Node) {
	t.Helper()
	for _, p := range m.panels {
		if p.Type == "row" || p.Type == "timeseries" || !strings.Contains(string(p.FieldConfig), "green") {
			continue
		}
		lines, err := m.grafana.Shows(t.Context(), p, m.url)
		m.do(err)
		for _, line := range lines {
			if strings.Contains(line, instance(n)) && strings.HasSuffix(line, "(green)") {
				t.Fatalf("%s shows %q", p.Title, line)
			}
		}
	}
}

const (
	keepsUp    = ": keeps up (green)"
	isDown     = ": down (red)"
	leads      = ": leads (purple)"
	follows    = ": follows (blue)"
	someLag    = ": # …s"
	shadedDown = " is down: Yes"
)

func (m *monitor) showsHealthUnderLoad(t *testing.T) {
	t.Helper()
	leader, db, written := m.Leader(), m.Client(), 1000
	m.shows(t, "health under load", map[string]string{
		"Leader": instance(leader) + " (transparent)", "Firing alerts": "none (green)",
		"Keeping up": m.each(keepsUp, nil), "Keeping up over time": m.each(keepsUp, nil), "Snapshots being sent": "none",
		"Role": m.each(follows, map[*Node]string{leader: leads}), "Lag": m.each(someLag, nil),
		"Claims": "# (text)", "Failed requests": "none: 0 req/s", "Divergence": m.each(": 0", nil),
		"Writes and reads": "claims: # ops/s, reads: # ops/s, writes: # ops/s", "Write latency": "median: # …s, p99: # …s", "Read latency": "median: # …s, p99: # …s",
		"Failed syncs": m.each(": #", nil), "Age of the last backup": "none known (orange)", "Certificates expire in": "no certificates (gray)",
	}, func() {
		written++
		_, err := db.Assert(t.Context(), claimtest.Claim(written))
		m.do(err)
		_, err = db.Subjects(t.Context(), "", client.Query{Limit: 1})
		m.do(err)
	})
}

func (m *monitor) showsADeadNode(t *testing.T, leader, dead *Node) {
	t.Helper()
	down, lag := map[*Node]string{dead: isDown}, m.each(someLag, map[*Node]string{dead: shadedDown})
	m.shows(t, "a dead node", map[string]string{
		"Leader": instance(leader) + " (transparent)", "Keeping up": m.each(keepsUp, down), "Keeping up over time": m.each(keepsUp, down),
		"Role": m.each(follows, map[*Node]string{leader: leads, dead: isDown}), "Lag": lag,
	}, nil)
}

func (m *monitor) showsADivergedNode(t *testing.T, diverged, dead *Node) {
	t.Helper()
	state := m.each(keepsUp, map[*Node]string{diverged: ": diverged (red)", dead: isDown})
	m.shows(t, "a diverged node", map[string]string{
		"Keeping up": state, "Keeping up over time": state,
		"Firing alerts": "…StemedbDivergence… (red)…", "Divergence": "…" + instance(diverged) + ": 1…",
		"Recent troubles": "…divergence (orange)…",
	}, nil)
}

func (m *monitor) showsNoQuorum(t *testing.T, survivor *Node) {
	t.Helper()
	state := m.each(isDown, map[*Node]string{survivor: ": no quorum (red)"})
	m.shows(t, "no quorum", map[string]string{
		"Leader": "no leader (red)", "Keeping up": state, "Keeping up over time": state,
		"Role": m.each(isDown, map[*Node]string{survivor: ": no leader (orange)"}), "Lag": m.each(shadedDown, map[*Node]string{survivor: ": # …"}),
	}, nil)
}

// showsOnly waits until one node is shown in a state and the others keep up, and until some other panels match.
func (m *monitor) showsOnly(t *testing.T, n *Node, state string, others map[string]string, meanwhile func()) {
	t.Helper()
	all := m.each(keepsUp, map[*Node]string{n: ": " + state})
	want := map[string]string{"Keeping up": all, "Keeping up over time": all}
	maps.Copy(want, others)
	m.shows(t, state, want, meanwhile)
	m.neverGreen(t, n)
}

// One follower returns over a slow link and needs a snapshot. It then loses the other follower, falls
// behind, and is cut off altogether.
func TestTheDashboardsShowSlowAndCutOffNodes(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	if !dashboards.GrafanaInstalled() {
		suite.Missing(t, needsTools)
	}
	t.Parallel()
	c := startRelayed(t, map[string]string{"trailing-logs": "1"})
	m := c.monitored()
	if m.url == "" {
		suite.Missing(t, needsTools)
	}
	leader, far := c.Leader(), c.Followers()[0]
	link := func(l relay.Link) (heal func()) {
		fault, heal := context.WithCancel(t.Context())
		c.network.Shape(fault, l, slices.Index(c.Nodes, far)+1, 1, 2, 3)
		return heal
	}
	// The link needs more than a minute for this, so the state lasts until it has been seen.
	slow := relay.Link{Rate: 30_000, RoundTrip: 50 * time.Millisecond}
	storeMuch := func(prefix string) {
		claims, err := ballast.Claims(prefix, 3<<20, claimtest.Key(1))
		c.do(err)
		_, err = c.Client(leader).AssertBatch(t.Context(), claims)
		c.do(err)
	}

	c.Kill(far)
	storeMuch("missed")
	for i := range 3 {
		c.Write(10+i, 1, leader)
	}
	for _, n := range others(c.Cluster, far) {
		must(c.Cluster, n, "snapshot", n.Name)
	}
	m.shows(t, "a dead node", map[string]string{"Keeping up": m.each(keepsUp, map[*Node]string{far: isDown})}, nil)
	heal := link(slow)
	c.do(far.Start())
	// A node's lag begins at 0 when it starts, but that must not make it green.
	m.showsOnly(t, far, "gets a snapshot (orange)", map[string]string{"Snapshots being sent": instance(far) + ": #%"}, func() { m.neverGreen(t, far) })
	heal()
	m.shows(t, "a node that has caught up", map[string]string{"Keeping up": m.each(keepsUp, nil), "Snapshots being sent": "none"}, nil)

	// Both followers keep up, but they could not elect a leader between them.
	apart := c.hold(func(sent relay.Message) bool { return !c.at(sent.From, leader) && !c.at(sent.To, leader) })
	m.shows(t, "followers that do not reach each other", map[string]string{"Keeping up": m.each(": not healthy (orange)", map[*Node]string{leader: keepsUp})}, nil)
	apart()

	defer link(slow)()
	storeMuch("late")
	lag := m.each(someLag, nil)
	m.showsOnly(t, far, "behind (orange)", map[string]string{"Lag": lag}, nil)

	defer link(relay.Link{Down: true})()
	m.showsOnly(t, far, "cut off (red)", map[string]string{"Lag": lag}, func() { m.neverGreen(t, far) })
}
