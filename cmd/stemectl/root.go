package main

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/agents"
	"github.com/stemedb/stemedb/cmd/stemectl/archive"
	"github.com/stemedb/stemedb/cmd/stemectl/imports"
	"github.com/stemedb/stemedb/cmd/stemectl/operate"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/cmd/stemectl/write"
	"github.com/stemedb/stemedb/internal/cli"
)

func newRoot() (*cobra.Command, *shell.App) {
	root, a := shell.NewRoot()
	cli.AddGroup(root, "Most used commands",
		read.AskCommand(a), write.AssertCommand(a), imports.ImportCommand(a), imports.LoadCommand(a), read.QueryCommand(a), read.SkepticCommand(a), read.DescribeCommand(a),
		read.SearchCommand(a), read.FindCommand(a), read.FollowCommand(a), read.TableCommand(a), read.GetCommand(a), write.KeysCommand(a), operate.DoctorCommand(a))
	cli.AddGroup(root, "Explore answers",
		read.ConflictsCommand(a), read.VerdictsCommand(a), read.LayeredCommand(a), read.ConstraintsCommand(a), read.SubjectsCommand(a), read.ConceptCommand(a), read.LensesCommand(a))
	cli.AddGroup(root, "Follow changes", read.DiffCommand(a), read.TraceCommand(a), read.FeedCommand(a), read.WatchCommand(a))
	cli.AddGroup(root, "Work with claims and sources", imports.ImportsCommand(a), write.SupersedeCommand(a), write.VoteCommand(a), write.SourceCommand(a), write.EpochCommand(a), write.PrepareCommand(a))
	cli.AddGroup(root, "Curate the data",
		write.SettleCommand(a), write.ReopenCommand(a), write.DecisionsCommand(a), imports.PairsCommand(a), read.LintCommand(a), write.AliasCommand(a), write.PredicateCommand(a), write.QuarantineCommand(a), archive.EraseCommand(a))
	cli.AddGroup(root, "Manage agents and trust",
		agents.MCPCommand(a), write.TrustCommand(a), write.SigningKeysCommand(a), write.EndorseCommand(a), write.GoldCommand(a), write.AdmissionCommand(a), write.BreakersCommand(a), write.WorkCommand())
	cli.AddGroup(root, "Back up, export and verify", archive.BackupCommand(a), archive.RestoreCommand(a), archive.ExportCommand(a), archive.VerifyCommand(a), archive.VerifyLogCommand(a), archive.VerifyReceiptCommand(a))
	cli.AddGroup(root, "Operate the cluster",
		operate.ClusterCommand(a), operate.AuditCommand(a), operate.HealthCommand(a), operate.ReadyCommand(a), operate.LiveCommand(a), operate.MetricsCommand(a), operate.LogLevelCommand(a), operate.DebugCommand(a))
	cli.AddGroup(root, "Other commands", operate.OpenAPICommand(a), cli.VersionCommand("stemectl"))
	return root, a
}
