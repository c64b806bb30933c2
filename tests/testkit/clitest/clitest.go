// Package clitest checks the whole command tree of a program against the rules of internal/process/cli, and
// generates the command reference from it.
package clitest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/process/cli"
)

// Program is the command line of one program.
type Program struct {
	Root      func() *cobra.Command
	ExitCode  func(error) int
	ExitUsage int
}

// Check tests --version, and the help, examples and usage errors of every command.
func (p Program) Check(t *testing.T) {
	root := p.Root()
	if _, out, err := p.parse(t, "--version"); err != nil || out != root.Version+"\n" || !strings.HasPrefix(out, root.Name()+" ") {
		t.Errorf("--version prints %q (%v)", out, err)
	}
	for _, cmd := range cli.Visible(root) {
		t.Run(cmd.CommandPath(), func(t *testing.T) {
			if cmd.Parent() == root && cmd.GroupID == "" {
				t.Error("the command is in no group: add it with cli.AddGroup")
			}
			if cmd.Short == "" || cmd != root && len(cmd.Short) > 72 {
				t.Errorf("the summary must have 1 to 72 characters: %q", cmd.Short)
			}
			p.checkExamples(t, cmd)
			p.checkUsageErrors(t, cmd)
		})
	}
}

// parse runs a command line with commands that do nothing, and returns which one was reached.
func (p Program) parse(t *testing.T, args ...string) (reached, output string, err error) {
	root := p.Root()
	root.PersistentPreRunE = nil
	for _, cmd := range cli.Tree(root) {
		if cmd.Runnable() {
			cmd.RunE = func(*cobra.Command, []string) error { reached = cmd.CommandPath(); return nil }
		}
	}
	var out strings.Builder
	root.SetOut(&out)
	root.SetArgs(append([]string{}, args...)) // nil would mean the test's own arguments
	err = cli.Execute(t.Context(), root)
	return reached, out.String(), err
}

var shellWord = regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`)

// Words splits a command line as a shell does, and leaves out a redirection.
func Words(line string) (words []string) {
	for _, word := range shellWord.FindAllStringSubmatch(line, -1) {
		if word[0] == ">" {
			break
		}
		words = append(words, word[1]+word[2]+word[3])
	}
	return words
}

func (p Program) checkExamples(t *testing.T, cmd *cobra.Command) {
	shown := false
	for line := range strings.Lines(strings.ReplaceAll(cmd.Example, "\\\n", "")) {
		words := Words(line)
		start := slices.Index(words, cmd.Root().Name())
		if start < 0 {
			t.Fatalf("the example %q does not call the program", line)
		}
		reached, _, err := p.parse(t, words[start+1:]...)
		if err != nil || reached == "" {
			t.Errorf("the example %q is not accepted: %v", line, err)
		}
		shown = shown || strings.HasPrefix(reached+" ", cmd.CommandPath()+" ")
	}
	if !shown {
		t.Error("no example shows the command")
	}
}

func (p Program) checkUsageErrors(t *testing.T, cmd *cobra.Command) {
	path := strings.Fields(cmd.CommandPath())[1:]
	refused := func(args []string, wants ...string) {
		_, out, err := p.parse(t, args...)
		if err == nil || p.ExitCode(err) != p.ExitUsage || out != "" {
			t.Fatalf("%q prints %q and ends with %v, want exit code %d", args, out, err, p.ExitUsage)
		}
		for _, want := range wants {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%q: the error lacks %q:\n%v", args, want, err)
			}
		}
	}
	for _, sub := range cmd.Commands() {
		if sub.Hidden {
			continue
		}
		typo := append(slices.Clone(path), sub.Name()+"x")
		for _, args := range [][]string{typo, append(slices.Clone(typo), "--help"), append(slices.Clone(typo), "--unknown"), append([]string{"help"}, typo...)} {
			refused(args, "unknown command", "\n  "+sub.CommandPath()+"\n")
		}
	}
	if !cmd.HasSubCommands() && !strings.Contains(cmd.Use, "...") {
		refused(append(slices.Clone(path), "a", "b", "c", "d"), `but got 4: "a" "b" "c" "d"`, cmd.Use, cmd.Example)
	}
	if required := regexp.MustCompile(`^\S+ ([A-Z][A-Z ]*)`).FindStringSubmatch(cmd.Use); required != nil {
		refused(path, "expects "+required[1], "but got none")
	}
}
