package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/time/rate"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/cli"
)

// app holds what every command shares: the flags of the root.
type app struct {
	urls    []string
	apiKey  string
	ca      string
	output  string
	timeout time.Duration
	cancel  context.CancelFunc // ends the bound on the command
	onWait  func(reason error)
}

func rootCommand() *cobra.Command {
	a := &app{}
	root := &cobra.Command{
		Use:   "stemectl",
		Short: "Query, write to and administer a StemeDB cluster",
		Long: `Query, write to and administer a StemeDB cluster.

Exit codes: 0 success, 1 error, 2 wrong command line, 3 not found, 4 refused by the server,
5 no node could answer, 6 an import or restore left something out, 7 a check of doctor failed,
8 claims of an import were quarantined.`,
		Example: `  stemectl ask Semaglutide nausea_rate
  stemectl search semaglutide nausea`,
		Version: cli.Version("stemectl"),
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			a.onWait = waitNotice(cmd.ErrOrStderr())
			if a.timeout > 0 {
				var ctx context.Context
				ctx, a.cancel = context.WithTimeout(cmd.Context(), a.timeout)
				cmd.SetContext(ctx)
			}
			if err := a.check(); err != nil {
				return err
			}
			if err := a.respellSource(cmd); err != nil {
				return err
			}
			return a.expandHashes(cmd, args)
		},
		PersistentPostRun: func(*cobra.Command, []string) {
			if a.cancel != nil {
				a.cancel()
			}
		},
	}
	flags := root.PersistentFlags()
	flags.StringSliceVar(&a.urls, "url", nil, "node to talk to; several are tried in turn (STEMEDB_URL, default "+cli.DefaultURL+")")
	flags.StringVar(&a.apiKey, "api-key", os.Getenv("STEMEDB_API_KEY"), "API key (STEMEDB_API_KEY)")
	flags.StringVar(&a.ca, "ca", os.Getenv("STEMECTL_CA"), "PEM file with the CA certificates to trust for https (STEMECTL_CA, default: the system's)")
	flags.StringVarP(&a.output, "output", "o", "table", "output format: table or json")
	flags.DurationVar(&a.timeout, "timeout", 0, "time limit for the whole command (default: none)")
	flags.Lookup("api-key").DefValue, flags.Lookup("ca").DefValue = "", ""
	cli.AddGroup(root, "Most used commands",
		askCommand(a), assertCommand(a), importCommand(a), loadCommand(a), queryCommand(a), skepticCommand(a), describeCommand(a),
		searchCommand(a), findCommand(a), followCommand(a), tableCommand(a), getCommand(a), keysCommand(a), doctorCommand(a))
	cli.AddGroup(root, "Explore answers",
		conflictsCommand(a), verdictsCommand(a), layeredCommand(a), constraintsCommand(a), subjectsCommand(a), conceptCommand(a), lensesCommand(a))
	cli.AddGroup(root, "Follow changes", diffCommand(a), traceCommand(a), feedCommand(a), watchCommand(a))
	cli.AddGroup(root, "Work with claims and sources", importsCommand(a), supersedeCommand(a), voteCommand(a), sourceCommand(a), epochCommand(a), prepareCommand(a))
	cli.AddGroup(root, "Curate the data",
		settleCommand(a), reopenCommand(a), decisionsCommand(a), lintCommand(a), aliasCommand(a), predicateCommand(a), quarantineCommand(a), eraseCommand(a))
	cli.AddGroup(root, "Manage agents and trust",
		mcpCommand(a), trustCommand(a), signingKeysCommand(a), endorseCommand(a), goldCommand(a), admissionCommand(a), breakersCommand(a), workCommand())
	cli.AddGroup(root, "Back up, export and verify", backupCommand(a), restoreCommand(a), exportCommand(a), verifyCommand(a), verifyLogCommand(a), verifyReceiptCommand(a))
	cli.AddGroup(root, "Operate the cluster",
		clusterCommand(a), auditCommand(a), healthCommand(a), readyCommand(a), liveCommand(a), metricsCommand(a), logLevelCommand(a), debugCommand(a))
	cli.AddGroup(root, "Other commands", openapiCommand(a), cli.VersionCommand("stemectl"))
	return root
}

func (a *app) check() error {
	if a.output != "table" && a.output != "json" {
		return &usageError{fmt.Errorf("--output %q is neither table nor json", a.output)}
	}
	a.urls, _ = cli.NodeURLs("--url", a.urls)
	return nil
}

// client connects to the nodes that the flags name.
func (a *app) client() (*client.Client, error) {
	options := []client.Option{client.OnWait(a.onWait)}
	if a.apiKey != "" {
		options = append(options, client.WithAPIKey(a.apiKey))
	}
	if a.ca != "" {
		roots, err := client.ReadRootCAs(a.ca)
		if err != nil {
			return nil, &usageError{fmt.Errorf("--ca: %w", err)}
		}
		options = append(options, client.WithRootCAs(roots))
	}
	c, err := client.New(a.urls, options...)
	if err != nil {
		return nil, &usageError{err}
	}
	return c, nil
}

// waitNotice says what a command waits for: at once, and then every ten seconds at most.
func waitNotice(w io.Writer) func(reason error) {
	sometimes := rate.Sometimes{Interval: 10 * time.Second}
	return func(reason error) {
		sometimes.Do(func() { fmt.Fprintln(w, "stemectl: still trying:", printable(reason.Error())) })
	}
}
