package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// shortNames is the annotation with the words that call a command without its noun.
const shortNames = "cli-short-names"

// SetShortNames lets a [Grammar] take each of some words for a command that is below a noun, as it takes
// doctor for `cluster doctor`. Phrases and corrections know the command by the first of them too.
func SetShortNames(cmd *cobra.Command, names ...string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[shortNames] = strings.Join(names, " ")
}

// ShortNames returns the words that call a command without its noun.
func ShortNames(cmd *cobra.Command) []string { return strings.Fields(cmd.Annotations[shortNames]) }

// Find returns the command that some words name, or nil.
func Find(root *cobra.Command, words ...string) *cobra.Command {
	line := parsedLine{cmd: root}.take(words...)
	if len(line.args) > 0 {
		return nil
	}
	return line.cmd
}

// subcommand returns the command that a word names after another one, or nil.
func subcommand(cmd *cobra.Command, word string) *cobra.Command {
	for _, sub := range cmd.Commands() {
		if sub.Name() == word || sub.HasAlias(word) {
			return sub
		}
	}
	if cmd.HasParent() {
		return nil
	}
	return byShortName(cmd, word)
}

func byShortName(root *cobra.Command, word string) *cobra.Command {
	for _, noun := range root.Commands() {
		for _, cmd := range noun.Commands() {
			if slices.Contains(ShortNames(cmd), word) {
				return cmd
			}
		}
	}
	return nil
}

// name returns the name of a line's command, or its short name if the line has no noun.
func (r parsedLine) name() string {
	if short := ShortNames(r.cmd); len(r.path) == 1 && len(short) > 0 {
		return short[0]
	}
	return r.cmd.Name()
}

// withoutNoun returns the words of a line with the short name of its command, or nil if that has none.
func (r parsedLine) withoutNoun() []string {
	if len(r.path) < 2 {
		return nil
	}

	short := ShortNames(Find(r.cmd.Root(), r.path[:2]...))
	if len(short) == 0 {
		return nil
	}
	return slices.Concat(short[:1], r.path[2:], r.args)
}

// takeACommandLine are cobra's own commands whose arguments begin with another command.
var takeACommandLine = []string{"help", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd}

// withNoun replaces the short name in a line by the path of its command, which is all that cobra knows.
func (g Grammar) withNoun(root *cobra.Command, args []string) []string {
	for i, arg := range args {
		if arg == "--" {
			break
		}
		cmd := byShortName(root, arg)
		if cmd == nil {
			continue
		}

		before, complete := g.split(root, nil, args[:i])
		comesFirst := len(before.args) == 0 || len(before.args) == 1 && slices.Contains(takeACommandLine, before.args[0])
		if complete && before.cmd == root && comesFirst {
			return slices.Concat(args[:i], []string{cmd.Parent().Name(), cmd.Name()}, args[i+1:])
		}
	}
	return append([]string{}, args...) // nil would mean the arguments of the process
}
