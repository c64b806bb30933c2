package cli

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Grammar reads command lines as people guess them. It takes a negative number for an argument, gives
// every noun the usual verbs, also in front of it, and knows other words for commands and flags.
//
// It rephrases only what is no command as it stands, so a valid command line never changes its meaning.
type Grammar struct {
	// Phrases say what a word means, or a command and the word after it. That word may be a usual verb,
	// which stands for its synonyms too. A meaning is a command, and may end in flags.
	Phrases map[string]string
	// Flags lists what may be meant by a flag that a command does not have. The first that it has is taken.
	Flags map[string][]string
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

// Run is Execute for a command line that may be a guess. If an argument is refused that could also
// have been meant in another way, the error names that command.
func (g Grammar) Run(ctx context.Context, root *cobra.Command, args []string) error {
	line, doubtful, other := g.read(root, args)
	root.SetArgs(append([]string{}, line...)) // nil would mean the arguments of the process
	err := Execute(ctx, root)
	if err != nil && other != "" && strings.Contains(strings.ToLower(err.Error()), strings.ToLower(doubtful)) {
		return fmt.Errorf("%w\n\nDid you mean this?\n  %s", err, other)
	}
	return err
}

// read returns the line to execute. If it has a second reading, other is that command, and doubtful the
// argument on which they differ.
func (g Grammar) read(root *cobra.Command, args []string) (line []string, doubtful, other string) {
	typed, ok := g.split(root, nil, args)
	if !ok {
		return args, "", ""
	}
	if meant := g.rephrase(root, typed); meant != nil && !g.isMeant(typed, *meant) {
		if len(typed.args) > 0 && meant.fits() {
			doubtful, other = typed.args[0], meant.cmd.CommandPath()
		}
	} else if meant != nil {
		// Only that command knows which flags take a value.
		if again, ok := g.split(root, meant.cmd, args); ok {
			typed = *cmp.Or(g.rephrase(root, again), &typed)
		}
	}
	if checkSubcommand(typed.cmd, typed.args) != nil { // as are help and completion, which Execute adds
		return args, "", ""
	}
	return slices.Concat(typed.path, typed.flags, []string{"--"}, typed.args), doubtful, other
}

// parsedLine is a command line in its parts.
type parsedLine struct {
	cmd *cobra.Command
	// path are the words that lead to cmd, as they were typed.
	path, args, flags []string
	// foreign says that cmd lacks one of the flags.
	foreign bool
}

// take adds words: to the path as long as they name subcommands, and then to the arguments.
func (r parsedLine) take(words ...string) *parsedLine {
	for _, word := range words {
		subs := r.cmd.Commands()
		if i := slices.IndexFunc(subs, func(sub *cobra.Command) bool { return sub.Name() == word || sub.HasAlias(word) }); i >= 0 && len(r.args) == 0 {
			r.cmd, r.path = subs[i], append(slices.Clip(r.path), word)
		} else {
			r.args = append(slices.Clip(r.args), word)
		}
	}
	return &r
}

func (r parsedLine) fits() bool {
	return r.cmd.Runnable() && checkSubcommand(r.cmd, r.args) == nil && takes(r.cmd, len(r.args))
}

var negativeNumber = regexp.MustCompile(`^-\.?\d`)

// split parts words from flags. The flags are those of a command, or if that is nil, of the command that
// the words before them name. It fails if the last flag lacks its value.
func (g Grammar) split(root, of *cobra.Command, args []string) (r parsedLine, ok bool) {
	r.cmd = root
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "--":
			r.args = append(r.args, args[i+1:]...)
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
			r.foreign = r.foreign || flag == nil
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
		return typed.path[len(typed.path)-1] != typed.cmd.Name() || typed.foreign && !typed.cmd.Runnable()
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
	start := parsedLine{cmd: root, flags: r.flags}
	if meant := g.withVerb(start, r); meant != nil {
		return meant
	}
	if verb := usualVerbs[words[0]]; verb != "" && len(words) > 1 { // list sources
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
	return g.phrase(start, words[0], words[1:])
}

// withVerb rephrases a command whose first argument is a verb.
func (g Grammar) withVerb(start, r parsedLine) *parsedLine {
	if len(r.path) == 0 || len(r.args) == 0 {
		return nil
	}
	verb, rest := cmp.Or(usualVerbs[r.args[0]], r.args[0]), r.args[1:]
	if meant := g.phrase(start, r.cmd.Name()+" "+verb, rest); meant != nil {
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

// phrase returns the meaning of a phrase with some arguments, or nil if it has none.
func (g Grammar) phrase(r parsedLine, phrase string, args []string) *parsedLine {
	meaning, known := g.Phrases[phrase]
	if !known {
		return nil
	}
	for word := range strings.FieldsSeq(meaning) {
		if word[0] == '-' {
			r.flags = append(slices.Clip(r.flags), word)
		} else {
			r = *r.take(word)
		}
	}
	return r.take(args...)
}
