package compat

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestReleasedNames(t *testing.T) {
	suite.System(t, suite.Slow)
	if *record != "" {
		write(t, "names.txt", names(t, *source, func(name string) string { return filepath.Join(*source, "bin", name) }))
		return
	}
	checkKept(t, "names.txt", names(t, checkout, func(name string) string { return clustertest.Binary(t, name) }))
}

// names lists what one version offers. Its settings are the flags of `stemedb serve`, and other
// tests hold its page of metrics to what nodes show.
func names(t *testing.T, root string, program func(name string) string) (all []string) {
	t.Helper()
	for _, name := range []string{"stemedb", "stemectl", "pharma-ingest", "load-test"} {
		all = append(all, commands(t, program(name), []string{name}, nil)...)
	}
	for _, row := range metricRow.FindAllStringSubmatch(read(t, filepath.Join(root, "docs", "reference", "metrics.md")), -1) {
		all = append(all, "metric "+row[1])
	}
	all = append(all, tools(t, program("stemectl"))...)
	slices.Sort(all)
	return slices.Compact(all)
}

var (
	metricRow = regexp.MustCompile("(?m)^\\| `([a-z_]+)` \\| (?:counter|gauge|histogram|summary) ")
	flagLine  = regexp.MustCompile(`(?m)^ +(?:(-\w), )?(--[a-z0-9-]+)`)
	// childLine is how cobra's completion offers a subcommand.
	childLine = regexp.MustCompile(`(?m)^([a-z][a-z-]*)\t`)
)

// commands lists a command, its flags, and the same of its subcommands.
func commands(t *testing.T, program string, path []string, parent []byte) []string {
	t.Helper()
	run := func(args ...string) []byte {
		output, _ := exec.CommandContext(t.Context(), program, args...).Output() // a program without subcommands has no completion
		return output
	}
	help := run(append(slices.Clone(path[1:]), "--help")...)
	if slices.Equal(help, parent) { // the completion offered an argument
		return nil
	}
	command := strings.Join(path, " ")
	found := []string{command}
	for _, line := range flagLine.FindAllSubmatch(help, -1) {
		for _, name := range line[1:] {
			found = append(found, strings.TrimSpace(command+" "+string(name)))
		}
	}
	if !strings.Contains(string(help), command+" [command]") {
		return found
	}
	for _, child := range childLine.FindAllSubmatch(run(slices.Concat([]string{"__complete"}, path[1:], []string{""})...), -1) {
		if name := string(child[1]); name != "help" && name != "completion" {
			found = append(found, commands(t, program, append(slices.Clone(path), name), help)...)
		}
	}
	return found
}

// tools lists the MCP tools and their arguments.
func tools(t *testing.T, stemectl string) (found []string) {
	t.Helper()
	key := filepath.Join(t.TempDir(), "key.pem")
	if output, err := exec.CommandContext(t.Context(), stemectl, "keys", "generate", key).CombinedOutput(); err != nil {
		t.Fatalf("make a key: %v, %s", err, output)
	}
	server := exec.Command(stemectl, "mcp", "--key", key) //nolint:noctx // the session ends it
	for _, tool := range mcptest.Connect(t, &sdk.CommandTransport{Command: server}).List() {
		found = append(found, "tool "+tool.Name)
		arguments, _ := tool.InputSchema.(map[string]any)["properties"].(map[string]any)
		for name := range arguments {
			found = append(found, "tool "+tool.Name+" "+name)
		}
	}
	return found
}
