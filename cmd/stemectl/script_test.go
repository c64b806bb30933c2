package main

import (
	"cmp"
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/clitest"
	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/terminal"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"stemectl": main, "terminal": terminal.Main, "typed": terminal.Typed})
}

func rootCommand() *cobra.Command {
	root, _ := newRoot()
	return root
}

// TestScripts runs the scripts of testdata, each against a one-node cluster of
// its own.
func TestScripts(t *testing.T) { runScripts(t, "testdata") }

// TestTheOtherCommandsOnATerminal runs the long scripts that try each command on a terminal.
func TestTheOtherCommandsOnATerminal(t *testing.T) {
	suite.System(t, suite.Slow)
	runScripts(t, "testdata/terminal")
}

func runScripts(t *testing.T, dir string) {
	t.Helper()
	server := clustertest.Binary(t, "stemedb")
	testscript.Run(t, testscript.Params{
		Dir: dir,
		// hashof NAME sets the variable NAME to the hash in the last output.
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"hashof": hashOf, "idof": idOf, "shortof": shortOf, "doctor": doctorPasses, "follow": follow},
		Setup: func(env *testscript.Env) error {
			if err := dateFilesAlike(env.WorkDir); err != nil {
				return err
			}

			// What is computed of a script's claims would be an entry at any time.
			cluster, err := localcluster.TemporaryOf(context.Background(), server, "", 1, map[string]string{"auth-enabled": "false", "trust-interval": "1h", "truth-interval": "1h"})
			if err != nil {
				return err
			}
			env.Defer(func() {
				if err := cluster.Close(); err != nil {
					t.Errorf("stop the node: %v", err)
				}
			})
			env.Setenv("STEMEDB_URL", cluster.URLs()[0])
			env.Setenv("STEMEDB_KEYRING", env.WorkDir+"/keys")
			// Scripts start over a thousand short commands, each of which would collect its garbage while it starts.
			env.Setenv("GOGC", "400")
			return nil
		},
	})
}

// dateFilesAlike gives the files of a script one modification time. An import dates its claims by that, and the
// second may turn while they are unpacked.
func dateFilesAlike(dir string) error {
	folder, err := os.Stat(dir)
	if err != nil {
		return err
	}

	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Chtimes(path, folder.ModTime(), folder.ModTime())
	})
}

// doctorPasses runs stemectl doctor, which must succeed unless this machine's disk is nearly full.
func doctorPasses(ts *testscript.TestScript, _ bool, _ []string) {
	if err := ts.Exec("stemectl", "doctor"); err != nil && !disk.OnlySpaceFails(ts.ReadFile("stdout")) {
		ts.Fatalf("stemectl doctor: %v", err)
	}
}

// follow runs, in a shell, the command that the last output advises and that begins with some words.
func follow(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: follow WORDS")
	}

	advice := regexp.MustCompile(`stemectl ` + args[0] + `[^;,("\n]*`).FindString(ts.ReadFile("stderr") + ts.ReadFile("stdout"))
	if advice == "" {
		ts.Fatalf("the output advises no stemectl %s", args[0])
	}
	ts.Check(ts.Exec("sh", "-c", advice))
}

// shortOf sets a variable to the short form of a hash in the last output.
func shortOf(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: shortof FIELD VARIABLE")
	}
	_, rest, found := strings.Cut(ts.ReadFile("stdout"), `"`+args[0]+`": "`)
	if !found {
		ts.Fatalf("the output has no %s", args[0])
	}
	ts.Setenv(args[1], rest[:12])
}

// idOf sets a variable to the id in the last output.
func idOf(ts *testscript.TestScript, neg bool, args []string) {
	var answer struct {
		ID    string `json:"id"`
		Agent string `json:"agent_id"`
	}
	if err := json.Unmarshal([]byte(ts.ReadFile("stdout")), &answer); err != nil || neg || len(args) != 1 || answer.ID+answer.Agent == "" {
		ts.Fatalf("idof %v: no id in the last output (%v)", args, err)
	}
	ts.Setenv(args[0], cmp.Or(answer.ID, answer.Agent))
}

func hashOf(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: hashof NAME")
	}
	var answer struct {
		Hash string `json:"hash"`
	}
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &answer))
	ts.Setenv(args[0], answer.Hash)
}

// asStemectl makes the test's program behave as stemectl, which testscript
// arranges by the program's name.
func asStemectl(cmd *exec.Cmd) *exec.Cmd {
	cmd.Args[0] = "stemectl"
	return cmd
}

func TestCommandLine(t *testing.T) {
	clitest.Program{Root: rootCommand, ExitCode: shell.ExitCode, ExitUsage: shell.ExitUsage}.Check(t)
}

// TestACommandIsInTheFileNamedLikeIt lets a reader find it.
func TestACommandIsInTheFileNamedLikeIt(t *testing.T) {
	root := rootCommand()
	for _, cmd := range cli.Tree(root) {
		name := cmd.Name()
		if short := cli.ShortNames(cmd); len(short) > 0 {
			name = short[0]
		} else if cmd.Parent() != root || slices.Contains([]string{"version", "claim", "answer", "names"}, name) { // in internal/process/cli and root.go
			continue
		}
		file := strings.ReplaceAll(name, "-", "_") + ".go"
		found, _ := filepath.Glob(filepath.Join("*", file))
		if !slices.ContainsFunc(found, func(path string) bool {
			source, err := os.ReadFile(path)
			return err == nil && regexp.MustCompile(`(Use: |\(a, )"`+name+`[ "]`).Match(source)
		}) {
			t.Errorf("no package declares `stemectl %s` in a file named %s", name, file)
		}
	}
}
