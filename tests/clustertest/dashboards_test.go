package clustertest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/dashboards"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// prometheusProgram is where scripts/debian-programs.sh puts it.
const prometheusProgram = "../../.cache/debian/prometheus/root/usr/bin/prometheus"

// monitor is a real Prometheus that scrapes a cluster and evaluates the alert rules.
type monitor struct {
	*Cluster
	url    string // "" if there is no Prometheus
	panels []dashboards.Panel
}

// monitored starts a Prometheus. It knows the nodes by other names than their ids, as it usually does.
func (c *Cluster) monitored() *monitor {
	c.t.Helper()
	m := &monitor{Cluster: c}
	if _, err := os.Stat(prometheusProgram); err != nil && os.Getenv("CI") == "" {
		return m
	}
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
		t.Run(state, func(t *testing.T) { t.Skip("the dashboards need Prometheus: run scripts/debian-programs.sh") })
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
	m.WaitFor("the dashboards show "+state, func() bool {
		if meanwhile != nil {
			meanwhile()
		}
		for _, p := range m.panels {
			pattern, wanted := want[p.Title]
			if !wanted || p.Type == "row" {
				continue
			}
			lines, err := p.Shows(t.Context(), m.url)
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
		if lines, err := p.Shows(t.Context(), m.url); err != nil || slices.ContainsFunc(lines, regexp.MustCompile(`node\d`).MatchString) {
			t.Errorf("%s: %s shows %q, %v", state, p.Title, lines, err)
		}
	}
}

const (
	keepsUp = ": keeps up (green)"
	isDown  = ": down (red)"
)

func (m *monitor) showsHealthUnderLoad(t *testing.T) {
	t.Helper()
	leader, db, written := m.Leader(), m.Client(), 1000
	m.shows(t, "health under load", map[string]string{
		"Leader": instance(leader) + " (green)", "Nodes up": m.each(": up (green)", nil), "Firing alerts": "none (green)",
		"Keeping up": m.each(keepsUp, nil), "Converged": m.each(keepsUp, nil), "Digest": m.each(": agrees (green)", nil),
		"Role": m.each(": follows (blue)", map[*Node]string{leader: ": leads (green)"}), "Lag": m.each(": #", nil), "Lag in seconds": m.each(": #", nil),
		"Claims": "claims: # (text)", "Reads": "subjects: #", "Refused writes": "none: 0", "Divergence": m.each(": 0", nil),
		"Failed syncs": "host-1: disk: 0, host-1: reports: #, …", "Age of the last backup": "backup: none known (orange)", "Certificates expire in": "no certificates",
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
	down, lag := map[*Node]string{dead: isDown}, m.each(": #", map[*Node]string{dead: " is down: 1"})
	m.shows(t, "a dead node", map[string]string{
		"Leader": instance(leader) + " (green)", "Nodes up": m.each(": up (green)", down), "Keeping up": m.each(keepsUp, down), "Converged": m.each(keepsUp, down),
		"Role": m.each(": follows (blue)", map[*Node]string{leader: ": leads (green)", dead: isDown}), "Digest": m.each(": agrees (green)", down),
		"Lag": lag, "Lag in seconds": lag,
	}, nil)
}

func (m *monitor) showsADivergedNode(t *testing.T, diverged, dead *Node) {
	t.Helper()
	state := m.each(keepsUp, map[*Node]string{diverged: ": diverged (red)", dead: isDown})
	m.shows(t, "a diverged node", map[string]string{
		"Keeping up": state, "Converged": state, "Digest": m.each(": agrees (green)", map[*Node]string{diverged: ": differs (red)", dead: isDown}),
		"Firing alerts": "…StemedbDivergence " + instance(diverged) + " (red)…", "Divergence": "…" + instance(diverged) + ": 1…",
	}, nil)
}

func (m *monitor) showsNoQuorum(t *testing.T, survivor *Node) {
	t.Helper()
	state := m.each(isDown, map[*Node]string{survivor: ": no quorum (red)"})
	m.shows(t, "no quorum", map[string]string{
		"Leader": "no leader (red)", "Nodes up": m.each(isDown, map[*Node]string{survivor: ": up (green)"}), "Keeping up": state, "Converged": state,
		"Role": m.each(isDown, map[*Node]string{survivor: ": no leader (orange)"}), "Lag": m.each(" is down: 1", map[*Node]string{survivor: ": #"}),
	}, nil)
	if m.url == "" {
		return
	}
	for _, p := range m.panels {
		if lines, _ := p.Shows(t.Context(), m.url); p.Title == "Leader changes" && strings.Contains(fmt.Sprint(lines), ".") {
			t.Errorf("elections are counted as %q", lines)
		}
	}
}
