package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/archive"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/node/backup"
)

// grammar holds the words that users of other programs try. A phrase is carried out, so it must have only
// one likely meaning. Words that have several, and above all those that could destroy something, are in hints.
var grammar = cli.Grammar{
	Phrases: withOpposites(map[string]string{
		"get": "ask", "show": "ask", "describe": "ask", "why": "ask", "explain": "ask",
		"log": "history", "blame": "history", "trace": "history", "grep": "search", "list": "names list", "ls": "names list",
		"add": "assert", "set": "assert", "put": "assert", "write": "assert",
		"resolve": "settle", "decide": "settle", "merge": "alias", "link": "alias",
		"info": "status", "stats": "status", "changes": "answer diff",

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
	Guesses: map[string]string{
		"assert add": "assert", "assert list": "claim list", "settle add": "settle", "settle list": "decisions", "settle show": "decisions",
		"table list": "table", "table show": "table", "load list": "imports",
		"source info": "source show", "sources info": "source show", "lens list": "lenses",
	},
	Flags: map[string][]string{
		"-m": {"--reason"}, "--message": {"--reason"}, "-y": {"--yes"}, "-n": {"--limit"}, "-f": {"--file"},
		"--format": {"--output"}, "--out": {"--output"},
		"--since": {"--from", "--valid-from"}, "--until": {"--to", "--valid-until", "--to-time", "--expires-in"}, "--from": {"--since"}, "--to": {"--until", "--to-time"},
		"--at": timeFlags, "--on": timeFlags, "--date": timeFlags, "--time": timeFlags, "--when": timeFlags, "--year": timeFlags,
		"--dated": timeFlags, "--day": timeFlags, "--published": {"--timestamp"}, "--as-of": timeFlags, "--asof": timeFlags, "--valid-to": {"--valid-until"},
		"--expires": {"--expires-in"}, "--expires-at": {"--expires-in"}, "--expiry": {"--expires-in"}, "--ttl": {"--expires-in"},
		"--columns": {"--show"}, "--filter": {"--where"}, "--match": {"--contains"}, "--name": {"--contains"}, "--search": {"--contains"},
		"--prefix": {"--subjects", "--subject"}, "--source-class": {"--class"}, "--restore": {"--undo"}, "--delete": {"--remove"}, "--server": {"--url"},
		"--units": {"--unit"}, "--predicate": {"--show"}, "--predicates": {"--show"}, "--column": {"--show"}, "--fields": {"--show"},
		"--sort-by": {"--sort"}, "--order-by": {"--sort"}, "--note": {"--reason"}, "--comment": {"--reason"}, "--why": {"--reason"},
	},
	Corrections: corrections,
	Shapes:      shapes,
	Secrets:     []string{"--api-key"},
	IsUsage:     func(err error) bool { return shell.ExitCode(err) == shell.ExitUsage },

	IsTyped:          cli.Typed,
	RefusedInScripts: joinsTheNameList,
}

// joinsTheNameList is true of `names alias list NAME`, which looks like a read, but would merge NAME with a subject called list.
func joinsTheNameList(cmd *cobra.Command, args, flags []string) bool {
	return cmd.Name() == "alias" && args[0] == "list" && !slices.Contains(flags, "--remove")
}

// timeFlags say for which time a command reads, writes or restores.
var timeFlags = []string{"--as-of", "--timestamp", "--to-time"}

// readers are the commands that change nothing, and take a name. On a terminal, only they take a word such as list for one.
var readers = []string{
	"ask", "search", "disputes", "history", "claim list", "claim show", "claim trace", "claim watch",
	"answer describe", "answer find", "answer follow", "answer diff", "answer verdicts", "answer constraints", "answer skeptic",
	"answer layered", "answer decisions", "names list", "names concept", "names pairs row", "source list", "source show", "source impact",
}

// hints are the unknown words for which an error suggests a command.
var hints = map[string]string{
	"ask":                 "read cat lookup question about inspect who what",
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
	"cluster join":        "add-node",
	"console":             "ui web gui open dashboard browse",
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

// addHints lets the errors for unknown commands and wrong arguments name the right ones.
func addHints(root *cobra.Command, a *shell.App) {
	for path, words := range hints {
		cmd := below(root, path)
		cmd.SuggestFor = append(cmd.SuggestFor, strings.Fields(words)...)
	}
	for path, opposite := range undoneBy {
		cmd, verbs := below(root, opposite), verbsFor(grammar.Phrases, below(root, path).Name())
		cmd.SuggestFor = append(cmd.SuggestFor, negated(append(verbs, strings.Fields(hints[path])...)...)...)
	}
	for _, path := range readers {
		cli.TakesAnyWord(below(root, path))
	}
	for _, cmd := range []*cobra.Command{below(root, "table"), below(root, "backup export")} {
		run := cmd.RunE
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				if err := read.CheckFileName(a, cmd, args[0]); err != nil {
					return err
				}
			}
			return run(cmd, args)
		}
	}
	advise(below(root, "load"), func(file string, _ error) string {
		if !isTable(file) {
			return ""
		}
		return "load takes a job file; for a table or an export, run stemectl import " + shell.Argument(file) + a.Where()
	})
	advise(below(root, "import"), func(file string, err error) string {
		if errors.Is(err, os.ErrNotExist) && slices.Contains([]string{"cancel", "abort", "back", "last"}, file) {
			return "to take the last import back, run stemectl " + undoLast + a.Where()
		}
		if extension := filepath.Ext(file); extension == ".yaml" || extension == ".yml" {
			return "for a job file, run stemectl load " + shell.Argument(file) + a.Where()
		}
		if isBackup(file) {
			return "for a backup, run stemectl backup restore " + shell.Argument(file) + a.Where()
		}
		return ""
	})
	restore := below(root, "backup restore")
	advise(restore, func(path string, err error) string { return aboutRestore(a, restore, path, err) })
}

func isTable(file string) bool {
	return slices.Contains([]string{".csv", ".tsv", ".xlsx", ".parquet", ".ndjson", ".jsonl"}, strings.ToLower(filepath.Ext(file)))
}

const backupPrefix = "stemedb-backup-"

func isBackup(path string) bool { return strings.HasPrefix(filepath.Base(path), backupPrefix) }

// aboutRestore gives the command line for a restore that has failed.
func aboutRestore(a *shell.App, cmd *cobra.Command, path string, err error) string {
	shared := cli.FlagsAsGiven(cmd.Flags(), "apply-api-key-changes", "skip-key-changes", "to-index", "to-time") // stemedb restore has these too
	identity := cli.FlagsAsGiven(cmd.Flags(), "identity")
	flags := identity + cli.FlagsAsGiven(cmd.Flags(), "with-keys") + shared + a.Where()

	if errors.Is(err, archive.ErrNotConfirmed) || isBackup(path) && errors.Is(err, client.ErrUnreachable) {
		offline := strings.Replace(identity, "--identity", "--backup-age-identity-file", 1) + shared
		return fmt.Sprintf("to add what the running database lacks, run\n  stemectl backup restore %s%s --yes\n"+
			"to get the database back exactly as it was, stop the node and run\n  stemedb restore %[1]s%[3]s --data-dir FOLDER --force", shell.Argument(path), flags, offline)
	}
	if isTable(path) {
		return "restore takes a backup; for a table or an export, run stemectl import " + shell.Argument(path) + a.Where()
	}
	if several, ok := errors.AsType[*backup.SeveralError](err); ok {
		return "for the newest, run\n  stemectl backup restore " + shell.Argument(several.Newest()) + flags
	}
	if _, missing := os.Stat(path); missing == nil || filepath.Base(path) != path {
		return ""
	}
	pattern := backupPrefix + "*"
	if isBackup(path) {
		pattern = path
	}
	backups, _ := filepath.Glob(filepath.Join(backup.DefaultFolder, pattern))
	if len(backups) == 0 {
		return ""
	}
	return "give the path of a backup, as in stemectl backup restore " + shell.Argument(slices.Max(backups)) + flags
}

// advise adds to the errors of a command what there is to say about its argument.
func advise(cmd *cobra.Command, about func(arg string, err error) string) {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		if err == nil {
			return nil
		}
		if advice := about(args[0], err); advice != "" {
			return fmt.Errorf("%w\n%s", err, advice)
		}
		return err
	}
}

// below returns the command at a path such as "backup create".
func below(root *cobra.Command, path string) *cobra.Command {
	cmd := cli.Find(root, strings.Fields(path)...)
	if cmd == nil {
		panic(fmt.Errorf("there is no command %q", path))
	}
	return cmd
}
