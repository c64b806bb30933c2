// Package cli holds the rules that the command lines of all programs share: groups in the
// help, --version, which nodes a client talks to, and the errors for an unknown command, a wrong
// number of arguments, and flags that are unknown, missing or in conflict.
//
// A command declares its arguments only in its Use line. NAME is required, [NAME] is
// optional, and [NAME...] may be repeated. Flags may follow the arguments. With [FlagArguments], an
// argument and a flag are two ways to say the same. A [Grammar] reads what people guess, and gives
// the right command line for what it cannot carry out.
package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/internal/version"
)

// The help lists commands in the order in which they were added.
func init() { cobra.EnableCommandSorting = false }

// UsageError reports a wrong command, flag or number of arguments.
type UsageError string

func (e UsageError) Error() string { return string(e) }

// Main runs a program until it ends or is interrupted. After an error, it prints that and exits.
func Main(root *cobra.Command, exitCode func(error) int) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := Execute(ctx, root)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", root.Name(), err)
		os.Exit(exitCode(err))
	}
}

// Version returns the line that a program prints for --version.
func Version(program string, details ...string) string {
	details = append([]string{"commit " + version.Commit(), version.Go()}, details...)
	return fmt.Sprintf("%s %s (%s)", program, version.Number(), strings.Join(details, ", "))
}

// VersionCommand returns the command that prints the same as --version.
func VersionCommand(program string) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version of this program", Example: "  " + program + " version",
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(cmd.OutOrStdout(), cmd.Root().Version)
			return err
		},
	}
}

// AddGroup adds commands that the help lists under one heading. The built-in commands
// help and completion join the last group.
func AddGroup(parent *cobra.Command, heading string, commands ...*cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: heading, Title: heading + ":"})
	if !parent.HasParent() {
		parent.SetHelpCommandGroupID(heading)
		parent.SetCompletionCommandGroupID(heading)
	}
	for _, cmd := range commands {
		cmd.GroupID = heading
		parent.AddCommand(cmd)
	}
}

// Execute runs a program's command line. The caller prints the error.
func Execute(ctx context.Context, root *cobra.Command) error {
	root.SilenceUsage, root.SilenceErrors = true, true
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return flagError(cmd, explainValue(err)) })
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range Tree(root) {
		cmd.Args = cobra.MatchAll(checkArguments, checkFlags)
		path := cmd.CommandPath()
		switch {
		case cmd.Name() == "help":
			cmd.Args, cmd.Example = checkHelpTopic, "  "+path+" version"
		case cmd.Name() == "completion":
			cmd.Example = "  " + path + " bash"
		case cmd.HasParent() && cmd.Parent().Name() == "completion":
			cmd.Example = "  " + path
		}
	}
	// Cobra answers an unknown subcommand with the parent's help, or complains about its flags.
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if checkSubcommand(cmd, cmd.Flags().Args()) == nil {
			help(cmd, args)
		}
	})
	cmd, err := root.ExecuteContextC(ctx)
	if unknown := checkSubcommand(cmd, cmd.Flags().Args()); unknown != nil {
		return unknown
	}
	return err
}

// Tree returns a command and all commands below it.
func Tree(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		all = append(all, Tree(sub)...)
	}
	return all
}

// Visible returns the part of the Tree that the help shows.
func Visible(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			all = append(all, Visible(sub)...)
		}
	}
	return all
}

// flagArguments is the annotation with the flags that a command's arguments stand for.
const flagArguments = "cli-flag-arguments"

// FlagArguments lets arguments stand for flags. They fill those that were not given, in this order. It
// adds them to the Use line, unless that has arguments.
func FlagArguments(cmd *cobra.Command, flags ...string) *cobra.Command {
	if len(argumentNames(cmd)) == 0 {
		cmd.Use += strings.ToUpper(" [" + strings.Join(flags, "] [") + "]")
	}
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[flagArguments] = strings.Join(flags, " ")
	return cmd
}

// FillFlags is what FlagArguments arranges, for a command that must look at its arguments first.
func FillFlags(cmd *cobra.Command, args []string, names ...string) error {
	free := slices.DeleteFunc(slices.Clone(names), cmd.Flags().Changed)
	if len(args) > len(free) && len(free) < len(names) {
		given := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(free, name) })
		return flagError(cmd, "there are too many arguments beside "+flagList(given, "and")+": give each only once")
	}
	for i := range min(len(args), len(free)) {
		if err := cmd.Flags().Set(free[i], args[i]); err != nil {
			return flagError(cmd, explainValue(err))
		}
	}
	return nil
}

// argumentNames returns the arguments in a command's Use line.
func argumentNames(cmd *cobra.Command) []string {
	declared, _, _ := strings.Cut(cmd.Use, " -")
	return strings.Fields(declared)[1:]
}

// takes reports whether the Use line of a command allows a number of arguments.
func takes(cmd *cobra.Command, n int) bool {
	names := argumentNames(cmd)
	declared := strings.Join(names, " ")
	return n >= len(names)-strings.Count(declared, "[") && (n <= len(names) || strings.Contains(declared, "..."))
}

// checkArguments compares the arguments with the command's Use line.
func checkArguments(cmd *cobra.Command, args []string) error {
	if err := checkSubcommand(cmd, args); err != nil {
		return err
	}
	if takes(cmd, len(args)) {
		return FillFlags(cmd, args, strings.Fields(cmd.Annotations[flagArguments])...)
	}
	names := argumentNames(cmd)
	expected, given := strings.Join(names, " "), "none"
	if len(names) == 0 {
		expected = "no arguments"
	}
	if len(args) > 0 {
		given = fmt.Sprintf("%d: %s", len(args), strings.Trim(fmt.Sprintf("%.80q", args), "[]"))
	}
	return UsageError(fmt.Sprintf("%q expects %s, but got %s\n\nUsage:\n  %s\n\nExamples:\n%s",
		cmd.CommandPath(), expected, given, cmd.UseLine(), cmd.Example))
}

// checkFlags enforces the rules that a command declares with cobra's MarkFlag methods. Cobra would
// do so later, but in its own jargon and with an error that is not a UsageError.
func checkFlags(cmd *cobra.Command, _ []string) (err error) {
	flags := cmd.Flags()
	given := func(group string) []string {
		return slices.DeleteFunc(strings.Fields(group), func(name string) bool { return !flags.Changed(name) })
	}
	var missing []string
	flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Annotations[cobra.BashCompOneRequiredFlag] != nil && !flag.Changed {
			missing = append(missing, flag.Name)
		}
		for _, group := range flag.Annotations["cobra_annotation_one_required"] {
			if len(given(group)) == 0 {
				err = flagError(cmd, "give one of "+flagList(strings.Fields(group), "or"))
			}
		}
		for _, group := range flag.Annotations["cobra_annotation_mutually_exclusive"] {
			if names := given(group); len(names) > 1 {
				err = flagError(cmd, flagList(names, "and")+" cannot be used together")
			}
		}
	})
	if len(missing) > 0 {
		return flagError(cmd, "this command needs "+flagList(missing, "and"))
	}
	return err
}

// flagList names flags as in "--a, --b or --c".
func flagList(names []string, conjunction string) string {
	last := len(names) - 1
	if last == 0 {
		return "--" + names[0]
	}
	return fmt.Sprintf("--%s %s --%s", strings.Join(names[:last], ", --"), conjunction, names[last])
}

func flagError(cmd *cobra.Command, problem string) error {
	return UsageError(fmt.Sprintf("%s\n\nRun \"%s --help\" for a list of flags.", problem, cmd.CommandPath()))
}

func checkHelpTopic(help *cobra.Command, topic []string) error {
	cmd, rest, err := help.Root().Find(topic)
	if err != nil {
		return err
	}
	return checkSubcommand(cmd, rest)
}

// checkSubcommand fails if a word is left over for a command that has subcommands, unless it is an
// argument and looks like no command.
func checkSubcommand(cmd *cobra.Command, args []string) error {
	if !cmd.HasSubCommands() || len(args) == 0 || len(argumentNames(cmd)) > 0 && !isCommandWord(cmd, args[0]) {
		return nil
	}
	return &unknownCommand{parent: cmd, word: args[0], meant: suggestions(cmd, args[0])}
}

// unknownCommand is the UsageError for a word that is no subcommand.
type unknownCommand struct {
	parent *cobra.Command
	word   string
	meant  []*cobra.Command
}

func (e *unknownCommand) Error() string { return e.Unwrap().Error() }

func (e *unknownCommand) Unwrap() error { return e.suggesting((*cobra.Command).CommandPath) }

// suggesting returns the error with a line for each command that may be meant.
func (e *unknownCommand) suggesting(line func(*cobra.Command) string) error {
	if len(e.meant) == 0 {
		return e.with("")
	}
	var lines []string
	for _, cmd := range e.meant {
		lines = append(lines, line(cmd))
	}
	return e.with(didYouMean(lines...))
}

func (e *unknownCommand) with(advice string) error {
	return UsageError(fmt.Sprintf("unknown command %q for %q%s\n\nRun \"%[2]s --help\" for a list of commands.", e.word, e.parent.CommandPath(), advice))
}

// isCommandWord reports whether a word after a command is more likely meant as a subcommand than as a name.
func isCommandWord(cmd *cobra.Command, word string) bool {
	return IsVerb(word) || word == "help" || suggestions(cmd, word) != nil
}

// suggestions returns the commands that a word after a command may mean: those below it that are known by
// this word, or else by a similar one, or else the commands of this name elsewhere.
func suggestions(cmd *cobra.Command, word string) []*cobra.Command {
	var named, similar, elsewhere []*cobra.Command
	for _, other := range Visible(cmd.Root())[1:] {
		parent := other.Parent()
		parent.SuggestionsMinimumDistance = 2
		switch below := parent == cmd || !cmd.HasParent(); {
		case below && (other.Name() == word || slices.Contains(other.SuggestFor, strings.ToLower(word))):
			named = append(named, other)
		case below && slices.Contains(parent.SuggestionsFor(word), other.Name()):
			similar = append(similar, other)
		case other.Name() == word:
			elsewhere = append(elsewhere, other)
		}
	}
	for _, commands := range [][]*cobra.Command{named, similar} {
		if commands != nil {
			return commands
		}
	}
	return elsewhere
}
