package main

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/cli"
)

func TestWrongCommandLinesAreExplained(t *testing.T) {
	for line, want := range map[string]string{
		"assert":                     "give one of --text, --number, --boolean, --reference or --file",
		"assert --text a --number 1": "--text and --number cannot be used together",
		"cluster join n4":            "this command needs --cluster-addr",
		"skeptic":                    "a question needs --subject and --predicate",
		"layered --subject a":        "a question needs --subject and --predicate",
		"query --subjet a":           `Run "stemectl query --help"`,
		"query --as-of 01/06/2024":   "a date (2026-01-31)",
		"settle --object 48":         `such as '{"Number":48}'`,
		"cluster list":               "Did you mean this?\n  stemectl cluster members\n\n",
		"members":                    "stemectl cluster members",
	} {
		root := rootCommand()
		root.SetArgs(strings.Fields(line))
		if err := cli.Execute(t.Context(), root); shell.ExitCode(err) != shell.ExitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: exit code %d, %v; want %d and %q", line, shell.ExitCode(err), err, shell.ExitUsage, want)
		}
	}
}
