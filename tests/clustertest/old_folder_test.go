package clustertest

import (
	"bytes"
	"encoding/json"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/internal/localnode"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

func TestAPrivateFolderOfTheNewestRelease(t *testing.T) {
	suite.Essential(t, suite.OldReleases)
	t.Parallel()
	openFolderOf(t, versions.Previous)
}

func TestPrivateFoldersOfOlderReleases(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	for _, release := range versions.Older {
		if release.Since(versions.V03) { // the first with a private node
			t.Run(release.Name, func(t *testing.T) { openFolderOf(t, release) })
		}
	}
}

// openFolderOf lets the private node of a release fill a folder, and the current one go on with it.
func openFolderOf(t *testing.T, release versions.Release) {
	t.Helper()
	c := &Cluster{t: t, Dir: t.TempDir()}
	file := func(name string) string { return filepath.Join(c.Dir, name) }
	since05 := release.Since(versions.V05)

	old := c.openFolder(file("memory"), BinaryOf(t, release, "stemedb"), BinaryOf(t, release, "stemectl"))
	story(t, old.db)
	added := c.addWhat03Added(old.run, old.db, "private")
	later := addWhatLaterVersionsAdded(release, old.ctlUser, "private")
	var reads auditedReads
	var owner assertion.AgentID
	if since05 {
		owner = old.signWithOwnKey("kettle")
		reads = auditARead(old.ctlUser)
	}
	old.run("export", file("old.ndjson"))
	old.run("verify-log", file("checkpoint.json"))
	old.leave()

	current := c.openFolder(file("memory"), Binary(t, "stemedb"), Binary(t, "stemectl"))
	current.run("export", file("current.ndjson"))
	if diff := cmp.Diff(records(t, file("old.ndjson")).records, records(t, file("current.ndjson")).records); diff != "" {
		t.Errorf("records (-%s +current):\n%s", release.Name, diff)
	}
	added.mustHold("the private folder", current.db)
	if output := current.run("verify-log", file("checkpoint.json"), "--full"); !strings.Contains(output, "extends") {
		t.Errorf("the history does not extend the old one:\n%s", output)
	}
	for _, a := range later {
		a.mustHold("the private folder", current.ctlUser)
		a.mustGoOn("the private folder", current.ctlUser)
	}
	if since05 {
		reads.mustGoOn("the private folder", current.ctlUser)
		if signer := current.signWithOwnKey("teapot"); signer != owner {
			t.Errorf("the folder's user signs as %s, and was %s in version %s", signer, owner, release.Name)
		}
	}
	c.addWhat03Added(current.run, current.db, "later").mustHold("the private folder, later", current.db)
}

// folderUser is a running `stemedb local`, with two clients of its node.
type folderUser struct {
	ctlUser
	dir, server string
	db          *client.Client
	leave       func()
}

// signWithOwnKey stores a claim without naming a key, and returns who has signed it. Each call has an
// empty home, as if on another machine, so only the folder can supply the key of an earlier one.
func (u folderUser) signWithOwnKey(subject string) assertion.AgentID {
	t := u.c.t
	t.Helper()
	home := t.TempDir()
	cmd := exec.CommandContext(t.Context(), u.program, "assert", subject, "colour", "red", "--source", "kitchen", "--data-dir", u.dir)
	cmd.Env = []string{"HOME=" + home, "PATH=" + filepath.Dir(u.server)}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v, %s", cmd.Args, err, output)
	}
	stored, err := u.db.Query(t.Context(), client.Query{Subject: subject})
	u.c.do(err)
	if len(stored.Assertions) != 1 {
		t.Fatalf("the claims on %s are %+v, want one", subject, stored.Assertions)
	}
	return stored.Assertions[0].Signatures[0].AgentID
}

func (c *Cluster) openFolder(dir, server, stemectl string) folderUser {
	c.t.Helper()
	var said bytes.Buffer
	cmd := exec.Command(server, "local", "--data-dir", dir) //nolint:noctx // closing its input ends it
	cmd.Env, cmd.Stderr = localcluster.CleanEnv(), &said
	input, err := cmd.StdinPipe()
	c.do(err)
	output, err := cmd.StdoutPipe()
	c.do(errors.Join(err, cmd.Start()))
	leave := sync.OnceFunc(func() {
		if err := errors.Join(input.Close(), cmd.Wait()); err != nil {
			c.t.Errorf("stemedb local: %v, %s", err, &said)
		}
	})
	c.t.Cleanup(leave)
	var user localnode.User
	c.do(json.NewDecoder(output).Decode(&user))
	db, err := client.New([]string{user.URL}, client.WithAPIKey(user.APIKey))
	c.do(err)
	c.t.Cleanup(db.Close)
	c.rootKey = user.APIKey
	return folderUser{dir: dir, server: server, db: db, leave: leave, ctlUser: ctlUser{c, stemectl, &Node{URL: user.URL}}}
}
