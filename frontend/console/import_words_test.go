package console

import "testing"

func TestFlagsAreRewordedOnlyOutsideQuotedCells(t *testing.T) {
	for message, want := range map[string]string{
		`"--prune" is not a number: add --missing "--prune"`:        `"--prune" is not a number: add “Marks for missing” "--prune"`,
		`"a \" --sheet, or unset them": see --format`:               `"a \" --sheet, or unset them": see “Format”`,
		`\" is read as a quote mark; see --quotes`:                  `\" is read as a quote mark; see “Quotes”`,
		`have an administrator add --take-over`:                     `ask an administrator to import the file and to tick “Take over”`,
		`add --prune or "keep_absent_sources: true" in the mapping`: `add “Prune”`,
		"a lone \" here\nneeds --quotes for \"b\"":                  "a lone \" here\nneeds “Quotes” for \"b\"",
	} {
		if got := new(importForm).Worded(message); got != want {
			t.Errorf("%s became %s, want %s", message, got, want)
		}
	}
}
