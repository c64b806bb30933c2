package clustertest

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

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

// recordCluster fills a cluster of three nodes.
func recordCluster(c *Cluster, u ctlUser) {
	story(c.t.(*testing.T), c.Client())
	c.Write(0, 20)
	c.WaitEqual()
	recordState(u)
}

func TestOldStoppedClusters(t *testing.T) { eachRelease(t, stoppedCluster, upgradeStoppedCluster) }

// upgradeStoppedCluster starts a majority of the nodes with the current version, and the last member later.
// That one then loses its disk.
func upgradeStoppedCluster(t *testing.T, release versions.Release) {
	c, u := openRecording(t, release, stoppedCluster)
	majority, absent := c.Nodes[:2], c.Nodes[2]

	c.startRecorded(majority...)
	wantFormat := max(release.CommandFormat, int(floor.Format))
	for _, n := range majority {
		mustHaveOldState(n.Name, u.at(n))
		if format := c.MustStatus(n).CommandFormat.Current; format != wantFormat {
			t.Errorf("%s writes the command format %d, want %d", n.Name, format, wantFormat)
		}
	}

	c.startRecorded(absent)
	mustHaveOldState(absent.Name, u.at(absent))

	// In a cluster that version 0.1 founded, this member was known only by its name.
	c.Kill(absent)
	c.do(os.RemoveAll(absent.DataDir))
	c.Restart(absent)
	c.waitVoters(absent, 3)
	mustHaveOldAnswers(absent.Name+" with a new disk", u.at(absent))
}

// The empty node starts together with the others, so it meets them before they have reached the floor.
func TestAnOldStoppedClusterStartsWithOneEmptyDisk(t *testing.T) {
	t.Parallel()
	for _, release := range []versions.Release{versions.V01, versions.V04} {
		t.Run(release.Name, func(t *testing.T) {
			t.Parallel()
			c, u := openRecording(t, release, stoppedCluster)
			empty := c.Nodes[0]
			c.do(os.RemoveAll(empty.DataDir))

			c.startRecorded()
			c.waitVoters(empty, 3)
			for _, n := range c.Nodes {
				mustHaveOldAnswers(n.Name, u.at(n))
			}

			c.Write(100, 5)
			c.WaitEqual()
		})
	}
}

// Without a majority the format cannot be raised, so the node that is left serves nothing until it is recovered.
func TestRecoveringANodeWithOldData(t *testing.T) {
	t.Parallel()
	const remedy = "as soon as a majority of the voters runs"
	c, u := openRecording(t, versions.V02, stoppedCluster)
	n := c.Nodes[0]

	c.do(n.Start())
	c.waitRefusal(n, remedy)
	for route, body := range map[string]string{
		"GET /readyz":                                       "",
		"GET /v1/query?subject=a":                           "",
		"GET /v1/export?consistency=local":                  "",
		"POST /v1/concepts/aliases":                         `{"alias":"a","canonical":"b"}`,
		"POST /v1/keys":                                     `{"name":"second","role":"admin"}`,
		"GET /v1/subjects?consistency=bounded&max_stale=1h": "",
		"GET /v1/log/checkpoint":                            "",
	} {
		if status, answer := c.request(n, rootSecret, route, body); status != http.StatusServiceUnavailable || !strings.Contains(answer, remedy) {
			t.Errorf("%s: %d %s", route, status, answer)
		}
	}
	if status, answer := c.request(n, "", "GET /v1/cluster", ""); status != http.StatusUnauthorized {
		t.Errorf("the cluster's status without an API key: %d %s", status, answer)
	}

	c.Stop(n)
	if output, exit := recoverNode(c, n, "--yes"); exit != 0 {
		t.Fatalf("recover: exit code %d:\n%s", exit, output)
	}
	c.Restart(n)
	c.waitFormat(n, int(floor.Format), newestFormat)
	mustHaveOldState("the recovered node", u.at(n))
}
