package main

import (
	"bufio"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/stemedb/stemedb/cmd/stemectl/agents"
	"github.com/stemedb/stemedb/cmd/stemectl/mcphost"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// TestMCP starts the command as a host would, from the entry that install has written.
func TestMCP(t *testing.T) {
	cluster, err := localcluster.Temporary(t.Context(), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	t.Setenv("STEMEDB_KEYRING", t.TempDir())
	t.Setenv(agents.TokenVariable, "")
	file := filepath.Join(t.TempDir(), "mcp.json")
	if out, err := exec.Command("stemectl", "mcp", "install", "cursor", "--config", file, "--url", cluster.URLs()[0], "--write").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var config struct{ MCPServers map[string]mcphost.Server }
	content, _ := os.ReadFile(file)
	if err := json.Unmarshal(content, &config); err != nil {
		t.Fatal(err)
	}
	entry := config.MCPServers["stemedb"]
	const claim = `{"subject":"Aspirin","predicate":"dose","source":"label","value":`
	stdio := mcptest.Connect(t, &sdk.CommandTransport{Command: asStemectl(exec.Command(entry.Command, entry.Args...))})
	stdio.Call(`state `+claim+`"100"}`, "created #")
	stdio.Call(`search {"agent":"cursor"}`, "Aspirin | dose = 100", "by cursor @")

	piped := asStemectl(exec.CommandContext(t.Context(), entry.Command, entry.Args...))
	piped.Stdin = strings.NewReader(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18"}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"ask","arguments":{"subject":"Aspirin","predicate":"dose"}}}
`)
	if out, err := piped.CombinedOutput(); err != nil || !strings.Contains(string(out), `"id":2,"result":{"content":`) {
		t.Errorf("a call just before the end of the input: %v: %s", err, out)
	}

	listening := asStemectl(exec.CommandContext(t.Context(), entry.Command, append(entry.Args, "--listen", ":0")...))
	stderr, _ := listening.StderrPipe()
	if err := listening.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(stderr)
	lastWord := func() string {
		lines.Scan()
		return lines.Text()[strings.LastIndex(lines.Text(), " ")+1:]
	}
	url, token := lastWord(), lastWord()
	if !strings.HasPrefix(url, "http://127.0.0.1:") {
		t.Fatalf("it listens on %q", url)
	}
	if response, err := http.Post(url, "application/json", nil); err != nil || response.StatusCode != http.StatusUnauthorized {
		t.Errorf("without the token: %v, %v", response, err)
	}
	mcptest.OverHTTP(t, url, token).Call(`correct `+claim+`"75"}`, "replaces #", "dose = 75")
	listening.Process.Signal(os.Interrupt)
	if err := listening.Wait(); err != nil {
		t.Errorf("after an interrupt: %v", err)
	}
}
