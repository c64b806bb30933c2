//go:build linux

package shell

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/spf13/cobra"
)

// shownBy returns what a function prints to a command's standard output, which is a terminal or a pipe.
func shownBy(t *testing.T, onTerminal bool, show func(*cobra.Command)) string {
	t.Helper()
	cmd := &cobra.Command{}
	if !onTerminal {
		var out strings.Builder
		cmd.SetOut(&out)
		show(cmd)
		return out.String()
	}
	ours, theirs, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer ours.Close()
	defer theirs.Close()
	cmd.SetOut(theirs)
	show(cmd)
	fmt.Fprint(theirs, "$")
	screen, err := bufio.NewReader(ours).ReadString('$')
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(strings.TrimSuffix(screen, "$"), "\r\n", "\n")
}

func TestOnlyAPersonGetsTheSummary(t *testing.T) {
	const summary, details = "Stored \\x1b[2J.\n", "status  created\n"
	for _, c := range []struct {
		name             string
		app              App
		onTerminal       bool
		forPeople, brief bool
		want             string
	}{
		{"a terminal", App{Output: "table"}, true, true, true, summary},
		{"a terminal with --verbose", App{Output: "table", Verbose: true}, true, true, false, summary + "\n" + details},
		{"a terminal with --json", App{Output: "json"}, true, false, false, "\"created\"\n"},
		{"a terminal with -o csv", App{Output: "table", format: "csv"}, true, false, false, "status\tcreated\n"},
		{"a terminal with -o FILE", App{Output: "table", format: "table", file: "out.txt"}, true, false, false, details},
		{"a terminal with the command's own file", App{Output: "table", file: "all.ndjson"}, true, true, true, summary},
		{"a pipe", App{Output: "table"}, false, false, false, details},
		{"a pipe with --verbose", App{Output: "table", Verbose: true}, false, false, false, details},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := shownBy(t, c.onTerminal, func(cmd *cobra.Command) {
				if forPeople, brief := c.app.ForPeople(cmd), c.app.Brief(cmd); forPeople != c.forPeople || brief != c.brief {
					t.Errorf("ForPeople is %v, and Brief is %v", forPeople, brief)
				}
				err := c.app.Tell(cmd, "created", func(w io.Writer) {
					Say(w, "Stored %s.", "\x1b[2J")
				}, func(w io.Writer) {
					Row(w, "status", "created")
				})
				if err != nil {
					t.Error(err)
				}
			})
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAMessageBecomesASentence(t *testing.T) {
	for message, want := range map[string]string{"": "", "it is done": "It is done.", "über all.": "Über all."} {
		if got := AsSentence(message); got != want {
			t.Errorf("%q became %q, want %q", message, got, want)
		}
	}
}
