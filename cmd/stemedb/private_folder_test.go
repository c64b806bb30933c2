package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/strays"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func (u *localUser) kill(dir string) {
	u.t.Helper()
	if pid := nodeOf(u.t, dir); pid <= 0 || syscall.Kill(pid, syscall.SIGKILL) != nil {
		u.t.Fatalf("cannot kill the node %d", pid)
	}
	_ = u.cmd.Wait() // it says that the node has ended
}

func TestLocalFolderIsHiddenFromGit(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, ".gitignore")
	for range 2 { // the second time, the folder is like one of version 0.3
		u := startLocal(t, dir).ready()
		if content, err := os.ReadFile(path); err != nil || !strings.HasSuffix(string(content), "\n*\n") || u.Warnings != nil {
			t.Errorf("the file is %q, %v; warnings: %q", content, err, u.Warnings)
		}
		must(t, u.leave(), os.Remove(path))
	}
	must(t, os.WriteFile(path, []byte("local/\n"), 0o600), startLocal(t, dir).ready().leave())
	if content, _ := os.ReadFile(path); string(content) != "local/\n" {
		t.Errorf("the user's own file became %q", content)
	}
}

func TestLocalNodeStartsWithoutWhatOnlyALostLogHad(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	u := startLocal(t, dir).ready()
	u.stateDepth()
	wait.For(t, "the node has noted its cluster, which it does with its next report", func() bool {
		identity, err := os.ReadFile(filepath.Join(dir, "node.json"))
		return err == nil && strings.Contains(string(identity), `"cluster_id"`)
	})
	u.kill(dir)
	must(t, os.Remove(filepath.Join(dir, "raft.db")))
	for _, u = range []*localUser{startLocal(t, dir).ready(), startLocal(t, dir).ready()} {
		if len(u.Warnings) != 1 || !strings.Contains(u.Warnings[0], "may be missing") {
			t.Errorf("the warnings are %q", u.Warnings)
		}
	}
	u.stateDepth()
}

func TestErasedTextLeavesALocalFolder(t *testing.T) {
	t.Parallel()
	const secret = "zyxwquorv"
	for name, end := range map[string]func(t *testing.T, u *localUser, dir string){
		"the last user leaves": func(*testing.T, *localUser, string) {},
		"the node is killed": func(t *testing.T, u *localUser, dir string) {
			u.kill(dir)
			must(t, startLocal(t, dir).ready().leave())
		},
		"another user stays": func(t *testing.T, u *localUser, dir string) {
			cmd := exec.Command(clustertest.Binary(t, "stemedb"), "local", "--await-purge", "--data-dir", dir)
			cmd.Env = localcluster.CleanEnv()
			if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "erased content may remain in files") {
				t.Errorf("%v: %s", err, out)
			}
			u.kill(dir)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			u := startLocal(t, dir).ready()
			c, _ := client.New([]string{u.URL}, client.WithAPIKey(u.APIKey))
			key, _ := client.GenerateKey()
			claim := &assertion.Assertion{
				Subject: "safe", Predicate: "word", Object: assertion.Text(secret), SourceHash: client.SourceHash("note"),
				SourceClass: assertion.Expert, Confidence: 0.8, Timestamp: 1700000000,
			}
			claim.Sign(key, claim.Timestamp)
			_, err := c.Assert(t.Context(), claim)
			c.Close()
			u.stateDepth()
			must(t, err, u.leave())

			damagedLog := strings.Repeat(secret, 4096)
			must(t, os.WriteFile(filepath.Join(dir, "raft.db"), []byte(damagedLog), 0o600))
			must(t, os.WriteFile(filepath.Join(dir, "local/log"), []byte(secret), 0o600))
			foreign := strays.Plant(t, dir)

			u = startLocal(t, dir).ready()
			if len(u.Warnings) != 2 || !strings.Contains(u.Warnings[0], "damaged-log-") || !strings.Contains(u.Warnings[1], ".DS_Store") {
				t.Errorf("the warnings are %q", u.Warnings)
			}
			c, _ = client.New([]string{u.URL}, client.WithAPIKey(u.APIKey))
			_, err = c.Erase(t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{claim.ContentHash()}, Reason: "asked"})
			c.Close()
			must(t, err)
			end(t, u, dir)
			_ = u.leave() // unless its node was killed
			foreign.Remove(t)
			if files := remnants.Find(t, dir, secret); files != nil {
				t.Errorf("the text is still in %v", files)
			}
			u = startLocal(t, dir).ready()
			if !knowsDepth(u.URL, u.APIKey) || strings.Contains(strings.Join(u.Warnings, ""), "recovered") {
				t.Errorf("the other claim is lost, or the warning is repeated: %q", u.Warnings)
			}
		})
	}
}
