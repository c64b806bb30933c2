package main

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/clitest"
)

// guess is a command line, its exit code, and a pattern for what it prints or, after "FILE: ", writes.
type guess struct {
	line string
	exit int
	want string
}

// firstGuesses are what users of gh, git, kubectl or psql try without reading the help. They run in this
// order. One that fails must name the right command. $HASH is the last hash that a write has printed, and
// $IMPORT the last import, and $BACKUP the last backup in the default folder.
var firstGuesses = []guess{
	// Writing.
	{`assert Everest height 8849 --source survey`, 0, `Created your signing key .*default.pem(?s).*created`},
	{`assert Everest height 8848 --source atlas --class expert`, 0, `created`},
	{`assert Everest country Nepal`, 0, `the source is "signer [0-9a-f]{12}"`},
	{`assert "Dead Sea" height -430.5 --source survey`, 0, `created`},
	{`assert --subject K2 --predicate height --value 8611 --source survey --json`, 0, `"status": "created"`},
	{`assert K2 height --value 8612 --source atlas`, 0, `created`},
	{`add K2 climbed true --source survey`, 0, `created`},
	{`set K2 postcode 01234 --source survey`, 0, `created`},
	{`put K2 grid 42 --type text --source survey`, 0, `created`},
	{`claim add Lhotse height 8516 --source survey`, 0, `created`},
	{`source add atlas --class Expert --uri https://example.com/atlas`, 0, `created`},
	{`predicate add height --type number --unit m`, 0, `created`},
	{`insert Makalu height 8485`, 2, `\n  stemectl assert Makalu height 8485\n`},
	{`update Everest height 8850`, 2, `\n  stemectl assert Everest height 8850 --source SOURCE\n  stemectl settle Everest height 8850 --reason TEXT\n`},
	{`assert Everest height=8849`, 2, `stemectl assert SUBJECT PREDICATE VALUE`},

	// Reading.
	{`ask "Dead Sea" height`, 0, `answer +-430.5`},
	{`ask --subject K2 --predicate climbed --json`, 0, `"value": true`},
	{`ask K2 postcode -o k2.json`, 0, `k2.json: "value": "01234"`},
	{`ask K2 grid --format json`, 0, `"value": "42"`},
	{`ask Everest`, 0, `country +Nepal(?s).*height +884`},
	{`ask "height of lhotse"`, 0, `no subject(?s).*Lhotse +height +8516`},
	{`ask what is the height of Lhotse`, 0, `Lhotse +height +8516`},
	{`get Everest country`, 0, `answer +Nepal`},
	{`show Everest`, 0, `country +Nepal`},
	{`describe Everest country`, 0, `answer +Nepal`},
	{`why Everest height`, 0, `because`},
	{`query Everest height --class EXPERT`, 0, `SIGNERS\n[^\n]*8848[^\n]*\n$`},
	{`claims Lhotse`, 0, `Lhotse +height +8516`},
	{`ls`, 0, `Dead Sea(?s).*Lhotse`},
	{`list subjects`, 0, `Dead Sea(?s).*Lhotse`},
	{`sources`, 0, `survey`},
	{`source ls`, 0, `survey`},
	{`show predicates`, 0, `height +one +number m`},
	{`search lhotse -n 1 -o hits.csv`, 0, `hits.csv: ^SUBJECT,PREDICATE,ANSWER.*\nLhotse,height,8516.*\n$`},
	{`history Everest height`, 0, `claimed +Everest +height +8848 +atlas.*\n.*claimed +Everest +height +8849 +survey`},
	{`log -n 1`, 0, `NOTE\n.*claimed(?s).*more: --cursor`},
	{`blame Everest country`, 0, `Nepal +signer`},
	{`diff Everest --since 1h`, 0, `country +– +Nepal`},
	{`status`, 0, `1 of 1 alive(?s).*claims +10\n.*subjects +4\n`},
	{`table --contains SEA`, 0, `subject,height\nDead Sea,-430.5\n`},
	{`table --contains hot --json`, 0, `^{"height":8516,"subject":"Lhotse"}\n`},
	{`get Everest`, 2, `Did you mean this\?\n  stemectl ask Everest$`},
	{`get sources`, 2, `Did you mean this\?\n  stemectl source list$`},
	{`select '*' from claims`, 2, `\n  stemectl table\n`},

	// Deciding.
	{`disputes`, 0, `Everest +height(?s).*2 found`},
	{`disputes list --open`, 0, `2 found`},
	{`disputes K2 height`, 0, `K2 +height(?s).*1 found`},
	{`settle Everest height 8849 --reason "the newest survey"`, 0, `created`},
	{`resolve K2 height --value 8611 -m "as on the map"`, 0, `created`},
	{`disputes settle "Dead Sea" height -431 -m "it sinks"`, 0, `created`},
	{`decisions list`, 0, `Dead Sea +height +-431(?s).*K2`},
	{`decisions K2 height`, 0, `REASON\n[^\n]*as on the map\n$`},
	{`reopen K2 height --reason doubt`, 0, `created`},
	{`decisions rm "Dead Sea" height -m doubt`, 0, `created`},
	{`settle K2 height 8611`, 2, `\n  stemectl settle K2 height 8611 --reason TEXT$`},
	{`accept K2 height 8611`, 2, `\n  stemectl settle K2 height 8611 --reason TEXT\n`},

	// Taking back.
	{`retract K2 climbed`, 0, `^retracted +[0-9a-f]{12}: K2 climbed true\n$`},
	{`retract K2 height "8612 m" -m typo`, 0, `^retracted .* 8612\n$`},
	{`retract Everest height --source atlas`, 0, `retracted .* 8848\n(?s).*still stated +8849 by survey`},
	{`assert Makalu height 8458 --source survey`, 0, `created`},
	{`retract $HASH --reason "swapped digits"`, 0, `retracted .* Makalu`},
	{`retract $HASH --undo`, 0, `restored .* Makalu`},
	{`claim rm $HASH`, 0, `retracted .* Makalu`},
	{`history $HASH`, 0, `retracted.*\n.*restored.*\n.*retracted .*swapped digits\n.*claimed`},
	{`source remove atlas -m outdated`, 0, `created`},
	{`predicate remove height`, 0, `created`},
	{`retract --source survey`, 2, `\n  stemectl source retract survey --reason TEXT$`},
	{`delete Everest height`, 2, `\n  stemectl retract Everest height\n  stemectl claim erase --subject Everest --reason TEXT\n`},
	{`undo`, 2, `\n  stemectl source imports undo last\n  stemectl retract SUBJECT PREDICATE\n`},
	{`revert $HASH`, 2, `\n  stemectl retract [0-9a-f]{12}\n`},

	// Importing.
	{`import huts.csv`, 2, `^note: the guess leaves out row_id.*\nstemectl import huts.csv --subject-column hut --value-columns beds,open --object-type auto --source NAME\n`},
	{`import huts.csv --source club`, 2, `--subject-column hut .*--source club(?s).*add --yes`},
	{`import huts.csv --dry-run`, 0, `proposed: stemectl import huts.csv .*--subject-column hut`},
	{`import huts.csv --source club --yes`, 0, `created +6`},
	{`import -f huts.csv --source guide --edition -y`, 0, `added +6`},
	{`imports list`, 0, `huts.csv +guide`},
	{`import undo $IMPORT`, 0, `removed claims +6`},
	{`retract Alp beds --source club`, 0, `retracted .* Alp beds 40`},
	{`import list`, 0, `huts.csv +guide`},
	{`load huts.csv`, 1, `run stemectl import huts.csv$`},
	{`copy huts from huts.csv`, 2, `\n  stemectl import FILE\n`},

	// Exporting.
	{`table -o all.csv`, 0, `all.csv: \nEverest,,Nepal`},
	{`table -o all.xlsx`, 0, `all.xlsx: ^PK`},
	{`table -o all.json --columns country`, 0, `all.json: ^\[\n{"country":"Nepal","subject":"Everest"}\n\]\n$`},
	{`table -o sql`, 0, `CREATE TABLE`},
	{`disputes -o disputes.csv`, 0, `disputes.csv: ^subject,predicate,verdict`},
	{`export -o claims.csv`, 0, `claims.csv: \nEverest,country,Nepal`},
	{`export --output all.ndjson`, 0, `all.ndjson: "subject":"Lhotse"`},
	{`source list -o sources.xlsx`, 0, `sources.xlsx: ^PK`},
	{`export -o all.parquet`, 2, `stemectl table has`},
	{`dump`, 2, `\n  stemectl table\n(?s).*stemectl backup export\n`},

	// Joining names.
	{`alias Sagarmatha Everest`, 0, `created`},
	{`alias add Chomolungma Everest`, 0, `created`},
	{`merge Chhogori K2`, 0, `created`},
	{`alias remove Chomolungma Everest`, 0, `created`},
	{`unalias Chhogori K2`, 0, `created`},
	{`alias list`, 0, `SINCE\nSagarmatha +Everest +\S+\n$`},
	{`list aliases`, 0, `Sagarmatha`},
	{`rename Everest Sagarmatha`, 2, `\n  stemectl names alias Everest Sagarmatha\n`},

	// Backing up.
	{`backup create`, 0, `backups/stemedb-backup-`},
	{`backup nightly`, 0, `nightly/stemedb-backup-`},
	{`backup --dir weekly`, 0, `weekly/stemedb-backup-`},
	{`backups`, 0, `stemedb-backup-`},
	{`backup ls nightly`, 0, `stemedb-backup-`},
	{`backup create -o db.bak`, 2, `stemectl backup create --dir FOLDER`},
	{`restore nightly --yes`, 0, `Using the backup nightly/stemedb-backup-`},
	{`backup nightly`, 0, `nightly/stemedb-backup-`},
	{`restore nightly`, 1, `holds 2 backups(?s).*\n  stemectl backup restore nightly/stemedb-backup-`},
	{`snapshot`, 2, `\n  stemectl backup create\n`},
	{`backup rm old`, 2, `\n  stemectl backup prune\n`},
}

// traps run after firstGuesses. They must not do what a looser reading would.
var traps = []guess{
	// What was valid in version 0.3 means the same.
	{`alias -- remove Everest`, 0, `created`},
	{`alias --remove -- remove Everest`, 0, `^status +created`},
	{`backup`, 0, `Usage:`},
	{`table --subject '*hot*'`, 0, `--contains finds any part`},
	{`conflicts --limit 1`, 0, `found`},
	{`settle --subject K2 --predicate grid --value 42 --type text --deny '{"Text":"43"}' --reason map`, 0, `created`},
	{`assert --subject K2 --predicate name --value 2 --type text --source map --key keys/default.pem -o json`, 0, `"created"`},
	{`--limit 1 query --subject K2 --predicate name --ageing none -o=json`, 0, `"value": "2"`},

	// A mistake changes nothing.
	{`join node2 Everest`, 2, `\n  stemectl names alias node2 Everest\n(?s).*stemectl cluster join`},
	{`set predicate height number`, 2, `expects NAME, but got 2`},
	{`gold show Everest height`, 2, `nothing was done`},
	{`epoch list`, 2, `nothing was done(?s).*stemectl claim epoch -- list$`},
	{`table -f json`, 2, `unknown shorthand flag`},
	{`backup craete`, 2, `\n  stemectl backup create\n`},
	{`assert Nowhere height 1 -o missing/out.json`, 1, `--output`},
	{`assert Nowhere height 1 -o out.pdf`, 2, `neither table nor json`},
	{`assert Nowhere height 1 --json -o out.csv`, 2, `different formats`},
	{`assert Nowhere height 1 --source ""`, 2, `a part of the claim is missing`},
	{`assert Nowhere height 1 --key ""`, 2, `--key is empty`},
	{`assert Nowhere height ""`, 2, `it is empty`},
	{`assert Nowhere height 1 --source`, 2, `needs an argument`},
	{`assert Nowhere height --number 2`, 2, `stemectl assert Nowhere height 2`},
	{`assert Nowhere height --text 2`, 2, `stemectl assert Nowhere height 2 --type text`},
	{`assert --subject Nowhere --predicate height --text=tall --source map`, 2, `\n  stemectl assert Nowhere height tall --type text --source map$`},
	{`assert Nowhere climbed --boolean`, 2, `\n  stemectl assert SUBJECT PREDICATE VALUE\nVALUE is true or false`},
	{`assert Nowhere height --object 2`, 2, `\n  stemectl assert SUBJECT PREDICATE VALUE\nVALUE is the plain value`},
	{`retract Nowhere height --number 2`, 2, `\n  stemectl retract Nowhere height 2$`},
	{`settle Nowhere country --reference Nepal --reason map`, 2, `\n  stemectl settle Nowhere country Nepal --type reference --reason map$`},
	{`answer gold Nowhere height --number 2`, 2, `\n  stemectl answer gold Nowhere height 2$`},
	{`claim prepare Nowhere height --text 2`, 2, `\n  stemectl claim prepare Nowhere height 2 --type text$`},
	{`assert Nowhere height tall --type number`, 2, `not a number`},
	{`assert Nowhere height very tall`, 2, `but got 4`},
	{`history Nowhere`, 0, `no such claim`},
	{`ask Everest ""`, 2, `must not be empty`},
	{`ask Everest country --lens horoscope -o all.json`, 4, `all.json: "Everest"`},
	{`table all.csv -o other.csv`, 2, `only once`},
	{`import huts.csv --source club --yes -o ./huts.csv`, 2, `would replace a file`},
	{`assert --file k2.json -o k2.json`, 2, `k2.json: "value": "01234"`},
	{`backup nightly.json`, 0, `nightly.json/stemedb-backup-`},
	{`assert Nowhere height 1 -o nightly.json`, 2, `is a folder`},
	{`disputes k2.json`, 2, `k2.json: "value": "01234"`},

	// retract takes only your own claims, unless you name a source.
	{`retract Bergli beds`, 3, `nothing was retracted\nstill stated: 12 by club`},
	{`retract Bergli beds --source ""`, 2, `--source is empty`},
	{`retract 'Berg*' beds`, 3, `nothing was retracted`},
	{`retract Sagarmatha country`, 0, `retracted .* Everest country Nepal`},
	{`history Sagarmatha height`, 0, `retracted +Everest +height +8848(?s).*settled +Everest +height +8849.*the newest survey`},

	// Notes and errors name the next step.
	{`assert Roquefort milk sheep --source dairy`, 0, `created`},
	{`assert Roquefort milk goat --source blog`, 0, `\ndiffers from +sheep by dairy .*\n +each source counts`},
	{`ask sheep`, 0, `no subject(?s).*Roquefort +milk`},
	{`ask goat`, 0, `no subject(?s).*Roquefort +milk`},
	{`assert sheep legs 4 --source dairy`, 0, `created`},
	{`ask sheep`, 0, `referred to by +Roquefort/milk( \(not the answer\))?\n`},
	{`describe sheep`, 0, `Roquefort/milk \(Contested`},
	{`table -o milk.csv`, 0, `add --verdicts`},
	{`table -o milk.txt`, 2, `sql, xlsx$`},
	{`export milk.xlsx`, 0, `stemectl table -o FILE.xlsx`},
	{`settle Roquefort milk shep -m label`, 0, `no source states "shep"(?s).*created`},
	{`settle Roquefort milk Sheep -m label`, 0, `^status +created`},
	{`undecide Roquefort milk`, 2, `stemectl answer reopen SUBJECT PREDICATE --reason TEXT`},
	{`unresolve Roquefort milk -m doubt`, 0, `created`},
	{`unset Roquefort milk`, 2, `\n  stemectl retract Roquefort milk\n`},
	{`unimport huts.csv`, 2, `\n  stemectl source imports undo huts.csv\n`},
	{`deregister blog`, 2, `\n  stemectl source retract blog\n`},
	{`source retract blog`, 2, `stemectl source retract SOURCE --reason TEXT`},
	{`alias "Peak XV" Sagarmatha`, 0, `"Peak XV" is now shown as "Everest".* stemectl names alias 'Peak XV' Sagarmatha --remove\n`},
	{`demerge "Peak XV" Sagarmatha`, 0, `^status +created`},
	{`watch -o changes.csv`, 2, `add > FILE`},
	{`watch -o xlsx`, 2, `add > FILE`},
	{`backup validate`, 2, `\n  stemectl backup verify\n`},
	{`backup check --dir missing`, 1, `missing`},

	// A search would answer for today.
	{`ask lhotse --as-of 2001-01-01`, 0, `answers +none`},

	// A proposal names what the console would, and its command can be pasted.
	{`import long.csv --yes`, 0, `--predicate-column predicate --object-column value --source-column source(?s).*created +2`},
	{`import odd.csv --source "it's me" --api-key secret`, 2, `--value-columns '"beds, all"' --source 'it'\\''s me' --object-type auto\n`},
	{`import nested.json`, 2, `--subject-column name .*--rows data.huts`},
	{`import huts.csv --yes`, 2, `in place of NAME`},
}

// grammarFor returns the grammar as it reads a line that a person has typed, or one of a script.
func grammarFor(typed bool) cli.Grammar {
	g := grammar
	g.IsTyped = func(*cobra.Command) bool { return typed }
	return g
}

// inProcess runs a command line as main does, and returns all that it prints. The grammar takes the line as typed,
// and the command prints as into a pipe.
func inProcess(t *testing.T, args ...string) (string, int) {
	root, a := newRoot()
	var out strings.Builder
	root.SetIn(strings.NewReader(""))
	root.SetOut(&out)
	root.SetErr(&out)
	err := grammarFor(true).Run(t.Context(), root, args)
	if err != nil {
		out.WriteString(err.Error())
	}
	if err := a.Close(); err != nil {
		t.Error(err)
	}
	return out.String(), shell.ExitCode(err)
}

func TestFirstGuesses(t *testing.T) {
	cluster, err := localcluster.Temporary(t.Context(), 1, map[string]string{"auth-enabled": "false", "trust-interval": "1h", "truth-interval": "1h"})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	t.Chdir(t.TempDir())
	t.Setenv("STEMEDB_URL", cluster.URLs()[0])
	t.Setenv("STEMEDB_KEYRING", "keys")
	for name, text := range map[string]string{
		"huts.csv":    "row_id,hut,beds,open\n1,Alp,40,true\n2,Bergli,12,false\n3,Cima,7,true\n",
		"long.csv":    "subject,predicate,value,source,remark\nAlp,keeper,Ines,club,new\nCima,keeper,Urs,club,\n",
		"peaks.csv":   "peak,climbers\nCholatse,12\n",
		"lakes.csv":   "lake,depth\nBaikal,1642\nGarda,346\n",
		"odd.csv":     "hut,\"beds, all\"\nAlp,40\nCima,7\n",
		"nested.json": `{"data":{"huts":[{"name":"Alp","beds":40},{"name":"Cima","beds":7}]}}`,
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	last, backupPath := map[string]string{}, regexp.MustCompile(`(?m)^backups/stemedb-backup-\S+`)
	remembered, inFile := regexp.MustCompile(`(?m)^(hash|import) +([0-9a-f]{12})`), regexp.MustCompile(`^(\w+\.\w+): `)
	for _, g := range slices.Concat(firstGuesses, traps, everydayGuesses) {
		got, exit := inProcess(t, clitest.Words(os.Expand(g.line, func(name string) string { return last[name] }))...)
		for _, found := range remembered.FindAllStringSubmatch(got, -1) {
			if found[1] == "import" || strings.HasPrefix(g.line, "assert") {
				last[strings.ToUpper(found[1])] = found[2]
			}
		}
		if path := backupPath.FindString(got); path != "" && exit == 0 {
			last["BACKUP"] = path
		}
		if file := inFile.FindStringSubmatch(g.want); file != nil {
			content, err := os.ReadFile(file[1])
			got, g.want = string(content), g.want[len(file[0]):]
			if err != nil {
				t.Error(err)
			}
		}
		if exit != g.exit || !regexp.MustCompile(g.want).MatchString(got) {
			t.Errorf("stemectl %s\nends with %d, want %d and %#q:\n%.1500s", g.line, exit, g.exit, g.want, got)
		}
	}
	t.Run("times", checkTimeFlags)
	t.Run("file modes", checkFileModes)
	for _, line := range []string{"status", "history", "aliases", "version", "metrics", "backups", "health", "debug dump", "mcp install cursor"} {
		if got, exit := inProcess(t, append(strings.Fields(line), "--json", "-o", "out.json")...); exit != 0 {
			t.Errorf("%s --json ends with %d: %s", line, exit, got)
		} else if content, _ := os.ReadFile("out.json"); !json.Valid(content) {
			t.Errorf("%s --json writes %.200s", line, content)
		}
	}
}

func TestEveryPhraseMeansACommand(t *testing.T) {
	root := rootCommand()
	phrases := maps.Clone(grammar.Phrases)
	maps.Copy(phrases, grammar.Guesses)
	for phrase, meaning := range phrases {
		path, flag, _ := strings.Cut(meaning, " --")
		if cmd := below(root, path); !cmd.Runnable() || flag != "" && cmd.Flag(flag) == nil {
			t.Errorf("%q means %q, which cannot be run", phrase, meaning)
		}
	}
}

func TestOnlyAWriteCreatesTheFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("stemedb", []byte("#!/bin/sh\nexit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	here, _ := filepath.Abs(".")
	t.Setenv("PATH", here)
	t.Setenv("HOME", here)
	t.Setenv("STEMEDB_KEYRING", "keys")
	writes := regexp.MustCompile(`^stemectl (assert|mcp|source register|names alias|names predicate (set|import)|backup restore|keys work)$`)
	for _, cmd := range cli.Visible(rootCommand()) {
		if !cmd.Runnable() || writes.MatchString(cmd.CommandPath()) {
			continue
		}
		example, _, _ := strings.Cut(strings.ReplaceAll(cmd.Example, "\\\n", ""), "\n")
		words := clitest.Words(example)
		got, _ := inProcess(t, append(words[slices.Index(words, "stemectl")+1:], "--data-dir", "db")...)
		if _, err := os.Stat("db"); err == nil || strings.Contains(got, "unknown flag") {
			t.Fatalf("%s --data-dir db has made the folder, or refuses the flag: %s", example, got)
		}
	}
}
