package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// localUser is a running `stemedb local`.
type localUser struct {
	localnode.User
	t      *testing.T
	cmd    *exec.Cmd
	input  io.Closer
	output io.Reader
	errors bytes.Buffer
}

func startLocal(t *testing.T, dir string, variables ...string) *localUser {
	t.Helper()
	u := &localUser{t: t, cmd: exec.Command(clustertest.Binary(t, "stemedb"), "local", "--data-dir", dir)}
	u.cmd.Env, u.cmd.Stderr = append(localcluster.CleanEnv(), variables...), &u.errors
	u.input, _ = u.cmd.StdinPipe()
	u.output, _ = u.cmd.StdoutPipe()
	if err := u.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = u.leave() })
	return u
}

func (u *localUser) ready() *localUser {
	u.t.Helper()
	if err := json.NewDecoder(u.output).Decode(&u.User); err != nil {
		u.t.Fatalf("%v: %s", u.leave(), &u.errors)
	}
	return u
}

func (u *localUser) leave() error { return errors.Join(u.input.Close(), u.cmd.Wait()) }

// get returns the status and body of an answer, or 0 if there is none.
func get(url, apiKey string) (int, string) {
	request, _ := http.NewRequest(http.MethodGet, url, nil)
	request.Header.Set("X-API-Key", apiKey)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, ""
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(body)
}

func (u *localUser) stateDepth() {
	u.t.Helper()
	c, _ := client.New([]string{u.URL}, client.WithAPIKey(u.APIKey))
	defer c.Close()
	key, _ := client.GenerateKey()
	claim := &assertion.Assertion{
		Subject: "well", Predicate: "depth", Object: assertion.Number(41), SourceHash: client.SourceHash("survey"),
		SourceClass: assertion.Expert, Confidence: 0.8, Timestamp: 1700000000,
	}
	claim.Sign(key, claim.Timestamp)
	if _, err := c.Assert(u.t.Context(), claim); err != nil {
		u.t.Fatal(err)
	}
}

func knowsDepth(url, apiKey string) bool {
	_, body := get(url+"/v1/answer?subject=well&predicate=depth", apiKey)
	return strings.Contains(body, `"text":"41"`)
}

// nodeOf is the process id of the node that has a data directory, 0 if none has.
func nodeOf(t *testing.T, dir string) int {
	t.Helper()
	file, err := os.Open(filepath.Join(dir, datadir.LockFile))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	if err := syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock); err != nil {
		t.Fatal(err)
	}
	return int(lock.Pid)
}

func TestLocalUsersShareOneNodeUntilTheLastHasGone(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "my mémory", strings.Repeat("long ", 40), strings.Repeat("path", 50))
	var users []*localUser
	for range 5 {
		users = append(users, startLocal(t, dir))
	}
	for _, u := range users {
		if u.ready().URL != users[0].URL || u.APIKey != users[0].APIKey {
			t.Fatalf("one user has the node %s, and another %s", u.URL, users[0].URL)
		}
	}
	users[0].stateDepth()
	last := users[4]
	for _, u := range users[:4] {
		if err := u.leave(); err != nil {
			t.Errorf("%v: %s", err, &u.errors)
		}
	}
	if !knowsDepth(last.URL, last.APIKey) {
		t.Error("the node has not stayed for its last user")
	}
	_ = last.cmd.Process.Kill()
	wait.For(t, "the node stops after its last user was killed", func() bool { return nodeOf(t, dir) == 0 })

	again := startLocal(t, dir).ready()
	if !knowsDepth(again.URL, last.APIKey) {
		t.Error("the claim or the API key did not last")
	}
	if err := again.leave(); err != nil || nodeOf(t, dir) != 0 {
		t.Errorf("the last user did not wait for the node to stop: %v", err)
	}
}

func TestLocalNodeIsPrivate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	u := startLocal(t, dir, "STEMEDB_AUTH_ENABLED=false", "STEMEDB_METER_ENABLED=true", "STEMEDB_BOOTSTRAP_EXPECT=3",
		"STEMEDB_OF_THE_APPLICATION=1", "STEMEDB_SEARCH_ENABLED=false").ready()
	if status, _ := get(u.URL+"/v1/subjects", ""); status != http.StatusUnauthorized {
		t.Errorf("without the key: status %d", status)
	}
	if _, body := get(u.URL+"/v1/search?q=well", u.APIKey); !strings.Contains(body, "search_disabled") {
		t.Errorf("the environment's setting for search was not taken: %s", body)
	}
	if _, body := get(u.URL+"/v1/admin/settings", u.APIKey); !strings.Contains(body, `"meter-enabled","value":"false"`) {
		t.Errorf("the node has quotas: %s", body)
	}
	if ports, known := openPorts(nodeOf(t, dir)); known && ports != 1 {
		t.Errorf("the node has %d open ports", ports)
	}
	keyFile := filepath.Join(dir, "local/api-key")
	if err := errors.Join(u.leave(), os.Chmod(keyFile, 0o644)); err != nil {
		t.Fatal(err)
	}
	next := startLocal(t, dir).ready()
	if status, _ := get(next.URL+"/v1/subjects", u.APIKey); status != http.StatusUnauthorized {
		t.Errorf("with a key that others could read: status %d", status)
	}
	if info, err := os.Stat(keyFile); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the key file: %v, %v", info, err)
	}
}

func TestAnIdleLocalNodeWritesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	startLocal(t, dir).ready().stateDepth()
	files := func() (state string) {
		_ = filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
			if err == nil {
				state += fmt.Sprintln(path, info.Size(), info.ModTime())
			}
			return nil
		})
		return state
	}
	last, since := "", time.Now()
	wait.For(t, "no file changes for as long as three probes of a server's disk take", func() bool {
		if now := files(); now != last {
			last, since = now, time.Now()
		}
		return time.Since(since) > 3*time.Second
	})
}

// openPorts counts the listening TCP sockets and the UDP sockets of a process, on Linux.
func openPorts(pid int) (count int, known bool) {
	links, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	own := map[string]bool{}
	for _, link := range links {
		target, _ := os.Readlink(link)
		own[target] = true
	}
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		text, _ := os.ReadFile("/proc/net/" + table)
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); own["socket:["+f[9]+"]"] && (f[3] == "0A" || table[0] == 'u') {
				count++
			}
		}
	}
	return count, len(links) > 0
}

func TestLocalNodeComesBackAfterACrashAndEndsWithItsFolder(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "memory")
	u := startLocal(t, dir).ready()
	u.stateDepth()
	if pid := nodeOf(t, dir); pid <= 0 || syscall.Kill(pid, syscall.SIGKILL) != nil {
		t.Fatalf("cannot kill the node %d", pid)
	}
	if err := u.cmd.Wait(); err == nil || !strings.Contains(u.errors.String(), "the node has ended") {
		t.Errorf("its user ended with %v: %s", err, &u.errors)
	}
	u = startLocal(t, dir).ready()
	if !knowsDepth(u.URL, u.APIKey) {
		t.Error("the claim was lost")
	}
	if err := os.Rename(dir, dir+"-moved"); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the node ends", func() bool { return nodeOf(t, dir+"-moved") == 0 })
}

func TestLocalFolderCanBeServedToATeam(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	u := startLocal(t, dir).ready()
	u.stateDepth()
	if err := u.leave(); err != nil {
		t.Fatal(err)
	}
	blocks, err := localcluster.ReserveBlocks(1)
	if err != nil {
		t.Fatal(err)
	}
	defer blocks[0].Release()
	at := func(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }
	const root = "5b1e0c7a94d3f8266e41b0d9c35a7f18e2d6490bc73a15f8"
	server := exec.CommandContext(t.Context(), clustertest.Binary(t, "stemedb"), "serve", "--data-dir", dir, "--auth-enabled", "--root-api-key", root,
		"--http-addr", at(blocks[0].Port), "--cluster-addr", at(blocks[0].ClusterPort()), "--gossip-addr", at(blocks[0].GossipPort()))
	server.Env = localcluster.CleanEnv()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the server answers to its root key", func() bool { return knowsDepth("http://"+at(blocks[0].Port), root) })
	refusesFolder(t, dir, "in use by another process")
	if err := errors.Join(server.Process.Signal(syscall.SIGTERM), server.Wait()); err != nil {
		t.Fatal(err)
	}
	u = startLocal(t, dir).ready()
	if !knowsDepth(u.URL, u.APIKey) {
		t.Error("the folder cannot be used privately again")
	}
}

func TestLocalRefusesFoldersOfOthers(t *testing.T) {
	t.Parallel()
	project := t.TempDir()
	if err := os.WriteFile(filepath.Join(project, "search"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	refusesFolder(t, project, "give a new or empty folder")
	refusesFolder(t, filepath.Join(project, "search"), "not a directory")
	if entries, _ := os.ReadDir(project); len(entries) != 1 {
		t.Errorf("the folder now holds %v", entries)
	}
}

func refusesFolder(t *testing.T, dir, reason string) {
	t.Helper()
	u := startLocal(t, dir)
	if err := u.cmd.Wait(); err == nil || !strings.Contains(u.errors.String(), reason) {
		t.Errorf("%s: %v: %s", dir, err, &u.errors)
	}
}
