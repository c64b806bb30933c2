package clustertest

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/versions"
)

var toRecord = flag.String("record", "", "record the data of this released version, such as 0.9")

// A recording is one folder in the archive of a release. It has the data directories of nodes that were killed, and the
// files of their user. testdata/recorded/README.md has an overview.
type recording struct {
	name string
	// since is the first release that has it, and until the last, if there is one.
	since, until versions.Release
	nodes        int
	logStore     string
	// portOffset gives its nodes ports of their own, which their data names.
	portOffset int
}

var (
	killedWAL      = recording{name: "wal", since: versions.V01, nodes: 1, logStore: "wal"}
	killedBoltDB   = recording{name: "boltdb", since: versions.V01, nodes: 1, logStore: "boltdb", portOffset: 10}
	stoppedCluster = recording{name: "cluster", since: versions.V01, nodes: 3, portOffset: 20}
	thinnedNode    = recording{name: "thinned", since: versions.V08, nodes: 1, portOffset: 50}
	withWideHolds  = recording{name: "wide-holds", since: versions.V08, until: versions.V08, nodes: 1, portOffset: 60}
	withOwnerless  = recording{name: "ownerless", since: versions.V01, until: versions.V01, nodes: 1, portOffset: 60}
	restoredBeside = recording{name: "restored", since: versions.V05, until: versions.V05, nodes: 1, portOffset: 60}
	restoredMirror = recording{name: "mirror", since: versions.V010, nodes: 1, portOffset: 70}
	privateFolder  = recording{name: "private", since: versions.V03}
)

// firstRecordedPort is below the ports that other tests get. Each release has a hundred from there on.
const firstRecordedPort = 12000

func (r recording) isOf(release versions.Release) bool {
	return release.Since(r.since) && (r.until == versions.Release{} || r.until.Since(release))
}

// newCluster prepares the nodes of a recording. They have neither data nor a process yet.
func (r recording) newCluster(t *testing.T, release versions.Release, settings ...string) *Cluster {
	t.Helper()
	port := firstRecordedPort + 100*slices.Index(versions.Released, release) + r.portOffset
	return New(t, Options{Nodes: r.nodes, FirstPort: port, Settings: withoutQuotas(settings...)})
}

func withoutQuotas(more ...string) map[string]string {
	return withKeys(append([]string{"meter-enabled", "false", "admission-enabled", "false"}, more...)...)
}

// eachRelease runs a test for every release that has a recording.
func eachRelease(t *testing.T, r recording, test func(*testing.T, versions.Release)) {
	t.Helper()
	t.Parallel()
	for _, release := range versions.Released {
		if r.isOf(release) {
			t.Run(release.Name, func(t *testing.T) {
				t.Parallel()
				test(t, release)
			})
		}
	}
}

// openRecording unpacks a recording for the current programs. Nothing runs yet, and the nodes keep the log store that they find.
func openRecording(t *testing.T, release versions.Release, r recording, settings ...string) (*Cluster, ctlUser) {
	t.Helper()
	c := r.newCluster(t, release, settings...)
	unpackRecording(t, release, r.name, c.Dir)

	u := c.user(Binary(t, "stemectl"), c.Nodes...)
	u.release = release
	return c, u
}

// startRecorded starts the given nodes or all, and waits until they have written what they write by themselves.
func (c *Cluster) startRecorded(nodes ...*Node) {
	c.t.Helper()
	if len(nodes) == 0 {
		nodes = c.Nodes
	}
	for _, n := range nodes {
		c.do(n.Start())
	}

	c.WaitReady()
	c.WaitFor("the root key is there", func() bool { _, err := c.Client(nodes...).APIKeys(c.t.Context()); return err == nil })
	c.WaitNodeKeys()
}

// With -record, this test makes the files of a release.
func TestEveryReleaseIsRecorded(t *testing.T) {
	if *toRecord != "" {
		at := slices.IndexFunc(versions.Released, func(r versions.Release) bool { return r.Name == *toRecord })
		if at < 0 {
			t.Fatalf("%s is not a released version: add it to tests/testkit/versions first", *toRecord)
		}
		recordRelease(t, versions.Released[at])
		return
	}

	for _, release := range versions.Released {
		for _, file := range []string{archiveOf(release), receiptsOf(release)} {
			if _, err := os.Stat(file); err != nil {
				t.Errorf("%v: run scripts/record-data.sh %s", err, release.Name)
			}
		}
	}
}

// recordRelease makes the archive and the receipts of a release with its own programs. It replaces neither,
// because users still have such data.
func recordRelease(t *testing.T, release versions.Release) {
	t.Helper()
	for file, record := range map[string]func(*testing.T, versions.Release) []byte{archiveOf(release): recordArchive, receiptsOf(release): recordReceipts} {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
				t.Logf("%s is there already", file)
				return
			}

			recorded := record(t, release)
			if t.Failed() {
				return
			}
			if err := os.WriteFile(file, recorded, 0o600); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func recordArchive(t *testing.T, release versions.Release) []byte {
	t.Helper()
	folders := t.TempDir()
	if privateFolder.isOf(release) {
		recordPrivateFolder(t, release, filepath.Join(folders, privateFolder.name))
	}

	for _, part := range []struct {
		recording
		fill func(*Cluster, ctlUser)
	}{
		{killedWAL, recordNode},
		{killedBoltDB, recordSmallNode},
		{stoppedCluster, recordCluster},
		{thinnedNode, recordThinned},
		{withWideHolds, recordWideHolds},
		{withOwnerless, recordOwnerless},
		{restoredBeside, recordRestore},
		{restoredMirror, recordMirror},
	} {
		if !part.isOf(release) {
			continue
		}

		c := part.newCluster(t, release, "trailing-logs", "1")
		if part.logStore != "" {
			c.Nodes[0].Settings["log-store"] = part.logStore
		}
		part.fill(c, c.startReleased(release))
		c.KillAll()

		for _, n := range c.Nodes {
			c.do(os.Remove(c.logPath(n)))
		}
		c.do(os.Rename(c.Dir, filepath.Join(folders, part.name)))
	}

	archive, err := pack(folders)
	if err != nil {
		t.Fatal(err)
	}
	return archive
}

// startReleased starts every node of a new cluster with a released version, and returns a user of its stemectl.
func (c *Cluster) startReleased(release versions.Release) ctlUser {
	c.t.Helper()
	for _, n := range c.Nodes {
		n.Binary = BinaryOf(c.t, release, "stemedb")
	}
	c.startRecorded()

	u := c.user(BinaryOf(c.t, release, "stemectl"), c.Nodes...)
	u.release = release
	return u
}
