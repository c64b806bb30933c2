package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/stemedb/stemedb/cmd/stemectl/mcphost"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

func TestMCPOnAFolder(t *testing.T) {
	programs := t.TempDir()
	if err := os.Symlink(clustertest.Binary(t, "stemedb"), filepath.Join(programs, "stemedb")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", programs+":"+os.Getenv("PATH"))
	t.Setenv("STEMEDB_KEYRING", t.TempDir())
	t.Setenv("STEMEDB_API_KEY", "of-another-node")
	dir, file := filepath.Join(t.TempDir(), "my memory"), filepath.Join(t.TempDir(), "mcp.json")
	if out, err := exec.Command("stemectl", "mcp", "install", "cursor", "--config", file, "--data-dir", dir, "--write").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var config struct{ MCPServers map[string]mcphost.Server }
	content, _ := os.ReadFile(file)
	if err := json.Unmarshal(content, &config); err != nil || strings.Contains(string(content), "STEMEDB_API_KEY") {
		t.Fatalf("%v: %s", err, content)
	}
	entry := config.MCPServers["stemedb"]
	first := mcptest.Connect(t, &sdk.CommandTransport{Command: asStemectl(exec.Command(entry.Command, entry.Args...))})
	first.Call(`state {"subject":"Kiln","predicate":"peak","source":"log","value":"1200"}`, "created #")

	t.Setenv(shell.SigningKeyVariable, strings.Repeat("5e", 32))
	second := mcptest.Connect(t, &sdk.CommandTransport{Command: exec.Command("stemectl", "mcp", "--data-dir", dir)})
	second.Call(`state {"subject":"Kiln","predicate":"peak","source":"manual","value":"900"}`, "created #")

	lockFile, err := os.Open(filepath.Join(dir, "LOCK"))
	if err != nil {
		t.Fatal(err)
	}
	defer lockFile.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	if err := syscall.FcntlFlock(lockFile.Fd(), syscall.F_GETLK, &lock); err != nil || lock.Pid <= 0 || syscall.Kill(int(lock.Pid), syscall.SIGKILL) != nil {
		t.Fatalf("cannot kill the node %d: %v", lock.Pid, err)
	}
	first.Call(`ask {"subject":"Kiln","predicate":"peak"}`, "1200", "900")

	out, err := exec.Command("stemectl", "mcp", "--data-dir", dir, "--api-key", "k").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "leave out --url, --api-key") {
		t.Errorf("with --api-key: %v: %s", err, out)
	}
}
