package cli

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Correction gives the right command lines for a guess that cannot be carried out.
type Correction struct {
	// Typed is the guess, such as "source prefer|trust SOURCE --for=PREDICATE". A word may have alternatives. A name in
	// capitals stands for an argument, and NAME... for all that remain. Arguments at the end may be missing, unless
	// the grammar has a Shape for their name. A flag must be present. A command under a noun also matches by its short name.
	Typed string
	// Meant are the command lines, without the program's name. Names are replaced by the arguments of the guess, or by
	// its flags of that name, and A+B joins two with a space, as A+>+B does with an operator between them. The other
	// flags of the guess follow where they are valid.
	Meant []string
	// Note follows the lines, and says how they differ.
	Note string
	// Error, if set, must be part of the error with which the guess has failed.
	Error string
	// Refuse stops a typed guess that would otherwise run, and do something else than was meant. A script gets a note.
	Refuse bool
	// CarryOut runs the first of Meant in place of a guess that is no valid line. It is for guesses that only read,
	// or that can have no other meaning.
	CarryOut bool
}

// givenFlag is a flag as it was typed. Its value is empty if it had none.
type givenFlag struct{ name, value string }

var placeholder = regexp.MustCompile(`^[A-Z][A-Z+<>=]*(\.\.\.)?$`)

// correct returns the advice of the first eligible correction that matches a line, or "".
func (g Grammar) correct(typed parsedLine, eligible func(Correction) bool) string {
	for _, c := range g.Corrections {
		if !eligible(c) {
			continue
		}
		values, ok := g.matchLine(c, typed)
		if !ok {
			continue
		}
		var lines []string
		for _, meant := range c.Meant {
			lines = append(lines, g.fill(typed.cmd.Root(), meant, values, c.otherFlags(typed)))
		}
		return strings.TrimSuffix(didYouMean(lines...)+"\n"+c.Note, "\n")
	}
	return ""
}

// repeatsMistake reports whether some advice still has a flag with the value that an error is about.
func repeatsMistake(advice string, err error, flags []givenFlag) bool {
	mistake, _, _ := strings.Cut(err.Error(), "\n") // examples may follow
	return slices.ContainsFunc(flags, func(f givenFlag) bool {
		blamed := strings.Contains(mistake, f.name) && strings.Contains(mistake, f.value)
		return blamed && strings.Contains(advice, " "+f.name+" "+Quote(f.value))
	})
}

// matchLine compares a line with a correction, also under the short name of its command.
func (g Grammar) matchLine(c Correction, typed parsedLine) (values map[string]string, ok bool) {
	values, ok = g.match(c.Typed, slices.Concat(typed.path, typed.args), typed.given)
	if short := typed.withoutNoun(); !ok && short != nil {
		return g.match(c.Typed, short, typed.given)
	}
	return values, ok
}

// otherFlags returns the flags of a line that the pattern does not name. Those that it names are part of Meant.
func (c Correction) otherFlags(typed parsedLine) []givenFlag {
	parts := strings.FieldsFunc(c.Typed, func(r rune) bool { return strings.ContainsRune(" |=", r) })
	return slices.DeleteFunc(slices.Clone(typed.given), func(f givenFlag) bool { return slices.Contains(parts, f.name) })
}

// carriedOut returns the line that runs in place of a guess, and the same as a person would type it. The line is nil if
// the guess lacks a part of it, or has an argument or a flag that it would not use.
func (g Grammar) carriedOut(typed parsedLine) (line *parsedLine, shown string) {
	root := typed.cmd.Root()
	for _, c := range g.Corrections {
		if !c.CarryOut || typed.escaped > 0 {
			continue
		}
		values, ok := g.matchLine(c, typed)
		if !ok {
			continue
		}
		args, complete := expand(c.Meant[0], values)
		cmd := parsedLine{cmd: root}.take(args...).cmd
		for _, given := range c.otherFlags(typed) {
			args = append(args, g.asWord(cmd, given))
		}
		if meant, ok := g.split(root, nil, args); ok && complete && g.runs(meant, meant.given) && !meant.beginsWithVerb() {
			return &meant, g.fill(root, c.Meant[0], values, c.otherFlags(typed))
		}
	}
	return nil, ""
}

// asWord writes a flag and its value as one argument.
func (g Grammar) asWord(cmd *cobra.Command, given givenFlag) string {
	flag, _ := g.flag(cmd, given.name)
	isAttached := len(given.name) > 2 && given.name[1] != '-' // as in -ojson
	if given.value == "" && (flag == nil || flag.NoOptDefVal != "" || isAttached) {
		return given.name
	}
	return given.name + "=" + given.value
}

// expand returns the words of a template. complete says that it has used all values, and has lacked none.
func expand(template string, values map[string]string) (words []string, complete bool) {
	unused, complete := maps.Clone(values), true
	for word := range strings.FieldsSeq(template) {
		if placeholder.MatchString(word) {
			parts := strings.Split(word, "+")
			for i, name := range parts {
				if placeholder.MatchString(name) { // and no operator
					parts[i], complete = values[name], complete && values[name] != ""
					delete(unused, name)
				}
			}
			word = strings.Join(parts, " ")
		}
		words = append(words, word)
	}
	return words, complete && len(unused) == 0
}

func didYouMean(lines ...string) string {
	return "\n\nDid you mean this?\n  " + strings.Join(lines, "\n  ")
}

// match compares a line with the pattern of a correction, and returns the values of its names.
func (g Grammar) match(pattern string, words []string, flags []givenFlag) (values map[string]string, ok bool) {
	values = map[string]string{}
	for part := range strings.FieldsSeq(pattern) {
		switch shape := g.Shapes[part]; {
		case part[0] == '-':
			names, name, _ := strings.Cut(part, "=")
			i := slices.IndexFunc(flags, func(f givenFlag) bool { return slices.Contains(strings.Split(names, "|"), f.name) })
			if i < 0 || g.Shapes[name] != nil && !g.Shapes[name].MatchString(flags[i].value) {
				return nil, false
			}
			values[name] = flags[i].value
		case !placeholder.MatchString(part):
			if len(words) == 0 || !slices.Contains(strings.Split(part, "|"), strings.ToLower(words[0])) {
				return nil, false
			}
			words = words[1:]
		case strings.HasSuffix(part, "..."):
			values[strings.TrimSuffix(part, "...")], words = strings.Join(words, " "), nil
		case shape != nil && (len(words) == 0 || !shape.MatchString(words[0])):
			return nil, false
		case len(words) > 0:
			values[part], words = words[0], words[1:]
		}
	}
	return values, len(words) == 0
}

// fill writes a command line with the values and the flags of a guess.
func (g Grammar) fill(root *cobra.Command, template string, values map[string]string, flags []givenFlag) string {
	words := strings.Fields(template)
	cmd := parsedLine{cmd: root}.take(words...).cmd
	flags = g.validFlags(cmd, flags, words)
	line := []string{root.Name()}
	for i, word := range words {
		if !placeholder.MatchString(word) {
			line = append(line, word)
			continue
		}
		var parts []string
		for name := range strings.SplitSeq(word, "+") {
			part := values[name]
			at := slices.IndexFunc(flags, func(f givenFlag) bool { return f.name == words[i-1] || f.name == "--"+strings.ToLower(name) })
			if part == "" && at >= 0 {
				part = flags[at].value
				flags = slices.Delete(flags, at, at+1)
			}
			if part == "" {
				part = name
			}
			parts = append(parts, part)
		}
		line = append(line, Quote(strings.Join(parts, " ")))
	}
	flags = slices.DeleteFunc(flags, func(f givenFlag) bool { return slices.Contains(words, f.name) })
	return strings.Join(append(line, g.flagWords(cmd, flags)...), " ")
}

// validFlags returns the flags that a command has, by their long names, and those that are named like one of
// some placeholders. It leaves out the secret ones.
func (g Grammar) validFlags(cmd *cobra.Command, flags []givenFlag, placeholders []string) (valid []givenFlag) {
	for _, given := range flags {
		switch flag, _ := g.flag(cmd, given.name); {
		case slices.Contains(g.Secrets, given.name):
		case flag != nil:
			valid = append(valid, givenFlag{"--" + flag.Name, given.value})
		case slices.Contains(placeholders, strings.ToUpper(strings.TrimPrefix(given.name, "--"))):
			valid = append(valid, given)
		}
	}
	return valid
}

// flagWords writes those of some flags that a command has.
func (g Grammar) flagWords(cmd *cobra.Command, flags []givenFlag) (words []string) {
	for _, given := range g.validFlags(cmd, flags, nil) {
		switch flag, _ := g.flag(cmd, given.name); {
		case flag.NoOptDefVal == "":
			words = append(words, given.name, Quote(given.value))
		case given.value == "false":
			words = append(words, given.name+"=false")
		default:
			words = append(words, given.name)
		}
	}
	return words
}

// complete writes the line of a command with the arguments and the flags of a guess. If the arguments do not suit
// the command, or some are missing, their names stand in for them.
func (g Grammar) complete(cmd *cobra.Command, args []string, flags []givenFlag) string {
	names := argumentNames(cmd)
	suits := len(args) <= len(names) || takes(cmd, len(args))
	if suits && len(args) > 0 {
		shape := g.Shapes[strings.Trim(names[0], "[].")]
		suits = shape == nil || shape.MatchString(args[0])
	}
	if !suits {
		args = nil
	}
	line := []string{cmd.CommandPath()}
	for _, arg := range args {
		line = append(line, Quote(arg))
	}
	for _, name := range names[min(len(args), len(names)):] {
		if name[0] != '[' {
			line = append(line, name)
		}
	}
	return strings.Join(append(line, g.flagWords(cmd, flags)...), " ")
}

var plainArgument = regexp.MustCompile(`^[\w./:,-]+$`)

// Quote writes an argument for a POSIX shell.
func Quote(text string) string {
	if plainArgument.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
