package cli

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// PredicateCommand returns the line that sets a description. It repeats every field, because the command replaces the
// description whole. Standing rules stay by themselves.
func PredicateCommand(d *assertion.Predicate) string {
	words := []string{"stemectl names predicate set", Quote(d.Name)}
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag, Quote(value))
		}
	}
	set := func(flag string, given bool) {
		if given {
			words = append(words, flag)
		}
	}

	add("--type", string(d.Type))
	add("--unit", d.Unit)
	add("--tolerance", d.Tolerance)
	set("--decimal-comma", d.DecimalComma)
	add("--date-order", d.DateOrder)
	set("--loose-text", d.LooseText)
	set("--many", assertion.ManyValued(d.Name, d))
	set("--changes", d.Changes)
	add("--rivals-within", d.RivalsWithin)
	add("--ageing", d.Decay)
	for _, alias := range d.Aliases {
		if strings.ContainsAny(alias, `,"`) { // the flag takes a line of CSV
			alias = `"` + strings.ReplaceAll(alias, `"`, `""`) + `"`
		}
		add("--alias", alias)
	}
	add("--description", d.Description)
	return strings.Join(words, " ")
}
