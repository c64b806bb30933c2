package clustertest

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// privateData is the folder of the embedded node, beside its user's files.
const privateData = "memory"

// recordPrivateFolder lets the embedded node of a release fill a folder.
func recordPrivateFolder(t *testing.T, release versions.Release, dir string) {
	c := &Cluster{t: t, Dir: dir}
	c.do(os.Mkdir(dir, 0o700))
	old := c.openFolder(BinaryOf(t, release, "stemedb"), BinaryOf(t, release, "stemectl"))
	old.release = release

	story(t, old.client())
	storeKinds(old.ctlUser, "private")
	if release.Since(versions.V05) {
		old.save("owner.json", old.signWithOwnKey("kettle"))
		old.save(oldReads, auditARead(old.ctlUser))
	}
	old.run("verify-log", oldCheckpoint)
	recordState(old.ctlUser)
	old.leave()

	for _, messages := range []string{"log", "log.1"} { // they name folders of this machine
		c.do(os.RemoveAll(filepath.Join(dir, privateData, "local", messages)))
	}
}

func TestOldPrivateFolders(t *testing.T) { eachRelease(t, privateFolder, openPrivateFolder) }

func openPrivateFolder(t *testing.T, release versions.Release) {
	const where = "the private folder"
	c := &Cluster{t: t, Dir: t.TempDir()}
	unpackRecording(t, release, privateFolder.name, c.Dir)
	u := c.openFolder(Binary(t, "stemedb"), Binary(t, "stemectl"))
	u.release = release

	mustHaveOldAnswers(where, u.ctlUser) // it learns trust scores at any time, which the digest covers
	if output := u.run("verify-log", oldCheckpoint, "--full"); !strings.Contains(output, "extends") {
		t.Errorf("the history does not extend the old one:\n%s", output)
	}
	for _, kind := range kindsOf(release, "private") {
		kind.mustHold(where, u.ctlUser)
		kind.mustGoOn(where, u.ctlUser)
	}

	if release.Since(versions.V05) {
		saved[auditedReads](u.ctlUser, oldReads).mustGoOn(where, u.ctlUser)
		owner := saved[assertion.AgentID](u.ctlUser, "owner.json")
		if signer := u.signWithOwnKey("teapot"); signer != owner {
			t.Errorf("the folder's user signs as %s, and was %s in version %s", signer, owner, release.Name)
		}
	}
}

// folderUser is a running `stemedb local`, and its user.
type folderUser struct {
	ctlUser
	server string
	leave  func()
}

// signWithOwnKey stores a claim without naming a key, and returns who has signed it. Each call has an
// empty home, as if on another machine, so only the folder can supply the key of an earlier one.
func (u folderUser) signWithOwnKey(subject string) assertion.AgentID {
	t := u.c.t
	t.Helper()
	home := t.TempDir()
	cmd := exec.CommandContext(t.Context(), u.program, "assert", subject, "colour", "red", "--source", "kitchen", "--data-dir", privateData)
	cmd.Dir = u.c.Dir
	cmd.Env = []string{"HOME=" + home, "PATH=" + filepath.Dir(u.server)}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v, %s", cmd.Args, err, output)
	}
	stored, err := u.client().Query(t.Context(), client.Query{Subject: subject})
	u.c.do(err)
	if len(stored.Assertions) != 1 {
		t.Fatalf("the claims on %s are %+v, want one", subject, stored.Assertions)
	}
	return stored.Assertions[0].Signatures[0].AgentID
}

func (c *Cluster) openFolder(server, stemectl string) folderUser {
	c.t.Helper()
	var said bytes.Buffer
	cmd := exec.Command(server, "local", "--data-dir", privateData) //nolint:noctx // closing its input ends it
	cmd.Dir, cmd.Env, cmd.Stderr = c.Dir, localcluster.CleanEnv(), &said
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
	c.rootKey = user.APIKey
	return folderUser{server: server, leave: leave, ctlUser: c.user(stemectl, &Node{URL: user.URL})}
}
