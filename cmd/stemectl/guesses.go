package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/cli"
)

// grammar holds the words that users of other programs try. A phrase is carried out, so it must have only
// one likely meaning. Words that have several, and above all those that could destroy something, are in hints.
var grammar = cli.Grammar{
	Phrases: withOpposites(map[string]string{
		"get": "ask", "show": "ask", "describe": "ask", "why": "ask", "explain": "ask",
		"log": "history", "blame": "history", "trace": "history", "grep": "search", "list": "names list", "ls": "names list",
		"add": "assert", "set": "assert", "put": "assert", "write": "assert",
		"resolve": "settle", "decide": "settle", "merge": "alias", "link": "alias",
		"info": "status", "stats": "status",

		"sources": "source list", "source add": "source register", "source remove": "source retract",
		"claims": "claim list", "claim add": "assert", "claim remove": "retract", "claim retract": "retract",
		"predicates": "predicate list", "predicate add": "predicate set", "predicate remove": "predicate set --remove",
		"subjects show": "ask", "names show": "ask", "answer show": "ask", "answer list": "table", "answers": "table",
		"alias list": "aliases", "alias add": "alias", "alias remove": "alias --remove", "aliases add": "alias", "aliases remove": "alias --remove",
		"disputes show": "ask", "disputes settle": "settle", "disputes resolve": "settle", "disputes reopen": "reopen",
		"decisions add": "settle", "decisions remove": "reopen", "decisions show": "decisions",
		"import list": "imports", "import undo": "imports undo", "load undo": "imports undo", "imports remove": "imports undo",
		"gold add": "gold", "gold show": "gold", "gold remove": "gold --remove",
		"keys add": "keys create", "keys remove": "keys revoke",
		"backup": "backup create", "backups": "backup list", "backup add": "backup create", "backup check": "backup verify",
		"nodes": "cluster members", "cluster list": "cluster members", "cluster add": "cluster join",
	}),
	Flags: map[string][]string{
		"-m": {"--reason"}, "--message": {"--reason"}, "-y": {"--yes"}, "-n": {"--limit"}, "-f": {"--file"},
		"--format": {"--output"}, "--out": {"--output"}, "--since": {"--from"}, "--until": {"--to"}, "--at": {"--as-of"},
		"--columns": {"--show"}, "--filter": {"--where"}, "--match": {"--contains"}, "--name": {"--contains"}, "--search": {"--contains"},
		"--prefix": {"--subjects", "--subject"}, "--source-class": {"--class"}, "--restore": {"--undo"}, "--delete": {"--remove"}, "--server": {"--url"},
	},
}

// hints are the unknown words for which an error suggests a command.
var hints = map[string]string{
	"ask":                 "read cat lookup question",
	"search":              "recall",
	"table":               "select sql count dump download tables",
	"assert":              "insert create new update edit correct store remember state",
	"retract":             "delete remove rm forget undo revert withdraw drop",
	"settle":              "accept choose pick prefer close",
	"import":              "copy ingest upload insert apply",
	"load":                "apply run",
	"status":              "count ping init",
	"claim erase":         "remove rm forget drop purge",
	"answer reopen":       "undo",
	"names alias":         "rename mv same unify join",
	"source retract":      "distrust",
	"source imports undo": "undo revert rollback",
	"backup create":       "snapshot dump save make take now start full",
	"backup verify":       "check validate test inspect",
	"backup list":         "info latest",
	"backup export":       "dump",
	"backup prune":        "remove rm delete clean cleanup purge expire rotate",
	"backup restore":      "recover",
	"keys show":           "whoami",
	"keys create":         "login token",
}

// negated returns the forms of some verbs with un- and de-.
func negated(verbs ...string) (forms []string) {
	for _, verb := range verbs {
		forms = append(forms, "un"+verb, "de"+verb)
	}
	return forms
}

// verbsFor returns the name of a command, and the single words among some phrases that mean it.
func verbsFor(phrases map[string]string, name string) []string {
	verbs := []string{name}
	for phrase, meaning := range phrases {
		if meaning == name && !strings.Contains(phrase, " ") {
			verbs = append(verbs, phrase)
		}
	}
	return verbs
}

// withOpposites adds the negated verbs whose meaning is certain.
func withOpposites(phrases map[string]string) map[string]string {
	for name, opposite := range map[string]string{"settle": "reopen", "alias": "alias --remove", "retract": "retract --undo"} {
		for _, form := range negated(verbsFor(phrases, name)...) {
			phrases[form] = opposite
		}
	}
	return phrases
}

// undoneBy is the command that an error suggests for any other negated verb of a command.
var undoneBy = map[string]string{
	"assert": "retract", "retract": "retract", "settle": "answer reopen", "names alias": "names alias",
	"import": "source imports undo", "load": "source imports undo", "source register": "source retract",
	"claim supersede": "retract", "claim quarantine": "claim quarantine approve", "keys endorse": "keys endorse",
}

// addHints lets the errors for unknown commands name the right ones.
func addHints(root *cobra.Command) {
	for path, words := range hints {
		cmd := below(root, path)
		cmd.SuggestFor = append(cmd.SuggestFor, strings.Fields(words)...)
	}
	for path, opposite := range undoneBy {
		cmd, verbs := below(root, opposite), verbsFor(grammar.Phrases, below(root, path).Name())
		cmd.SuggestFor = append(cmd.SuggestFor, negated(append(verbs, strings.Fields(hints[path])...)...)...)
	}
	advise(below(root, "load"), func(file string) string {
		if !slices.Contains([]string{".csv", ".tsv", ".xlsx", ".parquet", ".ndjson", ".jsonl"}, strings.ToLower(filepath.Ext(file))) {
			return ""
		}
		return "load takes a job file; for a table or an export, run stemectl import"
	})
	for _, path := range []string{"restore", "backup restore"} {
		advise(below(root, path), func(folder string) string {
			backups, _ := filepath.Glob(filepath.Join(folder, "stemedb-backup-*"))
			if len(backups) == 0 {
				return ""
			}
			return "this is a folder of backups; name one, as in stemectl backup restore " + shell.Argument(slices.Max(backups))
		})
	}
}

// advise adds to the errors of a command what there is to say about its argument.
func advise(cmd *cobra.Command, about func(arg string) string) {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		if advice := about(args[0]); err != nil && advice != "" {
			return fmt.Errorf("%w\n%s", err, advice)
		}
		return err
	}
}

// below returns the command at a path such as "backup create".
func below(root *cobra.Command, path string) *cobra.Command {
	cmd, rest, err := root.Find(strings.Fields(path))
	if err != nil || len(rest) > 0 {
		panic(errors.Join(fmt.Errorf("there is no command %q", path), err))
	}
	return cmd
}
