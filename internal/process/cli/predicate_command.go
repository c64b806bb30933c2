package cli

import "strings"

// PredicateCommand returns the line that changes a predicate's schema with some flags.
func PredicateCommand(name, flags string) string {
	return "stemectl names predicate set " + Quote(name) + " " + flags
}

// SchemaField returns the JSON name of the field that a flag of that command sets.
func SchemaField(flag string) string {
	switch flag {
	case "alias":
		return "aliases"
	case "many":
		return "values"
	case "ageing":
		return "decay"
	case "remove":
		return "removed"
	}
	return strings.ReplaceAll(flag, "-", "_")
}
