package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/agents"
	"github.com/stemedb/stemedb/cmd/stemectl/archive"
	"github.com/stemedb/stemedb/cmd/stemectl/imports"
	"github.com/stemedb/stemedb/cmd/stemectl/operate"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/cmd/stemectl/write"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func newRoot() (*cobra.Command, *shell.App) {
	root, a := shell.NewRoot()
	t := tree{app: a}
	claim := noun("claim", "List, inspect, follow, review and erase single claims", "claim list Everest", "claims")
	answer := noun("answer", "Find, compare and explain answers, and review decisions", "answer diff --from today", "answers")
	names := noun("names", "List and join subjects, and set the schemas of predicates", "names alias Sagarmatha Everest", "name")
	source, keys, backup, cluster := write.SourceCommand(a), write.KeysCommand(a), archive.BackupCommand(a), operate.ClusterCommand(a)
	source.Aliases, keys.Aliases, backup.Aliases, cluster.Aliases = []string{"sources"}, []string{"key"}, []string{"backups"}, []string{"node", "nodes"}
	keys.Short, backup.Short = "Manage signing keys and API keys, and the trust in agents", "Back up, restore and export the database"
	cli.FlagArguments(below(backup, "create"), "dir")
	cli.FlagArguments(below(backup, "list"), "dir")

	cli.AddGroup(root, "Read", read.AskCommand(a), read.SearchCommand(a), a.WritesFile(read.TableCommand(a), read.Formats()...), read.DisputesCommand(a), read.HistoryCommand(a))
	cli.AddGroup(root, "Write", write.AssertCommand(a), write.RetractCommand(a), write.SettleCommand(a), imports.ImportCommand(a), imports.LoadCommand(a))
	cli.AddGroup(root, "Run", operate.ConsoleCommand(a), operate.StatusCommand(a), agents.MCPCommand(a))
	cli.AddGroup(root, "More commands, by what they work on", claim, answer, names, source, keys, backup, cluster)

	t.under(claim, "Read claims", question(read.QueryCommand), read.GetCommand, read.TraceCommand, read.FeedCommand, question(read.WatchCommand))
	t.under(claim, "Change claims", write.SupersedeCommand, write.VoteCommand, write.EpochCommand, write.PrepareCommand, write.QuarantineCommand, archive.EraseCommand)
	t.under(answer, "Read many answers", read.DescribeCommand, read.FindCommand, read.FollowCommand, question(read.DiffCommand),
		taking(read.VerdictsCommand, "subject"), taking(read.ConstraintsCommand, "subject"))
	t.under(answer, "Explain one answer", question(read.SkepticCommand), question(read.LayeredCommand), read.LensesCommand, archive.VerifyReceiptCommand)
	t.under(answer, "Review decisions", question(write.DecisionsCommand), write.ReopenCommand, write.GoldCommand)
	t.under(names, "", taking(read.SubjectsCommand, "prefix"), read.ConceptCommand, write.AliasCommand, write.AliasesCommand, imports.PairsCommand, read.LintCommand, write.PredicateCommand)
	t.under(source, "", imports.ImportsCommand)
	t.under(keys, "Agents", write.SigningKeysCommand, write.TrustCommand, write.EndorseCommand, write.AdmissionCommand, write.BreakersCommand,
		func(*shell.App) *cobra.Command { return write.WorkCommand() })
	t.under(backup, "", archive.RestoreCommand, archive.VerifyCommand,
		func(a *shell.App) *cobra.Command {
			return a.WritesFile(archive.ExportCommand(a), "csv", "xlsx", "ndjson", "jsonl", "json")
		})
	cli.AddGroup(cluster, "Limit the history", archive.ExpiryCommand(a))
	t.under(cluster, "Check the nodes", operate.DoctorCommand, operate.HealthCommand, operate.ReadyCommand, operate.LiveCommand, operate.MetricsCommand,
		operate.LogLevelCommand, operate.DebugCommand, operate.AuditCommand, archive.VerifyLogCommand, operate.OpenAPICommand)

	version := cli.VersionCommand("stemectl")
	version.Hidden = true // the help has --version
	root.AddCommand(version)
	shell.PrintsSecrets(keys, below(root, "console"), below(root, "mcp"), below(cluster, "debug"))
	below(source, "imports undo").PostRunE = func(cmd *cobra.Command, _ []string) error { return imports.TellOfChallenged(a, cmd) }
	addHints(root, a)
	return root, a
}

type declaration func(*shell.App) *cobra.Command

// underNoun are the commands that have another name under their noun.
var underNoun = map[string]string{"query": "list", "get": "show", "subjects": "list", "verify": "verify-export"}

// otherShortNames are further words for some commands without their noun.
var otherShortNames = map[string][]string{"lenses": {"lens"}, "predicate": {"predicates"}, "subjects": {"subject"}, "imports": {"editions"}}

// tree puts commands under nouns.
type tree struct{ app *shell.App }

func noun(name, short, example string, aliases ...string) *cobra.Command {
	return &cobra.Command{Use: name, Short: short, Example: "  stemectl " + example, Aliases: aliases}
}

// under adds commands to a noun. Each can also be called without the noun, by the name that it is declared with.
func (t tree) under(noun *cobra.Command, heading string, declarations ...declaration) {
	var shown []*cobra.Command
	for _, declare := range declarations {
		cmd := declare(t.app)
		cli.SetShortNames(cmd, slices.Concat([]string{cmd.Name()}, cmd.Aliases, otherShortNames[cmd.Name()])...)
		if name := underNoun[cmd.Name()]; name != "" {
			cmd.Use = name + strings.TrimPrefix(cmd.Use, cmd.Name())
		}
		shown = append(shown, cmd)
	}
	if heading == "" {
		noun.AddCommand(shown...)
	} else {
		cli.AddGroup(noun, heading, shown...)
	}
}

// taking lets the arguments of a command stand for some of its flags.
func taking(declare declaration, flags ...string) declaration {
	return func(a *shell.App) *cobra.Command { return cli.FlagArguments(declare(a), flags...) }
}

func question(declare declaration) declaration { return taking(declare, "subject", "predicate") }
