package clustertest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// A loaded cluster of the previous version is upgraded node by node as docs/operate/upgrading.md
// describes, goes back, is upgraded again, gets the new format and is restarted. The previous
// version's stemectl writes throughout, and none of its commands may fail. In each phase it also
// loads an edition, and revokes and rotates signing keys, which nodes of both versions must apply
// alike. The current stemectl loads the same job before and after the format is raised.
//
// The second upgrade needs a format to raise. While the current version has no newer one than the
// previous version, it goes to the build with the next format instead.
func TestARollingUpgradeAndTheWayBack(t *testing.T) {
	suite.Essential(t, suite.OldReleases)
	t.Parallel()
	previous, oldFormat := BinaryOf(t, versions.Previous, "stemedb"), versions.Previous.CommandFormat
	c := New(t, Options{Settings: withKeys()})
	first, current := c.Nodes[0], c.Nodes[0].Binary
	later, laterFormat := current, newestFormat
	if newestFormat == oldFormat {
		later, laterFormat = Binary(t, "stemedb", "-tags=stemedb_next_format"), newestFormat+1
	}
	for _, n := range c.Nodes {
		n.Binary = previous
	}
	c.do(c.Cluster.Start())
	c.WaitReady()
	c.WaitNodeKeys()
	w := startOldWriter(c)
	defer w.stop()
	operator := func(want string, args ...string) {
		t.Helper()
		if output, exit := stemectl(c, args...); exit != 0 || !strings.Contains(output, want) {
			t.Fatalf("stemectl %v: exit code %d, want %q in:\n%s", args, exit, want, output)
		}
	}
	// roll also makes each restarted node the leader, so that each version leads the other.
	roll := func(phase, program string, nodes ...*Node) {
		t.Helper()
		for _, n := range nodes {
			c.become(n, program)
			operator("", "cluster", "wait")
			operator("", "cluster", "transfer", n.Name)
			w.nextRound()
		}
		w.importTable()
		w.loadEdition(w.program)
		w.changeKeys()
		w.check(phase)
	}
	w.nextRound()
	w.check("loading")

	operator("", "backup", "create", "--dir", filepath.Join(c.Dir, "backups"))
	roll("upgrading one node", current, first)
	c.waitFormat(first, oldFormat, oldFormat)
	roll("the upgrade", current, c.Nodes[1:]...)
	c.waitFormat(first, oldFormat, newestFormat)

	w.loadEdition(Binary(t, "stemectl"))
	roll("taking one node back", previous, first)
	c.waitFormat(c.Nodes[1], oldFormat, oldFormat)
	roll("going back", previous, c.Nodes[1:]...)

	c.become(first, later)
	operator("", "cluster", "wait")
	operator("", "cluster", "transfer", first.Name)
	c.waitFormat(first, oldFormat, oldFormat)
	if _, err := c.Client(first).RaiseFormat(t.Context()); !errors.As(err, new(*client.Error)) {
		t.Errorf("raising the format with members that do not understand it: %v", err)
	}
	roll("the second upgrade", later, c.Nodes[1:]...)
	if got := c.waitFormat(c.Leader(), oldFormat, laterFormat); got.RaisedAt == 0 {
		t.Errorf("the cluster waits for %+v, and says no time", got)
	}
	operator(v1.ChangeDone, "cluster", "raise-format")
	operator(v1.ChangeUnchanged, "cluster", "raise-format")
	if acts := c.acts(first, client.ActsQuery{}); !slices.Contains(acts, "root cluster raise_format") {
		t.Errorf("the acts do not say who has raised the format: %q", acts)
	}
	for _, n := range c.Nodes {
		c.waitFormat(n, laterFormat, laterFormat)
	}
	w.nextRound()
	roll("raising the format", later)
	w.loadEdition(Binary(t, "stemectl"))
	w.check("a load with the current stemectl")
	roll("a restart", later, c.Nodes...)
	w.stop()
	c.verifyLog(first, 0, "includes", w.checkpoint(), "--full", "--claim", w.claims[0].String())

	c.Stop(first)
	first.Binary = previous
	from := len(c.Log(first))
	c.do(first.Start())
	c.WaitFor(first.Name+" ends", func() bool { return !first.Running() })
	// It notices either the cluster version or the layout of the index, whichever it reads first.
	c.WaitFor(first.Name+" says why", func() bool {
		return regexp.MustCompile(`upgrade this node|start the version that wrote it, or a newer one`).MatchString(c.Log(first)[from:])
	})
}

// A cluster of the previous version may still write a format below the floor, if nobody has raised it since its own upgrade.
// An upgraded node then names the missing step, and can go back. After that step, the cluster is upgraded like any other.
func TestARollingUpgradeOfAClusterBelowTheFloor(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	const atFloor, remedy = int(floor.Format), "stemectl cluster raise-format"
	c, _ := openRecording(t, versions.V09, stoppedCluster, "format-raise-after", "0")
	first, current, previous := c.Nodes[0], c.Nodes[0].Binary, BinaryOf(t, versions.Previous, "stemedb")
	var hashes []assertion.Hash
	c.startWith(previous, c.Nodes...)
	c.WaitReady()

	// upgradeTooEarly restarts the first node with the current program, with which it cannot serve yet.
	upgradeTooEarly := func() {
		t.Helper()
		c.Stop(first)
		c.startWith(current, first)
		c.waitRefusal(first, remedy)
	}
	upgradeTooEarly()
	c.become(first, previous)
	c.waitFormat(first, versions.V09.CommandFormat, atFloor)
	hashes = c.Write(100, 5)

	upgradeTooEarly()
	c.WaitFor("the format is raised", func() bool { _, err := c.Client(c.Nodes[1]).RaiseFormat(t.Context()); return err == nil })
	c.WaitReady()
	c.MustHold(first, client.Consistency{}, hashes)

	// lead restarts a node with a program, and writes while it leads.
	lead := func(n *Node, program string) {
		t.Helper()
		c.become(n, program)
		c.WaitFor(n.Name+" leads", func() bool {
			_, err := act(c, n, "transfer", v1.ClusterChange{Node: n.Name})
			return err == nil
		})
		hashes = append(hashes, c.Write(100+len(hashes), 5)...)
		c.WaitEqual()
	}
	for _, n := range c.Nodes {
		lead(n, current)
	}
	c.waitFormat(first, atFloor, newestFormat)

	lead(first, previous)
	c.waitFormat(c.Nodes[1], atFloor, versions.Previous.CommandFormat)
	c.MustHold(first, client.Consistency{}, hashes)

	lead(first, current)
	c.WaitFor("the format is raised", func() bool { _, err := c.Client().RaiseFormat(t.Context()); return err == nil })
	for _, n := range c.Nodes {
		c.waitFormat(n, newestFormat, newestFormat)
		c.MustHold(n, client.Consistency{}, hashes)
	}

	u, added := c.user(Binary(t, "stemectl"), first), addedBy07{"raised"}
	added.store(u)
	added.mustHold("the raised cluster", u)
	c.WaitEqual()
}

// check holds the writer between two rounds, and compares every node with what the writer was
// told and with the other nodes of its version. Some rules for answers differ between versions,
// but digests, histories and the effects of key changes do not.
func (w *oldWriter) check(after string) {
	c := w.c
	c.t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	c.t.Logf("after %s: %d claims, %d rounds", after, len(w.claims), w.rounds.Load())
	if state := c.WaitEqual(); state.Count != uint64(len(w.claims)) {
		c.t.Fatalf("the nodes hold %d claims, but %d were acknowledged", state.Count, len(w.claims))
	}
	byVersion := map[string]map[string]gist{}
	for _, n := range c.Nodes {
		c.MustHold(n, client.Consistency{}, w.claims)
		file := filepath.Join(c.Dir, "table.csv")
		c.ctlOf(w.program, n)("table", file, "--subject", "tarn-")
		table, err := os.ReadFile(file)
		c.do(err)
		if diff := cmp.Diff(w.tarnsTable(), string(table)); diff != "" {
			c.t.Fatalf("the table of %s after %s (-loaded +read):\n%s", n.Name, after, diff)
		}
		answers := w.answers(n, false)
		c.mustAgree(n.Name+" differs from its own claims", w.answers(n, true), answers)
		if others, ok := byVersion[n.Binary]; ok {
			c.mustAgree(n.Name+" differs from another node", others, answers)
		}
		byVersion[n.Binary] = answers
		for _, changes := range w.keyChanges {
			c.mustReflect(n.Name+" after "+after, c.Client(n), changes)
		}
		c.verifyLog(n, 0, "history", w.checkpoint()) // fails unless this node's tree extends that of the node before
		for word, subjects := range w.mentions {
			if diff := cmp.Diff(slices.Sorted(maps.Keys(subjects)), c.subjectsFound(n, word)); diff != "" {
				c.t.Fatalf("%s searches for %q (-written +found):\n%s", n.Name, word, diff)
			}
		}
	}
}

// gist is what an answer says, without what depends on how it was computed.
type gist struct {
	Status  string
	Settled bool
	Voices  uint64
	Shares  map[string]float64
}

// answers asks a node the writer's questions through two lenses. With explain, the node reads the
// claims themselves, and uses no sums that another version may have left out of date.
func (w *oldWriter) answers(n *Node, explain bool) map[string]gist {
	c, db, answers := w.c, w.c.Client(n), map[string]gist{}
	for _, subject := range w.subjects() {
		q := client.Query{Subject: subject, Predicate: "level", Explain: explain}
		skeptic, err := db.Skeptic(c.t.Context(), q)
		c.do(err)
		all := gist{skeptic.Status, skeptic.Settled != nil, skeptic.Voices, map[string]float64{}}
		for _, value := range skeptic.Claims {
			all.Shares[fmt.Sprint(value.Object)] = value.Share
			if value.Denied != nil {
				all.Shares[fmt.Sprint("against ", value.Object)] = value.Denied.Support
			}
		}
		authority, err := db.Resolve(c.t.Context(), "authority", q)
		c.do(err)
		if authority.Winner == nil {
			c.t.Fatalf("%s has no answer on %s", n.Name, subject)
		}
		answers[subject] = all
		answers[subject+" by authority"] = gist{Status: authority.Status, Shares: map[string]float64{fmt.Sprint(authority.Winner.Object): authority.Confidence}}
	}
	return answers
}

func (c *Cluster) mustAgree(what string, want, got map[string]gist) {
	c.t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateApprox(0, 1e-4)); diff != "" { // claims age between two requests
		c.t.Fatalf("%s (-want +got):\n%s", what, diff)
	}
}

// subjectsFound searches a node for a word once its search index has caught up.
func (c *Cluster) subjectsFound(n *Node, word string) (subjects []string) {
	c.t.Helper()
	db := c.Client(n)
	var found *v1.SearchResponse
	c.WaitFor(n.Name+" has a current search index", func() bool {
		var err error
		found, err = db.Search(c.t.Context(), client.Search{Text: word, Limit: v1.MaxLimit})
		return err == nil && found.SearchIndex >= found.Index
	})
	for _, hit := range found.Hits {
		subjects = append(subjects, hit.Subject)
	}
	slices.Sort(subjects)
	return subjects
}
