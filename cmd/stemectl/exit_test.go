package main

import (
	"errors"
	"fmt"
	"net/http/httptest"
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

func TestAMissingNodeIsExplained(t *testing.T) {
	gone := httptest.NewServer(nil)
	gone.Close()
	c, err := client.New([]string{gone.URL}, client.WithAttempts(1))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_, err = c.Health(t.Context(), 0)
	if got := fmt.Sprint(withAdvice(err)); !strings.Contains(got, "stemedb serve") {
		t.Errorf("no advice in %q", got)
	}
	if got := withAdvice(client.ErrUnreachable).Error(); strings.Contains(got, "stemedb serve") {
		t.Errorf("a broken connection gets the advice %q", got)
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
