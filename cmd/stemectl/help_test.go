package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/testkit/clitest"
)

func TestTheReferenceIsCurrent(t *testing.T) {
	t.Setenv("STEMEDB_KEYRING", "~/.config/stemedb/keys") // a default of some flags
	elsewhere := clitest.Elsewhere{Commands: map[string]string{
		"stemectl table":                "[the rules of tables](export.md)",
		"stemectl import":               "[the guide](../use/import.md) and [the rules of an import](import.md)",
		"stemectl load":                 "[the guide](../use/jobs.md) and [the keys of a job file](jobs.md)",
		"stemectl mcp":                  "[the ways to connect](mcp.md#ways-to-connect)",
		"stemectl claim watch":          "[Webhooks](#webhooks)",
		"stemectl source imports undo":  "[how to name the import](../use/import.md#undo-the-last-import)",
		"stemectl backup export":        "[the rules of exports](export-format.md), and those of [CSV and xlsx](export.md#tables-of-claims-and-answers)",
		"stemectl backup verify-export": "[what it checks](export-format.md#verifying)",
	}}
	clitest.Program{Root: rootCommand}.CheckReference(t, "../../docs/reference/cli.md", elsewhere)
}

func TestTheFirstHelpIsShort(t *testing.T) {
	help, _ := inProcess(t, "--help")
	if listed := regexp.MustCompile(`(?m)^  [a-z-]+  +[A-Z]`).FindAllString(help, -1); len(listed) < 15 || len(listed) > 20 {
		t.Errorf("the first help lists %d commands; put a new one under a noun:\n%s", len(listed), help)
	}
}

func TestTheHelpShowsASwitchWithoutValues(t *testing.T) {
	help, _ := inProcess(t, "ask", "--help")
	if !strings.Contains(help, "  --json  ") {
		t.Errorf("the help does not list --json as it is typed:\n%s", help)
	}
}

func TestTheHelpHasOneWordForOneThing(t *testing.T) {
	// These are values that the API defines, Raft's own word, that of the MCP memory server, and the usual term for matching.
	allowed := strings.NewReplacer("conflict_score", "", "--type entity", "", "boolean, entity", "", "cluster snapshot", "", "Take a snapshot", "",
		"entities, observations", "", "entity resolution", "")
	other := regexp.MustCompile(`(?i).*\b(conflict|entit(y|ies)|snapshot|withdr[ae]w|decay|aging).*`)
	for _, cmd := range cli.Visible(rootCommand()) {
		help := strings.Join([]string{cmd.Short, cmd.Long, cmd.Example, cmd.LocalFlags().FlagUsages()}, "\n")
		for _, line := range other.FindAllString(allowed.Replace(help), -1) {
			t.Errorf("%s: say dispute, subject, edition, retract or ageing in %q", cmd.CommandPath(), line)
		}
	}
}
