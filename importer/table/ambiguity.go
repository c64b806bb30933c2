package table

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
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
	if len(a.Ways) == 0 {
		return a.Problem
	}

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

// ConditionsWay is the way that puts some patterns, by column, under a key of the mapping.
func ConditionsWay(effect, key string, patterns map[string][]string) Way {
	var flags, conditions []string
	for _, column := range slices.Sorted(maps.Keys(patterns)) {
		for _, pattern := range patterns[column] {
			flags = append(flags, fmt.Sprintf("--%s %s", key, ShellWord(column+"="+pattern)))
			conditions = append(conditions, fmt.Sprintf("{column: %s, if: %s}", YAMLWord(column), YAMLWord(pattern)))
		}
	}
	return Way{Effect: effect, Flag: strings.Join(flags, " "), Key: fmt.Sprintf("%s: [%s]", key, strings.Join(conditions, ", "))}
}

// Exactly is the pattern of a condition that matches only one text.
func Exactly(text string) string { return "^" + regexp.QuoteMeta(CleanName(text)) + "$" }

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
