package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/cli"
)

func TestExitCodes(t *testing.T) {
	for _, tc := range []struct {
		err  error
		want int
	}{
		{nil, exitOK},
		{errors.New("x"), exitError},
		{errUnhealthy, exitUnhealthy},
		{fmt.Errorf("x: %w", &usageError{errors.New("x")}), exitUsage},
		{&client.Error{Problem: v1.Problem{Status: 404}}, exitNotFound},
		{&client.Error{Problem: v1.Problem{Status: 400}}, exitRefused},
		{fmt.Errorf("gave up: %w", &client.Error{Problem: v1.Problem{Status: 503}}), exitUnavailable},
		{fmt.Errorf("x: %w", client.ErrUnreachable), exitUnavailable},
		{fmt.Errorf("%w: 3", errPartial), exitPartial},
	} {
		if got := exitCode(tc.err); got != tc.want {
			t.Errorf("%v gives %d, want %d", tc.err, got, tc.want)
		}
	}
}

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
		if err := cli.Execute(t.Context(), root); exitCode(err) != exitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: exit code %d, %v; want %d and %q", line, exitCode(err), err, exitUsage, want)
		}
	}
}
