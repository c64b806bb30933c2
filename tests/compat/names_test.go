package compat

import (
	"flag"
	"os"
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

var (
	source = flag.String("source", "", "folder with the source of a release, and its programs in bin/")
	record = flag.String("record", "", "file to write the names of that release to")
)

func TestReleasedNames(t *testing.T) {
	suite.System(t, suite.Slow)
	if *record != "" {
		released := names(t, *source, func(name string) string { return filepath.Join(*source, "bin", name) })
		if err := os.WriteFile(*record, []byte(strings.Join(released, "\n")+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	program := func(name string) string { return clustertest.Binary(t, name) }
	today := names(t, "../..", program)
	lists, err := filepath.Glob("../../api/testdata/released/*/names.txt")
	if err != nil || len(lists) == 0 {
		t.Fatalf("no list of released names: %v", err)
	}
	for _, list := range lists {
		for name := range strings.Lines(read(t, list)) {
			name = strings.TrimSpace(name)
			if !slices.Contains(today, name) {
				today = append(today, hidden(t, program, name)...)
			}
			if !slices.Contains(today, name) {
				t.Errorf("%s, which version %s has, is gone", name, filepath.Base(filepath.Dir(list)))
			}
		}
	}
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

// hidden looks for a command or a flag that the help does not list. For a command, it returns its flags too.
func hidden(t *testing.T, program func(name string) string, name string) []string {
	t.Helper()
	words := strings.Fields(name)
	if words[0] == "metric" || words[0] == "tool" {
		return nil
	}
	isFlag := strings.HasPrefix(words[len(words)-1], "-")
	args := append(slices.Clone(words[1:]), "--help")
	if isFlag { // with a value that flags of most types take
		args[len(args)-2] += "=1"
	}
	// A word that a command takes as an argument would print that command's help.
	help, err := exec.CommandContext(t.Context(), program(words[0]), args...).Output()
	switch {
	case err != nil:
		return nil
	case isFlag:
		return []string{name}
	}
	if last := words[len(words)-1]; !regexp.MustCompile(`(?m)^(Usage:\n.* |Aliases:\n.* )` + last + `\b`).Match(help) {
		return nil
	}
	return commands(t, program(words[0]), words, nil)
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

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
