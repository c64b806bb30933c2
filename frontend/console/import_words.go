package console

import (
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
)

// This file says in the console's words what the importer advises for stemectl.

// recipeLabel names the control that takes those keys of a mapping which have none of their own.
const recipeLabel = "Computed columns and rows to skip"

// controlsByFlag are the labels of the controls that stand for the flags of stemectl import.
var controlsByFlag = map[string]string{
	"--allow-removals": "Allow removals", "--allow-earlier": "Allow an earlier date", "--allow-cut-off": "Allow a short last line",
	"--prune": "Prune", "--keep-absent-sources": "Let the sources keep their claims", "--skip": recipeLabel,
	"--take-over": "Take over", "--timestamp": "Date of all rows", "--confidence": "Confidence of all rows", "--rows": "Path to the rows",
	"--rows-as-list": "Rows as list", "--keep-last": "Let the last row count", "--format": "Format", "--encoding": "Encoding",
	"--separator": "Separator", "--quotes": "Quotes",
	"--unescape": "Unescape", "--header-row": "Header row", "--last-row": "Last row", "--column-names": "Column names",
	"--sheet": "Sheet", "--member": "Member", "--date-format": "Date format", "--timezone": "Time zone", "--decimal-mark": "Decimal mark",
	"--missing": "Marks for missing", "--object-type": "Type", "--valid-from-column": "Valid from column",
	"--edition": "Replace the previous edition", "--valid-from": "Valid from", "--valid-until": "Valid until",
}

var browserTerms = strings.NewReplacer(
	"in this keyring", "in this browser",
	"use the keyring of", "use the browser or the keyring of",
	", or put that key into STEMEDB_SIGNING_KEY", "",
	"have an administrator add ", "ask an administrator to import the file and to tick ",
	"run the command again", "import the file again",
	"or unset them", "or retract them",
	"--short-years", "short_years under “"+recipeLabel+"”",
	"--null-pattern", "null_pattern",
	"--normalize", "normalize under “"+recipeLabel+"”, for a computed column",
)

var (
	flagPattern = regexp.MustCompile(`\B--[a-z-]+`)
	leadingCode = regexp.MustCompile(`^[a-z]+(_[a-z]+)+: `)
	// messagePart is a quoted text, or the words between two of them.
	messagePart = regexp.MustCompile(quotedValue.String() + `|[^"]+`)
)

// Worded names the form's controls where a message of the importer names flags. What it quotes is from the file, and stays.
func (*importForm) Worded(message string) string {
	message = strings.ReplaceAll(message, ` or "keep_absent_sources: true" in the mapping`, "")

	return messagePart.ReplaceAllStringFunc(message, func(part string) string {
		if strings.HasPrefix(part, `"`) {
			return part
		}
		return flagPattern.ReplaceAllStringFunc(browserTerms.Replace(part), controlFor)
	})
}

// controlFor is the quoted label of a flag's control, or the flag if the form has none.
func controlFor(flag string) string {
	if label, ok := controlsByFlag[flag]; ok {
		return "“" + label + "”"
	}
	return flag
}

// withoutCode says where and why a cell was refused, without the code that the node gives to programs.
func withoutCode(r mapping.Refusal) string {
	r.Reason = leadingCode.ReplaceAllString(r.Reason, "")
	return r.String()
}

// obstacle is the reason in the error of an import that has not begun.
func obstacle(err error) string {
	return strings.ReplaceAll(err.Error(), importer.ErrNoEdition.Error()+": ", "")
}
