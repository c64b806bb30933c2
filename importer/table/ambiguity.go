package table

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Ambiguity is the error for a file that can be read in several ways, between which only the user can choose.
type Ambiguity struct {
	// Problem says what is in doubt, and in which line.
	Problem string
	Ways    []Way
}

// Way is one answer to an Ambiguity.
type Way struct {
	// Effect is what it does, as in "leave them out".
	Effect string
	// Flag gives it to stemectl import, and Key to a mapping, in YAML.
	Flag, Key string
}

func (a *Ambiguity) Error() string {
	text := a.Problem + ". Choose with a flag, or with a key in the mapping:"
	for _, way := range a.Ways {
		text += fmt.Sprintf("\n  to %s\n    %s\n    %s", way.Effect, way.Flag, way.Key)
	}
	return text
}

// ColumnWay is the way that gives a column an option, which has the same name as a flag and as a key.
func ColumnWay(effect, column, key, value string) Way {
	return Way{
		Effect: effect,
		Flag:   fmt.Sprintf("--%s %s", strings.ReplaceAll(key, "_", "-"), ShellWord(column+"="+value)),
		Key:    fmt.Sprintf("columns: {%s: {%s: %s}}", YAMLWord(column), key, value),
	}
}

var (
	plainInShell = regexp.MustCompile(`^\w[\w.=-]*$`)
	plainInYAML  = regexp.MustCompile(`^[A-Za-z]\w*$`)
)

// ShellWord writes a text as one argument of a command.
func ShellWord(text string) string {
	if plainInShell.MatchString(text) {
		return text
	}
	if strings.ContainsFunc(text, isUnprintable) {
		quoted := strconv.Quote(text)
		return "$'" + strings.ReplaceAll(quoted[1:len(quoted)-1], "'", `\'`) + "'"
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// YAMLWord writes a text as a value of YAML.
func YAMLWord(text string) string {
	if plainInYAML.MatchString(text) && !strings.EqualFold(text, "null") {
		return text
	}
	if strings.ContainsFunc(text, isUnprintable) {
		return fmt.Sprintf("%q", text)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}

func isUnprintable(r rune) bool { return !strconv.IsPrint(r) }
