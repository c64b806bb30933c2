package clustertest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/dashboards"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/relay"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// span is the range in which a panel's value must come to lie.
type span struct{ least, most float64 }

var (
	// aboutZero is well below what the timers of probes and reports would add.
	aboutZero = span{0, 0.08}
	positive  = span{1e-9, 1e6}
)

// plotted returns the values of a panel by their legends, with rates over a window.
func (m *monitor) plotted(title string, window time.Duration) (map[string]float64, error) {
	values := map[string]float64{}
	for _, target := range m.panels[slices.IndexFunc(m.panels, func(p dashboards.Panel) bool { return p.Title == title })].Targets {
		found, err := dashboards.Ask(m.t.Context(), m.url, strings.ReplaceAll(target.Expr, "$__rate_interval", fmt.Sprint(window.Milliseconds(), "ms")))
		if err != nil {
			return nil, err
		}
		for _, series := range found {
			values[strings.TrimSuffix(target.Value(series, nil).Name, " of")] = series.Value
		}
	}
	return values, nil
}

// plots waits until three looks in a row find each series, named as in "Lag/host-1", in its span. A panel's name
// with "/" stands for no series at all. meanwhile is called before each look.
func (m *monitor) plots(state string, want map[string]span, meanwhile func()) {
	m.t.Helper()
	var wrong string
	defer func() {
		if wrong != "" {
			m.t.Logf("%s: %s", state, wrong)
		}
	}()

	looks := time.NewTicker(500 * time.Millisecond)
	defer looks.Stop()
	right := 0
	m.WaitFor("the dashboards plot "+state, func() bool {
		<-looks.C
		meanwhile()

		right++
		wrong = m.misplotted(want)
		if wrong != "" {
			right = 0
		}
		return right == 3
	})
}

// misplotted describes a series that is not in its span, if there is one.
func (m *monitor) misplotted(want map[string]span) string {
	for name, within := range want {
		title, legend, _ := strings.Cut(name, "/")
		values, err := m.plotted(title, 5*time.Second)
		value, there := values[legend]

		right := there && within.least <= value && value <= within.most
		if legend == "" {
			right = len(values) == 0
		}
		if err != nil || !right {
			return fmt.Sprintf("%s has %v (%v), want %q within %v", title, values, err, legend, within)
		}
	}
	return ""
}

// keepingUp are the series of a cluster in which these nodes have no lag.
func keepingUp(nodes ...*Node) map[string]span {
	want := map[string]span{"Convergence/median": aboutZero}
	for _, n := range nodes {
		want["Lag/"+instance(n)] = aboutZero
	}
	return want
}

// neverWaited fails if the plotted p99 of convergence since a time is as long as gossip takes to lose a node.
func (m *monitor) neverWaited(since time.Time) {
	m.t.Helper()
	values, err := m.plotted("Convergence", time.Since(since))
	if p99, there := values["p99"]; err != nil || !there || p99 > 2.56 {
		m.t.Errorf("commits have waited for a dead node: %v (%v)", values, err)
	}
}

// The waits end only when the values are right, so a slow machine makes the test longer and not wrong. Not
// parallel: it is about times.
func TestTheDashboardsPlotLagAndConvergenceInEachState(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	if !dashboards.GrafanaInstalled() {
		suite.Missing(t, needsTools)
	}
	c := startRelayed(t, map[string]string{"http-max-connections": strconv.Itoa(maxConnections), "raft-commit-interval": "10ms"})
	m := c.monitored()
	if m.url == "" {
		suite.Missing(t, needsTools)
	}

	written := 1000
	writeTo := func(n *Node) func() {
		db := c.newClient([]*Node{n}, client.WithAttempts(1))
		return func() {
			written++
			_, _ = db.Assert(t.Context(), claimtest.Claim(written)) // some states refuse it
		}
	}
	leader, near, far := c.Leader(), c.Followers()[0], c.Followers()[1]

	want := keepingUp(c.Nodes...)
	want["Failed requests/none"] = span{}
	m.plots("health", want, writeTo(leader))

	delete(want, "Convergence/median")
	want["Convergence/"] = span{}
	m.plots("health without writes", want, func() {})

	slow, heal := context.WithCancel(t.Context())
	c.network.Shape(slow, relay.Link{RoundTrip: 300 * time.Millisecond}, slices.Index(c.Nodes, far)+1, 1, 2, 3)
	want = keepingUp(leader, near)
	want["Lag/"+instance(far)] = span{0.3, 0.4}
	want["Convergence/median"] = span{0.15, 0.64} // the bucket of a one-way trip and a round trip
	m.plots("a slow follower", want, writeTo(leader))
	heal()

	want = keepingUp(c.Nodes...)
	want["Failed requests/overloaded"] = positive
	write := writeTo(leader)
	m.plots("an overload", want, func() {
		c.crowd(near)
		write()
	})

	backup, _ := createBackup(c.Cluster, filepath.Join(c.Dir, "backups"))
	killed := time.Now()
	c.Kill(leader)
	m.plots("a killed leader", keepingUp(near, far), writeTo(near))
	c.WaitFor("gossip has lost the leader", func() bool {
		_, there := ScrapeMetrics(t, near).Values[fmt.Sprintf("stemedb_sync_lag_seconds{peer=%q}", leader.Name)]
		return !there
	})
	m.plots("a leader that gossip has lost", keepingUp(near, far), writeTo(near))
	m.neverWaited(killed)

	c.Kill(far)
	want = map[string]span{"Lag/" + instance(near): {8, 1e6}, "Convergence/": {}, "Failed requests/no_leader": positive}
	survivor := c.newClient([]*Node{near}, client.WithAttempts(1))
	m.plots("no quorum", want, func() { _, _ = survivor.Subjects(t.Context(), "", client.Query{Limit: 1}) })

	c.KillAll()
	c.wipe()
	c.restored(backup)
	want = keepingUp(c.Nodes...)
	for _, n := range c.Nodes {
		want["Entries applied/"+instance(n)] = span{0.5, 100}
	}
	m.plots("a restored cluster", want, writeTo(near))
}

// crowd sends a node requests that stay under way, until it refuses one.
func (c *Cluster) crowd(n *Node) {
	c.t.Helper()
	request := strings.Replace(stalledPost("/v1/assert"), "Host: n", "Host: localhost", 1)
	for range maxConnections {
		conn, err := net.Dial("tcp", n.HTTPAddr)
		c.do(err)
		defer conn.Close()

		_, _ = io.WriteString(conn, request) // the read finds a broken connection too
		status, err := bufio.NewReader(conn).ReadString('\n')
		if err != nil || !strings.Contains(status, "100 Continue") {
			return
		}
	}
}
