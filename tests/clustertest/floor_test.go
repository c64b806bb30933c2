package clustertest

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// startReleased starts every node of a new cluster with a released version.
func (c *Cluster) startReleased(release versions.Release) {
	c.t.Helper()
	c.startWith(BinaryOf(c.t, release, "stemedb"), c.Nodes...)
	c.WaitReady()
	if c.rootKey != "" { // older versions are ready before they have it
		c.WaitFor("the root key is there", func() bool { _, err := c.Client().APIKeys(c.t.Context()); return err == nil })
	}
	c.WaitNodeKeys()
}

// startWith starts nodes that are down with a program, and does not wait for them.
func (c *Cluster) startWith(program string, nodes ...*Node) {
	c.t.Helper()
	for _, n := range nodes {
		n.Binary = program
		c.do(n.Start())
	}
}

// waitRefusal waits until a node says that it serves no data, for a reason that contains a text.
func (c *Cluster) waitRefusal(n *Node, text string) {
	c.t.Helper()
	c.WaitFor(n.Name+" says "+text, func() bool {
		status := c.Status(n)
		return status != nil && strings.Contains(status.Recovering, text)
	})
}

func TestAStoppedClusterOfTheNewestRelease(t *testing.T) {
	suite.Essential(t, suite.OldReleases)
	t.Parallel()
	upgradeStoppedCluster(t, versions.Previous)
}

func TestStoppedClustersOfOlderReleases(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	for _, release := range versions.Older {
		t.Run(release.Name, func(t *testing.T) { upgradeStoppedCluster(t, release) })
	}
}

// upgradeStoppedCluster stops a cluster of a released version as a whole. A majority of its nodes comes
// back with the current version, and the last member later.
func upgradeStoppedCluster(t *testing.T, release versions.Release) {
	t.Helper()
	c := New(t, Options{Settings: withKeys("meter-enabled", "false", "admission-enabled", "false")})
	current, majority, absent := c.Nodes[0].Binary, c.Nodes[:2], c.Nodes[2]
	c.startReleased(release)
	story(t, c.Client())
	hashes := c.Write(0, 20)
	c.WaitEqual()
	// The old stemectl asks both versions.
	read := func(n *Node) (all content, status, winner string) {
		t.Helper()
		run, file := c.ctlOf(BinaryOf(t, release, "stemectl"), n), filepath.Join(t.TempDir(), "all.ndjson")
		run("export", file)
		var answer v1.QueryResponse
		c.do(json.Unmarshal([]byte(run("query", "--subject", "Aspirin", "--predicate", "dose", "--lens", "consensus", "-o", "json")), &answer))
		if answer.Resolution == nil || answer.Resolution.Winner == nil {
			t.Fatalf("%s names no winner", n.Name)
		}
		return records(t, file), answer.Resolution.Status, answer.Resolution.Winner.Object.String()
	}
	want, wantStatus, wantWinner := read(absent)
	mustBeTheSame := func(n *Node) {
		t.Helper()
		got, status, winner := read(n)
		if diff := cmp.Diff(want.records, got.records); diff != "" || status != wantStatus || winner != wantWinner {
			t.Errorf("%s answers %s (%s) instead of %s (%s); records (-%s +current):\n%s", n.Name, winner, status, wantWinner, wantStatus, release.Name, diff)
		}
		c.MustHold(n, client.Consistency{}, hashes)
	}
	c.KillAll()

	c.startWith(current, majority...)
	c.WaitReady()
	wantFormat := max(release.CommandFormat, int(floor.Format))
	for _, n := range majority {
		mustBeTheSame(n)
		if format := c.MustStatus(n).CommandFormat.Current; format != wantFormat {
			t.Errorf("%s writes the command format %d, want %d", n.Name, format, wantFormat)
		}
	}

	if release.CommandFormat < int(floor.Format) {
		from := len(c.Log(absent))
		c.do(absent.Start())
		c.WaitFor(absent.Name+" ends", func() bool { return !absent.Running() })
		c.WaitLog(absent, from, "upgrade this node")
	}
	c.startWith(current, absent)
	c.WaitReady()
	mustBeTheSame(absent)

	// In a cluster that version 0.1 founded, this member was known only by its name.
	c.Kill(absent)
	c.do(os.RemoveAll(absent.DataDir))
	c.Restart(absent)
	c.waitVoters(absent, 3)
	mustBeTheSame(absent)
}

// Without a majority the format cannot be raised, so the node that is left serves nothing until it is recovered.
func TestRecoveringANodeWithOldData(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{})
	n := c.Nodes[0]
	current := n.Binary
	c.startReleased(versions.V02)
	hashes := c.Write(0, 20)
	c.WaitEqual()
	c.KillAll()

	c.startWith(current, n)
	c.waitRefusal(n, "as soon as a majority of the voters runs")
	c.Stop(n)
	if output, exit := recoverNode(c, n, "--yes"); exit != 0 {
		t.Fatalf("recover: exit code %d:\n%s", exit, output)
	}
	c.Restart(n)
	c.waitFormat(n, int(floor.Format), newestFormat)
	c.MustHold(n, client.Consistency{}, hashes)
}

// aroundTheFloor returns the last release whose format is below the floor, and the release after it.
func aroundTheFloor() (below, at versions.Release) {
	i := slices.IndexFunc(versions.Released, func(r versions.Release) bool { return r.CommandFormat >= int(floor.Format) })
	return versions.Released[i-1], versions.Released[i]
}

// startUnraised starts a cluster of the release that brought the floor's format, while it still writes the
// format of the release before. It returns the program that runs, and that of the current version.
func startUnraised(t *testing.T) (c *Cluster, released, current string) {
	t.Helper()
	below, at := aroundTheFloor()
	c = New(t, Options{Settings: withKeys("format-raise-after", "0")})
	released, current = BinaryOf(t, at, "stemedb"), c.Nodes[0].Binary
	c.startReleased(below)
	c.KillAll()
	c.startWith(released, c.Nodes...)
	c.WaitReady()
	return c, released, current
}

func TestARollingUpgradeAsksForTheFormatToBeRaised(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	const remedy = "`stemectl cluster raise-format`"
	c, released, current := startUnraised(t)
	upgraded, old := c.Nodes[0], c.Nodes[1:]
	hashes := c.Write(0, 5)

	c.Stop(upgraded)
	c.startWith(current, upgraded)
	c.waitRefusal(upgraded, remedy)
	for route, body := range map[string]string{
		"GET /readyz":                                       "",
		"GET /v1/query?subject=a":                           "",
		"GET /v1/export?consistency=local":                  "",
		"POST /v1/concepts/aliases":                         `{"alias":"a","canonical":"b"}`,
		"POST /v1/keys":                                     `{"name":"second","role":"admin"}`,
		"GET /v1/subjects?consistency=bounded&max_stale=1h": "",
		"GET /v1/log/checkpoint":                            "",
	} {
		if status, answer := c.request(upgraded, rootSecret, route, body); status != http.StatusServiceUnavailable || !strings.Contains(answer, remedy) {
			t.Errorf("%s: %d %s", route, status, answer)
		}
	}
	if status, answer := c.request(upgraded, "", "GET /v1/cluster", ""); status != http.StatusUnauthorized {
		t.Errorf("the cluster's status without an API key: %d %s", status, answer)
	}
	for _, asked := range [][]*Node{c.Nodes, old} {
		c.WaitFor("cluster wait names the remedy", func() bool {
			output, exit := stemectlAt(c, asked, "cluster", "wait", "--timeout", "1s")
			return exit != 0 && strings.Contains(output, remedy)
		})
	}
	if _, err := act(c, old[0], "transfer", v1.ClusterChange{Node: upgraded.Name, Force: true}); err == nil || c.Leader() == upgraded {
		t.Errorf("the leadership was handed to the upgraded node: %v", err)
	}
	hashes = append(hashes, c.Write(5, 5)...)

	c.become(upgraded, released)
	c.MustHold(upgraded, client.Consistency{}, hashes)
	below, at := aroundTheFloor()
	c.waitFormat(upgraded, below.CommandFormat, at.CommandFormat)

	c.Stop(upgraded)
	c.startWith(current, upgraded)
	c.waitRefusal(upgraded, remedy)
	c.WaitFor("the format is raised", func() bool { _, err := c.Client(upgraded).RaiseFormat(t.Context()); return err == nil })
	c.WaitReady()
	c.MustHold(upgraded, client.Consistency{}, hashes)
	c.WaitFor("the act is in the log", func() bool {
		return slices.Contains(c.acts(upgraded, client.ActsQuery{}), "root cluster raise_format")
	})

	c.become(upgraded, released)
	c.MustHold(upgraded, client.Consistency{}, hashes)
}

// The only older voter that runs lacks entries which the upgraded one has, so it cannot win an election.
func TestAnUpgradedNodeBringsAnOlderVoterUpToDateAndLetsItLead(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c, released, current := startUnraised(t)
	behind := c.Followers()[0]
	upgraded := c.Leader()
	c.Kill(behind)
	hashes := c.Write(0, 5)
	for _, n := range others(c, behind) {
		c.Kill(n)
	}

	c.startWith(released, behind)
	c.WaitFor("the older voter answers", func() bool { return c.Status(behind) != nil })
	c.startWith(current, upgraded)
	c.WaitFor("the older voter leads", func() bool {
		status := c.Status(behind)
		return status != nil && status.Leader == behind.Name
	})
	c.MustHold(behind, client.Consistency{}, hashes)
	below, _ := aroundTheFloor()
	if format := c.MustStatus(behind).CommandFormat.Current; format != below.CommandFormat {
		t.Errorf("the command format was raised to %d", format)
	}
}

// A non-voter of an older version does not keep the others from leading, but from raising the format.
func TestAnOlderNonVoterHoldsTheFormatBack(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c, _, current := startUnraised(t)
	hashes := c.Write(0, 5)
	replica := c.Followers()[0]
	voters := others(c, replica)
	c.WaitFor("the demotion", func() bool {
		_, err := act(c, replica, "demote", v1.ClusterChange{Node: replica.Name})
		return err == nil
	})
	for _, n := range voters {
		c.Kill(n)
	}
	c.startWith(current, voters...)
	c.WaitFor("an upgraded node leads", func() bool {
		status := c.Status(voters[0])
		return status != nil && status.Leader != ""
	})
	for _, n := range voters {
		c.waitRefusal(n, "upgrade "+replica.Name+" too")
	}

	c.Stop(replica)
	c.WaitReady(voters...)
	leader := c.Leader()
	if acts := c.acts(leader, client.ActsQuery{}); !slices.Contains(acts, leader.Name+" cluster raise_format") {
		t.Errorf("the acts do not say who has raised the format: %q", acts)
	}
	c.Restart(replica) // its version understands the new format
	c.MustHold(replica, client.Consistency{}, hashes)
}
