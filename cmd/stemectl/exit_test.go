package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func TestWrongCommandLinesAreExplained(t *testing.T) {
	for line, want := range map[string]string{
		"assert":                        "stemectl assert SUBJECT PREDICATE VALUE --source NAME",
		"assert --value a --file f":     "--file and --value cannot be used together",
		"cluster join n4":               "this command needs --cluster-addr",
		"answer skeptic":                "a question needs --subject and --predicate",
		"answer layered --subject a":    "a question needs --subject and --predicate",
		"claim list --subjet a":         `Run "stemectl claim list --help"`,
		"claim list --as-of 01/06/2024": "write 2024-06-01 or 2024-01-06",
		"settle --deny {48}":            `such as '{"Number":48}'`,
		"cluster member":                "Did you mean this?\n  stemectl cluster members\n\n",
		"claim erase 40b0e8ce4901 --url http://127.0.0.1:1": "with --reason",
		"assert a b 1 --confidence 80":                      "write 80% or 0.8",
		"claim list --limit ten":                            `--limit cannot be "ten": give a whole number`,
		"assert a b tall --unit m":                          "--unit needs a bare number",
		"members":                                           "stemectl cluster members",
	} {
		root := rootCommand()
		root.SetArgs(strings.Fields(line))
		if err := cli.Execute(t.Context(), root); shell.ExitCode(err) != shell.ExitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: exit code %d, %v; want %d and %q", line, shell.ExitCode(err), err, shell.ExitUsage, want)
		}
	}
}

// Commands rely on the shell to refuse what is not a hash, and it does so only where they have marked one.
func TestAMalformedHashIsAWrongCommandLine(t *testing.T) {
	node := httptest.NewServer(http.NotFoundHandler())
	defer node.Close()
	const claim = " --subject a --predicate b --source c --value d"
	for _, line := range []string{
		"get ?", "trace ?", "vote ?", "supersede ?", "quarantine approve ? --reason r", "admission ?", "endorse ?", "trust ?",
		"signing-keys list ?", "signing-keys revoke ?", "signing-keys succeed ? FULL", "signing-keys succeed FULL ?",
		"signing-keys revoke FULL --from ?", "signing-keys revoke FULL --from=", "supersede FULL --by ?", "epoch e --supersedes ?",
		"query --epoch ?", "query --agent ?", "query --source-hash ?", "search --agent ?", "search --source-hash ?",
		"conflicts --source-hash ?", "source register --source-hash ?", "keys create --role write --agent ?", "verify-log --claim ?",
		"settle --value 1 --evidence FULL,?", "prepare --parent ?" + claim, "prepare --derived-from FULL,,FULL" + claim,
		"assert --corrects ?" + claim,
	} {
		args := strings.Fields(strings.ReplaceAll(line, "FULL", strings.Repeat("ab", 32)) + " --url " + node.URL)
		if err := grammarFor(false).Run(t.Context(), rootCommand(), args); shell.ExitCode(err) != shell.ExitUsage || !strings.Contains(err.Error(), "hash") && !strings.Contains(err.Error(), "digits") {
			t.Errorf("%s: exit code %d, %v", line, shell.ExitCode(err), err)
		}
	}
}
