package clustertest

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// stemectl runs the admin tool against all nodes of a cluster, as root.
func stemectl(c *Cluster, args ...string) (output string, exit int) {
	c.t.Helper()
	return stemectlAt(c, c.Nodes, args...)
}

// stemectlAt is stemectl against some nodes.
func stemectlAt(c *Cluster, nodes []*Node, args ...string) (output string, exit int) {
	c.t.Helper()
	return runCtl(c, Binary(c.t, "stemectl"), nodes, args...)
}

// runCtl runs the stemectl at a path, which may be that of another version.
func runCtl(c *Cluster, program string, nodes []*Node, args ...string) (output string, exit int) {
	c.t.Helper()
	var flags []string
	for _, n := range nodes {
		flags = append(flags, "--url", n.URL)
	}
	cmd := exec.CommandContext(c.t.Context(), program, append(args, flags...)...)
	cmd.Env = append(os.Environ(), "STEMEDB_API_KEY="+c.rootKey)
	out, err := cmd.CombinedOutput()
	var failed *exec.ExitError
	if err != nil && !errors.As(err, &failed) {
		c.t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func TestDoctorAndSupportBundle(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const gossipKey = "6b1f0c2d3e4f5a6978695a4b3c2d1e0f"
	c := Start(t, Options{Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret, "gossip-key": gossipKey}})
	root := as(t, rootSecret, c.Nodes[0])
	made := c.newKey(root, v1.KeyRequest{Role: assertion.RoleWrite})
	c.Write(0, 20)
	c.WaitFor("doctor finds nothing that fails", func() bool {
		output, exit := stemectl(c, "doctor")
		return exit == 0 || disk.OnlySpaceFails(output)
	})
	output, exit := stemectl(c, "doctor")
	for _, check := range []string{"quorum", "leader", "digest", "lag", "clocks", "versions", "ports", "disk", "authentication", "3 of 3 voters"} {
		if !strings.Contains(output, check) {
			t.Errorf("doctor says nothing of %s (exit code %d): %s", check, exit, output)
		}
	}

	file := filepath.Join(t.TempDir(), "bundle.tar.gz")
	if output, exit := stemectl(c, "debug", "dump", "--file", file); exit != 0 {
		t.Fatalf("debug dump: exit code %d, %s", exit, output)
	}
	files := unpack(t, file)
	for _, name := range []string{"doctor.json", "autopilot.json", "stemectl.json"} {
		if files[name] == "" || strings.Contains(files[name], `"error":`) {
			t.Errorf("%s: %s", name, files[name])
		}
	}
	seed, err := os.ReadFile(filepath.Join(c.Nodes[0].DataDir, "node.key"))
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes {
		for name, want := range map[string]string{"status.json": `"commit_index"`, "metrics.txt": "stemedb_raft_term", "settings.json": `"gossip-key"`} {
			if content := files[n.Name+"/"+name]; !strings.Contains(content, want) {
				t.Errorf("%s of %s lacks %s: %.300s", name, n.Name, want, content)
			}
		}
	}
	for name, content := range files {
		for what, secret := range map[string]string{"root key": rootSecret, "gossip key": gossipKey, "API key": made.Secret, "node key": strings.TrimSpace(string(seed))} {
			if strings.Contains(content, secret) {
				t.Errorf("%s holds the %s", name, what)
			}
		}
	}
	if output, exit := stemectl(c, "debug", "dump", "--file", file); exit == 0 {
		t.Errorf("an existing bundle was overwritten: %s", output)
	}

	for _, n := range c.Followers() {
		c.Kill(n)
	}
	output, exit = stemectl(c, "doctor")
	if exit != 7 || !strings.Contains(output, "fail") || disk.OnlySpaceFails(output) {
		t.Errorf("doctor without a quorum: exit code %d, %s", exit, output)
	}
}

// A node that was killed and does not know how much of its log is committed waits for a
// leader, and says so in the same words wherever somebody looks.
func TestARecoveringNodeSaysWhatItLacks(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{})
	c.Write(0, 50)
	c.WaitEqual()
	c.KillAll()
	alone := c.Nodes[0]
	c.do(os.Remove(filepath.Join(alone.DataDir, "committed")))
	from := len(c.Log(alone))
	c.do(alone.Start())
	const why = "this node is recovering, and answers when it has caught up, which it does by itself: only a leader can tell"
	c.WaitLog(alone, from, why)
	for _, command := range []string{"doctor", "cluster status"} {
		c.WaitFor(command+" says what the node lacks", func() bool {
			output, _ := stemectlAt(c, c.Nodes[:1], strings.Fields(command)...)
			return strings.Contains(output, why)
		})
	}
	for _, n := range c.Nodes[1:] {
		c.do(n.Start())
	}
	c.WaitReady()
	c.WaitFor("no node is shown as recovering any more", func() bool {
		output, exit := stemectl(c, "cluster", "status")
		return exit == 0 && !strings.Contains(output, "recovering")
	})
}

func TestDoctorOnBackups(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	notAFolder := filepath.Join(t.TempDir(), "share")
	c := Start(t, Options{})
	c.do(os.WriteFile(notAFolder, nil, 0o600))
	doctorSays := func(pattern string) {
		c.WaitFor("doctor says "+pattern, func() bool {
			output, _ := stemectl(c, "doctor")
			return regexp.MustCompile(pattern).MatchString(output)
		})
	}
	restartAll := func() {
		c.KillAll()
		for _, n := range c.Nodes {
			c.do(n.Start())
		}
		c.WaitReady()
	}

	c.Write(0, 1)
	doctorSays(`warn +backup +no full backup`)
	if output, exit := stemectl(c, "backup", "create", "--dir", t.TempDir()); exit != 0 {
		t.Fatal(output)
	}
	restartAll()
	doctorSays(`(?s)ok +backup .*ok +settings`)

	for _, n := range c.Nodes {
		n.Settings["backup-url"] = filepath.Join(notAFolder, n.Name)
	}
	restartAll()
	doctorSays(`(?s)warn +backup .*failed: .*share.*backup-url has one value on`)
	c.WaitFor("the leader exports the failure", func() bool { return ScrapeMetrics(t, c.Leader()).Values["stemedb_backup_failing"] == 1 })
}

// unpack reads a bundle.
func unpack(t *testing.T, file string) map[string]string {
	t.Helper()
	in, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	packed, err := gzip.NewReader(in)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for r := tar.NewReader(packed); ; {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		files[header.Name] = string(content)
	}
}
