package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

var (
	timeFlagName  = regexp.MustCompile(`^(timestamp|as-of|known-at|since|until|from|to|to-time|time|valid-from|valid-until|older-than|expires-in)$`)
	timeFlagUsage = regexp.MustCompile(`RFC 3339|unix seconds`)
)

// beforeTheTime is what a command needs to get as far as reading its times. HASH stands for a full hash.
var beforeTheTime = map[string]string{
	"settle": "Clock time 1 --reason r --force", "ask": "Nuptse height", "assert": "Clock time 1 --source clock", "import": "lakes.csv --source clock --subject-column lake --value-columns depth --dry-run",
	"claim watch": "--timeout 20ms", "claim supersede": "HASH --reason r", "claim vote": "HASH", "claim epoch": "era",
	"claim prepare": "Clock time 1 --source clock", "claim erase": "--texts --dry-run", "claim trace": "HASH", "claim show": "HASH",
	"answer find": "height", "answer follow": "Nuptse country", "answer diff": "--from 2001", "answer constraints": "Nuptse",
	"answer skeptic": "Nuptse height", "answer layered": "Nuptse height", "names concept": "Nuptse",
	"keys create": "--name k --role write", "keys update": "0123456789abcdef", "keys endorse": "HASH", "keys work": "--agent HASH --bits 1",
	"keys signing-keys revoke": "HASH --dry-run", "backup restore": "nowhere", "backup export": "-",
}

// checkTimeFlags tries every flag that takes a time. It needs the node and the folder of TestFirstGuesses.
func checkTimeFlags(t *testing.T) {
	checked := 0
	for _, cmd := range cli.Visible(rootCommand()) {
		path := strings.TrimPrefix(cmd.CommandPath(), "stemectl ")
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if !timeFlagName.MatchString(flag.Name) && !timeFlagUsage.MatchString(flag.Usage) || shell.TakesHash(flag) {
				return
			}
			checked++
			line := strings.Fields(path + " " + strings.ReplaceAll(beforeTheTime[path], "HASH", strings.Repeat("ab", 32)) + " --" + flag.Name)
			if got, exit := inProcess(t, append(slices.Clone(line), "03/04/2020")...); exit == 0 || !strings.Contains(got, "2020-04-03 or 2020-03-04") {
				t.Errorf("%s does not refuse an ambiguous date with its spellings: %.300s", line, got)
			}
			forms := []string{time.Now().UTC().Format("2006"), "2020-12", "3 days ago"}
			switch {
			case flag.Name == "expires-in" || path == "settle":
				forms = []string{"2099", "2099-12", "in 3 days"}
				if path != "settle" {
					forms = append(forms, "30d")
				}
			case path == "backup export": // whose numbers are log indexes
				forms = forms[1:]
			case flag.Name == "older-than":
				forms[0] = "2020"
			}
			for _, form := range forms {
				if got, exit := inProcess(t, append(slices.Clone(line), form)...); exit == shell.ExitUsage || exit == shell.ExitRefused && strings.Contains(got, "time") {
					t.Errorf("%s refuses %q: %.300s", line, form, got)
				}
			}
		})
	}
	if checked < 40 {
		t.Errorf("only %d flags were found", checked)
	}
}
