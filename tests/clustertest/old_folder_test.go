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

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/internal/localnode"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// The private node of each released version that has one fills a folder, and the current one goes on with it.
func TestPrivateFoldersOfTheReleasedVersions(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	for _, release := range versions.Released {
		if release.CommandFormat < versions.V03.CommandFormat {
			continue
		}
		t.Run(release.Name, func(t *testing.T) {
			c := &Cluster{t: t, Dir: t.TempDir()}
			file := func(name string) string { return filepath.Join(c.Dir, name) }

			old := c.openFolder(file("memory"), BinaryOf(t, release, "stemedb"), BinaryOf(t, release, "stemectl"))
			story(t, old.db)
			added := c.addWhat03Added(old.run, old.db, "private")
			var jobsAndChats []addedBy04
			if release.CommandFormat >= versions.V04.CommandFormat {
				jobsAndChats = append(jobsAndChats, addWhat04Added(old.ctlUser, "private"))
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
			for _, a := range jobsAndChats {
				a.mustHold("the private folder", current.ctlUser)
				a.mustGoOn("the private folder", current.ctlUser)
			}
			c.addWhat03Added(current.run, current.db, "later").mustHold("the private folder, later", current.db)
		})
	}
}

// folderUser is a running `stemedb local`, with two clients of its node.
type folderUser struct {
	ctlUser
	db    *client.Client
	leave func()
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
	return folderUser{db: db, leave: leave, ctlUser: ctlUser{c, stemectl, &Node{URL: user.URL}}}
}
