package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"
)

// Grammar reads command lines as people guess them. It takes a negative number for an argument, gives
// every noun the usual verbs, also in front of it, and knows other words for commands and flags.
//
// A line that runs in a script never changes its meaning, and is not refused for what an argument looks like. Only in
// a line that was [Typed] is a first argument such as list or undo not stored as a name: see [TakesAnyWord].
type Grammar struct {
	// Phrases say what a word means, or a command and the word after it. That word may be a usual verb,
	// which stands for its synonyms too. A meaning is a command, and may end in flags.
	Phrases map[string]string
	// Guesses are phrases of two words, each of which may also be a name. In a script, they apply only to a line
	// that would not run otherwise. A new phrase belongs here if it would change the meaning of a line that runs.
	Guesses map[string]string
	// Flags lists what may be meant by a flag that a command does not have. The first that it has is taken.
	Flags map[string][]string
	// Corrections give the right command lines for guesses that fail.
	Corrections []Correction
	// Shapes say what an argument of some name, such as FILE, looks like.
	Shapes map[string]*regexp.Regexp
	// Secrets are the flags that no suggested command line repeats.
	Secrets []string
	// IsUsage reports whether a command's own error is a fault of the command line. It may be nil.
	IsUsage func(error) bool
	// IsTyped reports whether a person has typed the line. Programs set it to [Typed].
	IsTyped func(*cobra.Command) bool
	// RefusedInScripts reports whether a line that begins with a verb is refused in a script too. It may be nil.
	RefusedInScripts func(cmd *cobra.Command, args, flags []string) bool

	// literal turns off the readings that are meant for a person.
	literal bool
}

// Typed reports whether a person has probably typed the command line, which is so if the standard input, output and
// error are all terminals. Only such a line may be refused because it may be meant in another way.
func Typed(cmd *cobra.Command) bool {
	for _, stream := range []any{cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()} {
		file, ok := stream.(*os.File)
		if !ok || !term.IsTerminal(int(file.Fd())) {
			return false
		}
	}
	return true
}

// usualVerbs maps the verbs of other programs to the four that phrases are written with.
var usualVerbs = map[string]string{
	"list": "list", "ls": "list",
	"add": "add", "create": "add", "new": "add", "set": "add",
	"remove": "remove", "rm": "remove", "delete": "remove",
	"show": "show", "get": "show", "view": "show", "describe": "show",
}

// IsVerb reports whether a word is one of the usual verbs.
func IsVerb(word string) bool { return usualVerbs[word] != "" }

// IsCommandLike reports whether a first argument is more likely meant as a subcommand than as a name.
func IsCommandLike(word string) bool {
	return IsVerb(word) || slices.Contains([]string{"help", "undo", "revert", "rollback", "del", "edit", "update", "rename"}, word)
}

// anyWord is the annotation of a command whose first argument may be any word.
const anyWord = "cli-any-word"

// TakesAnyWord marks a command that changes nothing. All others refuse a typed first argument that IsCommandLike.
func TakesAnyWord(cmd *cobra.Command) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[anyWord] = "true"
}

// Run is Execute for a command line that may be a guess. If it fails, the error gives the command lines that may
// have been meant.
func (g Grammar) Run(ctx context.Context, root *cobra.Command, args []string) error {
	typed, ok := g.split(root, nil, args)
	if !ok {
		root.SetArgs(g.withNoun(root, args))
		return Execute(ctx, root)
	}
	g.literal = !g.IsTyped(root)
	line, other := g.choose(typed, args)
	if g.asksForHelp(line) {
		line.flags, line.args = []string{"--help"}, nil
	} else if err := g.refuse(typed, line); err != nil {
		return err
	} else if !g.runs(line, typed.given) {
		if meant, shown := g.carriedOut(typed); meant != nil {
			root.PrintErrln("Taken as:", shown)
			line = *meant
		}
	}
	if checkSubcommand(line.cmd, line.args) == nil { // unlike for help and completion, which Execute adds
		args = slices.Concat(line.path, line.flags, []string{"--"}, line.args)
	}
	root.SetArgs(g.withNoun(root, args))
	if err := Execute(ctx, root); err != nil {
		return g.advise(err, typed, other)
	}
	return nil
}

// choose returns the line to execute, and a second reading of it if there is one. A script gets the literal reading
// if that runs, and otherwise the same as a person.
func (g Grammar) choose(typed parsedLine, args []string) (line parsedLine, other *parsedLine) {
	forPerson := g
	forPerson.literal = false
	guessed, other := forPerson.read(typed, args)
	line, _ = g.read(typed, args)
	if !g.runs(line, typed.given) {
		return guessed, other
	}
	// Where the verb would only be left out, as in `assert add`, the flags must have given all the arguments.
	isVerb := line.failsAsName() && (guessed.cmd != line.cmd || line.openArguments() == 0)
	switch {
	case isVerb && g.runs(guessed, typed.given):
		return guessed, other
	case guessed.cmd == line.cmd:
		return line, other
	}
	return line, &guessed
}

// read returns what a line means, and a second reading of it if there is one.
func (g Grammar) read(typed parsedLine, args []string) (line parsedLine, other *parsedLine) {
	meant := g.rephrase(typed.cmd.Root(), typed)
	switch {
	case meant == nil || typed.isEscaped() && typed.fits():
		return typed, nil
	case !g.isMeant(typed, *meant):
		return typed, meant
	}
	// Only that command knows which flags take a value.
	again, ok := g.split(typed.cmd.Root(), meant.cmd, args)
	if !ok {
		return typed, nil
	}
	return *cmp.Or(g.rephrase(typed.cmd.Root(), again), &typed), nil
}

// refuse stops a typed line that would run, but probably not do what was meant. A script gets at most a note.
func (g Grammar) refuse(typed, line parsedLine) error {
	if slices.Contains(typed.flags, "--help") || slices.Contains(typed.flags, "-h") {
		return nil
	}
	if advice := g.correct(typed, func(c Correction) bool { return c.Refuse }); advice != "" && typed.escaped == 0 {
		if !g.literal || !g.runs(line, typed.given) {
			return UsageError("nothing was done, because that may be meant in another way" + advice)
		}
		line.cmd.PrintErrln("note: this line runs as it stands, but may be meant in another way" + advice)
	}
	if !line.fits() || !g.doubts(line) {
		return nil
	}
	advice := g.correct(typed, func(c Correction) bool { return c.Error == "" })
	literal := slices.Concat([]string{line.cmd.CommandPath()}, g.flagWords(line.cmd, typed.given), line.implied, []string{"--"})
	for _, arg := range line.args {
		literal = append(literal, Quote(arg))
	}
	return UsageError(fmt.Sprintf("nothing was done, because %q looks like a command, but %q would take it as a name%s\n\nIf it is a name, put -- before it:\n  %s",
		line.args[0], line.cmd.CommandPath(), advice, strings.Join(literal, " ")))
}

// doubts reports whether the first argument of a line is taken for a verb, although the command would take it as a name.
func (g Grammar) doubts(line parsedLine) bool {
	if !line.beginsWithVerb() {
		return false
	}
	return !g.literal || g.RefusedInScripts != nil && g.RefusedInScripts(line.cmd, line.args, line.flags)
}

func (g Grammar) asksForHelp(line parsedLine) bool {
	takesNoName := len(argumentNames(line.cmd)) == 0 || line.cmd.HasSubCommands()
	return line.cmd.HasParent() && slices.Equal(line.args, []string{"help"}) && !line.isEscaped() && (takesNoName || g.doubts(line))
}

// advise adds to an error the command lines that may have been meant.
func (g Grammar) advise(err error, typed parsedLine, other *parsedLine) error {
	var advice string
	if errors.As(err, new(UsageError)) || g.IsUsage != nil && g.IsUsage(err) {
		advice = g.correct(typed, func(c Correction) bool { return strings.Contains(err.Error(), c.Error) })
	}
	if repeatsMistake(advice, err, typed.given) {
		advice = ""
	}

	namesFirstArgument := len(typed.args) > 0 && strings.Contains(strings.ToLower(err.Error()), strings.ToLower(typed.args[0]))
	unknown, isUnknown := errors.AsType[*unknownCommand](err)
	switch {
	case isUnknown && advice != "":
		return unknown.with(advice)
	case isUnknown && len(typed.args) > 0 && typed.args[0] == unknown.word:
		return unknown.suggesting(func(cmd *cobra.Command) string { return g.complete(cmd, typed.args[1:], typed.given) })
	case advice != "":
		return fmt.Errorf("%w%s", err, advice)
	case other != nil && other.fits() && namesFirstArgument:
		return fmt.Errorf("%w%s", err, didYouMean(strings.Join(append([]string{g.complete(other.cmd, other.args, typed.given)}, other.implied...), " ")))
	}
	return err
}

// parsedLine is a command line in its parts.
type parsedLine struct {
	cmd *cobra.Command
	// path are the words that lead to cmd, as they were typed.
	path, args, flags []string
	// foreign says that cmd lacks one of the flags.
	foreign bool
	// given are the flags with their values, and implied those that a phrase has added.
	given   []givenFlag
	implied []string
	// escaped counts the arguments after --.
	escaped int
}

// isEscaped reports whether -- precedes the first argument.
func (r parsedLine) isEscaped() bool { return r.escaped > 0 && r.escaped >= len(r.args) }

// beginsWithVerb reports whether the command would store or create something that is named like a subcommand.
func (r parsedLine) beginsWithVerb() bool {
	names := argumentNames(r.cmd)
	if len(r.args) == 0 || len(names) == 0 || r.isEscaped() || r.cmd.Annotations[anyWord] != "" || !IsCommandLike(r.args[0]) {
		return false
	}
	_, err := os.Stat(r.args[0])
	return err != nil || !pathName.MatchString(names[0])
}

// failsAsName reports whether the only argument is a verb that does not complete the command, as in `assert list`,
// or names a required file that does not exist, as in `import list`.
func (r parsedLine) failsAsName() bool {
	if len(r.args) != 1 || !r.beginsWithVerb() {
		return false
	}
	if r.cmd.Annotations[flagArguments] == "" {
		return argumentNames(r.cmd)[0] == "FILE"
	}
	return r.openArguments() != 1
}

// exclusiveFlags is the annotation in which cobra lists the flags that exclude each other, such as --value and --file.
const exclusiveFlags = "cobra_annotation_mutually_exclusive"

// openArguments counts the arguments of [FlagArguments] that the line does not give by a flag.
func (r parsedLine) openArguments() int {
	open := 0
	for name := range strings.FieldsSeq(r.cmd.Annotations[flagArguments]) {
		ways := strings.Fields(name + " " + strings.Join(r.cmd.Flag(name).Annotations[exclusiveFlags], " "))
		if !slices.ContainsFunc(r.given, func(given givenFlag) bool { return slices.Contains(ways, strings.TrimPrefix(given.name, "--")) }) {
			open++
		}
	}
	return open
}

// pathName matches the names of arguments that are files or folders. One that exists is surely meant.
var pathName = regexp.MustCompile(`FILE|DIR|FOLDER`)

// take adds words: to the path as long as they name subcommands, and then to the arguments.
func (r parsedLine) take(words ...string) *parsedLine {
	for _, word := range words {
		if sub := subcommand(r.cmd, word); sub != nil && len(r.args) == 0 {
			r.cmd, r.path = sub, append(slices.Clip(r.path), word)
		} else {
			r.args = append(slices.Clip(r.args), word)
		}
	}
	return &r
}

func (r parsedLine) fits() bool {
	return r.cmd.Runnable() && checkSubcommand(r.cmd, r.args) == nil && takes(r.cmd, len(r.args))
}

// runs reports whether the command of a line takes its arguments, and some flags.
func (g Grammar) runs(line parsedLine, flags []givenFlag) bool {
	return line.fits() && !slices.ContainsFunc(flags, func(given givenFlag) bool {
		flag, _ := g.flag(line.cmd, given.name)
		return flag == nil && !g.namesArgument(line.cmd, given.name)
	})
}

var negativeNumber = regexp.MustCompile(`^-\.?\d`)

// split parts words from flags. The flags are those of a command, or if that is nil, of the command that
// the words before them name. It fails if the last flag lacks its value.
func (g Grammar) split(root, of *cobra.Command, args []string) (r parsedLine, ok bool) {
	r.cmd = root
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "--":
			r.args, r.escaped = append(r.args, args[i+1:]...), len(args)-i-1
			return r, true
		case len(arg) < 2 || arg[0] != '-' || negativeNumber.MatchString(arg):
			r = *r.take(arg)
		case slices.Contains([]string{"-h", "--help", "-v", "--version"}, arg): // which cobra declares later
			r.flags = append(r.flags, arg)
		default:
			cmd := cmp.Or(of, r.cmd)
			name, value, joined := strings.Cut(arg, "=")
			flag, name := g.flag(cmd, name)
			// Like cobra, expect a value after an unknown flag. That of -ojson is attached.
			needsValue := !joined && (flag == nil || flag.NoOptDefVal == "") && (arg[1] == '-' || len(arg) == 2)
			if needsValue && i+1 < len(args) {
				i++
				value, joined = args[i], true
			} else if needsValue && flag != nil {
				return r, false
			}
			switch {
			case flag == nil && joined && g.namesArgument(cmd, name):
				r.args = append(r.args, value)
			case joined && needsValue:
				r.flags = append(r.flags, name, value)
			case joined:
				r.flags = append(r.flags, name+"="+value)
			default:
				r.flags = append(r.flags, name)
			}
			r.foreign, r.given = r.foreign || flag == nil, append(r.given, givenFlag{name, value})
		}
	}
	return r, true
}

// flag finds the flag of a command that is meant by a name such as --reason or -m, and its own name.
func (g Grammar) flag(cmd *cobra.Command, typed string) (*pflag.Flag, string) {
	for _, name := range append([]string{typed}, g.Flags[typed]...) {
		flag := cmp.Or(cmd.Flags().ShorthandLookup(name[1:min(2, len(name))]), cmd.Root().PersistentFlags().ShorthandLookup(name[1:min(2, len(name))]))
		if long, ok := strings.CutPrefix(name, "--"); ok {
			flag = cmd.Flag(long)
		}
		if flag != nil {
			return flag, name
		}
	}
	return nil, typed
}

// namesArgument reports whether a flag is named like the first argument of a command, as --file is like FILE.
func (g Grammar) namesArgument(cmd *cobra.Command, typed string) bool {
	names := argumentNames(cmd)
	if len(names) != 1 {
		return false
	}
	// Before an optional FILE, -f may as well mean a format.
	flag := "--" + strings.ToLower(strings.Trim(names[0], "[]."))
	return typed == flag || names[0][0] != '[' && slices.Contains(g.Flags[typed], flag)
}

// isMeant chooses between a line as it was typed, and what it says in other words.
func (g Grammar) isMeant(typed, other parsedLine) bool {
	switch {
	case len(typed.args) == 0: // a plural lists, and a noun alone prints its help
		return typed.path[len(typed.path)-1] != typed.name() || typed.foreign && !typed.cmd.Runnable()
	case !g.literal && typed.beginsWithVerb() && typed.fits(): // with further arguments, the verb may be a name, so refuse asks
		return len(typed.args) == 1
	case typed.cmd.Annotations[flagArguments] != "" && IsVerb(typed.args[0]):
		return true
	case typed.fits():
		return false
	}
	return other.fits() || checkSubcommand(typed.cmd, typed.args) != nil
}

// rephrase returns what a line may mean in other words, or nil.
func (g Grammar) rephrase(root *cobra.Command, r parsedLine) *parsedLine {
	words := slices.Concat(r.path, r.args)
	if len(words) == 0 {
		return nil
	}
	start := parsedLine{cmd: root, flags: r.flags, escaped: r.escaped}
	if meant := g.withVerb(start, r); meant != nil {
		return meant
	}
	if verb := usualVerbs[words[0]]; verb != "" && len(words) > 1+r.escaped { // list sources
		if verb == "show" && len(words) == 2 {
			verb = "list"
		}
		if noun := start.take(words[1]); noun.cmd != root {
			noun.args = append([]string{verb}, words[2:]...)
			if meant := g.withVerb(start, *noun); meant != nil {
				return meant
			}
		}
	}
	mistyped := r.cmd != root && len(r.args) > 0 && r.cmd.HasSubCommands() && isCommandWord(r.cmd, r.args[0])
	if len(r.path) > 1 || mistyped {
		return nil
	}
	return start.meaning(g.Phrases[words[0]], words[1:])
}

// withVerb rephrases a command whose first argument is a verb.
func (g Grammar) withVerb(start, r parsedLine) *parsedLine {
	if len(r.path) == 0 || len(r.args) == 0 {
		return nil
	}
	verb, rest := cmp.Or(usualVerbs[r.args[0]], r.args[0]), r.args[1:]
	guess := g.Guesses[r.path[len(r.path)-1]+" "+verb]
	if guess != "" && g.literal {
		return nil
	}
	if meant := start.meaning(cmp.Or(guess, g.Phrases[r.name()+" "+verb]), rest); meant != nil {
		return meant
	}
	r.args = nil
	sub := r.take(verb)
	switch {
	case sub.cmd != r.cmd && IsVerb(verb):
		return sub.take(rest...)
	case verb == "list" && r.cmd.Runnable() && strings.HasPrefix(r.cmd.Short, "List "):
		return r.take(rest...)
	}
	return nil
}

// meaning returns the line for the meaning of a phrase with some arguments, or nil if the meaning is empty.
func (r parsedLine) meaning(meaning string, args []string) *parsedLine {
	if meaning == "" {
		return nil
	}
	for word := range strings.FieldsSeq(meaning) {
		if word[0] == '-' {
			r.flags, r.implied = append(slices.Clip(r.flags), word), append(slices.Clip(r.implied), word)
		} else {
			r = *r.take(word)
		}
	}
	return r.take(args...)
}
