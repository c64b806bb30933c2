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
	Phrases: map[string]string{
		"get": "ask", "show": "ask", "describe": "ask", "why": "ask", "explain": "ask",
		"log": "history", "blame": "history", "trace": "history", "grep": "search", "list": "names list", "ls": "names list",
		"add": "assert", "set": "assert", "put": "assert", "write": "assert",
		"resolve": "settle", "decide": "settle", "unsettle": "reopen", "unretract": "retract --undo",
		"merge": "alias", "link": "alias", "unalias": "alias --remove", "unlink": "alias --remove",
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
		"backup": "backup create", "backups": "backup list", "backup add": "backup create",
		"nodes": "cluster members", "cluster list": "cluster members", "cluster add": "cluster join",
	},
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
	"retract":             "delete remove rm forget undo revert withdraw drop unassert",
	"settle":              "accept choose pick prefer close",
	"import":              "copy ingest upload insert apply",
	"load":                "apply run",
	"status":              "count ping init",
	"claim erase":         "remove rm forget drop purge",
	"answer reopen":       "undo",
	"names alias":         "rename mv same unify join",
	"source retract":      "distrust",
	"source imports undo": "undo revert rollback",
	"backup create":       "snapshot dump save",
	"backup export":       "dump",
	"backup prune":        "remove rm delete",
	"backup restore":      "recover",
	"keys show":           "whoami",
	"keys create":         "login token",
}

// addHints lets the errors for unknown commands name the right ones.
func addHints(root *cobra.Command) {
	for path, words := range hints {
		cmd := below(root, path)
		cmd.SuggestFor = append(cmd.SuggestFor, strings.Fields(words)...)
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
