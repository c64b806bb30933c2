package clustertest

import (
	"encoding/csv"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// ctlUser is somebody who uses some nodes with some version of stemectl. All names of files are relative to the
// user's folder, so that a recording holds no path of the machine that made it.
type ctlUser struct {
	c       *Cluster
	program string
	nodes   []*Node
	// dir is the working directory and the home of the commands.
	dir string
	// release is the version whose data is recorded or opened, if any.
	release versions.Release
}

func (c *Cluster) user(program string, nodes ...*Node) ctlUser {
	u := ctlUser{c: c, program: program, nodes: nodes, dir: filepath.Join(c.Dir, "user")}
	c.do(os.MkdirAll(u.dir, 0o700))
	return u
}

// at is the same user at one node.
func (u ctlUser) at(n *Node) ctlUser {
	u.nodes = []*Node{n}
	return u
}

// of is the same user, with the same files, at another cluster.
func (u ctlUser) of(c *Cluster) ctlUser {
	u.c, u.nodes = c, c.Nodes
	return u
}

func (u ctlUser) command(args ...string) *exec.Cmd {
	for _, n := range u.nodes {
		args = append(args, "--url", n.URL)
	}

	cmd := exec.CommandContext(u.c.t.Context(), u.program, args...)
	cmd.Dir = u.dir
	cmd.Env = append(localcluster.CleanEnv(), "STEMEDB_API_KEY="+u.c.rootKey, "HOME="+u.dir, "XDG_CONFIG_HOME="+u.path(".config"))
	return cmd
}

// run returns the standard output of a command, and ends the test if it fails.
func (u ctlUser) run(args ...string) string {
	u.c.t.Helper()
	var messages strings.Builder
	cmd := u.command(args...)
	cmd.Stderr = &messages

	output, err := cmd.Output()
	if err != nil {
		u.c.t.Fatalf("%s %v: %v\n%s%s", u.program, args, err, output, &messages)
	}
	return string(output)
}

// csv runs a command whose last argument is to be the name of a CSV file, and returns that file's rows.
func (u ctlUser) csv(args ...string) [][]string {
	u.c.t.Helper()
	path := filepath.Join(u.c.t.TempDir(), "output.csv")
	u.run(append(args, path)...)

	text, err := os.ReadFile(path)
	u.c.do(err)
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	u.c.do(err)
	return rows
}

func (u ctlUser) client() *client.Client { return u.c.Client(u.nodes...) }

// get returns the body of a successful answer.
func (u ctlUser) get(target string) string {
	u.c.t.Helper()
	status, body := u.c.request(u.nodes[0], u.c.rootKey, "GET "+target, "")
	if status != http.StatusOK {
		u.c.t.Fatalf("%s: %d %s", target, status, body)
	}
	return body
}

// assert stores signed claims in one batch.
func (u ctlUser) assert(claims ...*assertion.Assertion) {
	u.c.t.Helper()
	answer, err := u.client().AssertBatch(u.c.t.Context(), claims)
	u.c.do(err)

	for i, result := range answer.Results {
		if result.Code != "" {
			u.c.t.Fatalf("the claim on %s: %+v", claims[i].Subject, result)
		}
	}
}

func (u ctlUser) path(name string) string { return filepath.Join(u.dir, name) }

func (u ctlUser) write(name, text string) {
	u.c.t.Helper()
	u.c.do(os.MkdirAll(filepath.Dir(u.path(name)), 0o700))
	u.c.do(os.WriteFile(u.path(name), []byte(text), 0o600))
}

func (u ctlUser) read(name string) string {
	u.c.t.Helper()
	text, err := os.ReadFile(u.path(name))
	u.c.do(err)
	return string(text)
}

func (u ctlUser) loadKey(name string) assertion.PrivateKey {
	u.c.t.Helper()
	key, err := client.LoadKey(u.path(name))
	u.c.do(err)
	return key
}

// save writes a value as JSON, for saved to read.
func (u ctlUser) save(name string, value any) {
	u.c.t.Helper()
	text, err := json.MarshalIndent(value, "", " ")
	u.c.do(err)
	u.write(name, string(text))
}

func saved[T any](u ctlUser, name string) (value T) {
	u.c.t.Helper()
	u.c.do(json.Unmarshal([]byte(u.read(name)), &value))
	return value
}

// ctlOf returns a function that runs some version of stemectl, and ends the test if that fails.
func (c *Cluster) ctlOf(program string, nodes ...*Node) func(args ...string) string {
	return func(args ...string) string {
		c.t.Helper()
		output, exit := runCtl(c, program, nodes, args...)
		if exit != 0 {
			c.t.Fatalf("%s %v: exit code %d, %s", program, args, exit, output)
		}
		return output
	}
}
