package main

import (
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// verbsOf04 are the verbs that version 0.4 read as verbs after a command whose arguments are all optional.
// Scripts rely on that too. Nothing may be added here.
var verbsOf04 = map[string]string{
	"claim list":  "list ls",
	"names list":  "list ls",
	"subjects":    "list ls show get view describe",
	"backup list": "list ls",
	"answer gold": "list ls show get view describe add create new set remove rm delete",
}

// verbsOf05 are the verbs with which a command cannot run if they are its only argument. Version 0.5 gave them a meaning.
var verbsOf05 = map[string]string{
	"assert": "list ls",
	"settle": "list ls show get view describe",
	"import": "list ls",
	"load":   "list ls",
	"answer": "list ls show get view describe", // of pairs, which reads a file
}

// idleTree is the tree of commands, each of which does nothing but note how it was called.
type idleTree struct {
	root    *cobra.Command
	readers []*cobra.Command
	flags   []*pflag.Flag
	ran     *cobra.Command
	args    []string
}

func newIdleTree() *idleTree {
	root := rootCommand()
	tree := &idleTree{root: root}
	for _, path := range readers {
		tree.readers = append(tree.readers, below(root, path))
	}
	root.PersistentPreRunE = nil
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	for _, cmd := range cli.Tree(root) {
		cmd.InitDefaultHelpFlag()
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			flag.Annotations = nil // so that none is required
			tree.flags = append(tree.flags, flag)
		})
		if cmd.Runnable() {
			cmd.PreRunE, cmd.PostRunE = nil, nil
			cmd.RunE = func(cmd *cobra.Command, args []string) error {
				tree.ran, tree.args = cmd, args
				return nil
			}
		}
	}
	return tree
}

// runsAsWritten reports whether a command gets exactly these arguments, if they follow some words.
func (tree *idleTree) runsAsWritten(t *testing.T, typed bool, cmd *cobra.Command, words string, args []string) bool {
	t.Helper()
	tree.ran = nil
	for _, flag := range tree.flags {
		if flag.Changed && flag.Value.Type() == "bool" {
			if err := flag.Value.Set(flag.DefValue); err != nil {
				t.Fatal(err)
			}
		}
		flag.Changed = false
	}
	err := grammarFor(typed).Run(t.Context(), tree.root, slices.Concat(strings.Fields(words), args))
	if err != nil && (tree.ran != nil || shell.ExitCode(err) != shell.ExitUsage) {
		t.Errorf("%s %s: %v", words, args, err)
	}
	return tree.ran == cmd && slices.Equal(tree.args, args)
}

// knownWords returns the words of all commands, phrases, hints and corrections.
func knownWords(root *cobra.Command) []string {
	texts := slices.Concat([]string{"help"}, slices.Collect(maps.Keys(grammar.Phrases)), slices.Collect(maps.Keys(grammar.Guesses)))
	for _, cmd := range cli.Tree(root) {
		texts = slices.Concat(texts, []string{cmd.Name()}, cmd.Aliases, cli.ShortNames(cmd), cmd.SuggestFor)
	}
	for _, c := range corrections {
		texts = append(texts, strings.ReplaceAll(c.Typed, "|", " "))
	}
	words := strings.Fields(strings.Join(texts, " "))
	words = slices.DeleteFunc(words, func(word string) bool { return word[0] == '-' || word != strings.ToLower(word) })
	slices.Sort(words)
	return slices.Compact(words)
}

// argumentLists returns a list of each length that a command takes, which begins with a word.
func argumentLists(cmd *cobra.Command, first string) (lists [][]string) {
	declared, _, _ := strings.Cut(cmd.Use, " -")
	most := len(strings.Fields(declared)) - 1
	for n := max(1, most-strings.Count(declared, "[")); n <= most; n++ {
		lists = append(lists, append([]string{first}, slices.Repeat([]string{"x"}, n-1)...))
	}
	return lists
}

func pathOf(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "stemectl ") }

// waysToCall returns the commands by their paths, with and without their nouns.
func waysToCall(root *cobra.Command) map[string]*cobra.Command {
	ways := map[string]*cobra.Command{}
	for _, cmd := range cli.Tree(root) {
		ways[pathOf(cmd)] = cmd
		if short := cli.ShortNames(cmd); len(short) > 0 {
			for _, sub := range cli.Tree(cmd) {
				ways[short[0]+strings.TrimPrefix(pathOf(sub), pathOf(cmd))] = sub
			}
		}
	}
	return ways
}

func TestAShortNameMeansOneCommand(t *testing.T) {
	root := rootCommand()
	for _, cmd := range cli.Tree(root) {
		for _, name := range cli.ShortNames(cmd) {
			if found := below(root, name); found != cmd {
				t.Errorf("%s is short for %s, but calls %s", name, pathOf(cmd), pathOf(found))
			}
		}
	}
}

// TestAVerbAsTheFirstArgument tries every command that takes arguments with every word that looks like a verb.
func TestAVerbAsTheFirstArgument(t *testing.T) {
	t.Chdir(t.TempDir())
	tree := newIdleTree()
	verbs := slices.DeleteFunc(knownWords(tree.root), func(word string) bool { return !cli.IsCommandLike(word) })
	tried := 0
	for path, cmd := range waysToCall(tree.root) {
		if !cmd.Runnable() || cmd.HasSubCommands() { // after which a verb has always been a subcommand
			continue
		}
		wereVerbs := strings.Fields(verbsOf04[path] + " " + verbsOf04[pathOf(cmd)])
		for _, verb := range verbs {
			for _, args := range argumentLists(cmd, verb) {
				tried++
				wasVerb := slices.Contains(wereVerbs, verb)
				isLoneVerb := len(args) == 1 && slices.Contains(strings.Fields(verbsOf05[cmd.Name()]), verb)
				inScript := !wasVerb && !isLoneVerb && (cmd.Name() != "alias" || verb != "list")
				if got := tree.runsAsWritten(t, false, cmd, path, args); got != inScript {
					t.Errorf("in a script, %s %s takes a name: %v, want %v", path, args, got, inScript)
				}
				onTerminal := !wasVerb && slices.Contains(tree.readers, cmd)
				if got := tree.runsAsWritten(t, true, cmd, path, args); got != onTerminal {
					t.Errorf("on a terminal, %s %s takes a name: %v, want %v", path, args, got, onTerminal)
				}
				if !tree.runsAsWritten(t, true, cmd, path+" --", args) {
					t.Errorf("%s -- %s takes no name", path, args)
				}
			}
		}
	}
	if tried < 2000 {
		t.Errorf("only %d lines were tried", tried)
	}
}

// TestAScriptKeepsTheOtherWordsForCommands tries the lines in which a phrase stands for the command.
func TestAScriptKeepsTheOtherWordsForCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	tree := newIdleTree()
	for _, tc := range []struct{ words, args, command string }{
		{"add", "list price 5", "assert"},
		{"add", "assert price 5", "assert"},
		{"claim add", "undo price 5", "assert"},
		{"set", "unit height m", "assert"},
		{"set", "camera lens wide", "assert"},
		{"set", "trust map 0.2", "assert"},
		{"source remove", "list", "source retract"},
		{"merge", "remove Everest", "alias"},
		{"unalias", "list Everest", "alias"},
		{"answer gold remove", "Everest height", "gold"},
		{"show", "table price", "ask"},
		{"show", "lens", "ask"},
		{"list", "all", "names list"},
		{"list", "load", "names list"},
		{"sources", "info", "source list"},
		{"claims --", "Everest", "claim list"},
		{"backup --", "nightly", "backup create"},
		{"find", "height above 8000", "find"},
		{"table", "csv", "table"},
	} {
		if !tree.runsAsWritten(t, false, below(tree.root, tc.command), tc.words, strings.Fields(tc.args)) {
			t.Errorf("%s %s does not run %s with these arguments", tc.words, tc.args, tc.command)
		}
	}
	for _, words := range []string{"names alias", "name alias", "alias", "alias add", "aliases add", "merge", "link"} {
		tree.runsAsWritten(t, false, nil, words, []string{"list", "Everest"})
		if tree.ran != nil {
			t.Errorf("%s list Everest runs %s", words, pathOf(tree.ran))
		}
	}
}
