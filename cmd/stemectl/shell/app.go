package shell

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/time/rate"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// App holds what every command shares: the flags of the root.
type App struct {
	URLs   []string
	APIKey string
	CA     string
	// Output is table or json once a command runs.
	Output string
	file   string // that --output has named
	json   bool
	format string // to which the output is converted
	// Verbose asks for the details that a terminal does not get otherwise.
	Verbose bool
	// DataDir, if set, is the folder of an embedded node, which takes the place of URLs.
	DataDir string
	// clusterFlags are the flags that have named a cluster, before a client file has filled them.
	clusterFlags string
	private      *privateNode
	running      *cobra.Command
	timeout      time.Duration
	cancel       context.CancelFunc // ends the bound on the command
	OnWait       func(reason error)
	// ClientOptions let a test put the client on a simulated network.
	ClientOptions []client.Option
}

// NewRoot returns the root command without subcommands, and the App that its flags fill, which must be closed.
func NewRoot() (*cobra.Command, *App) {
	a := &App{}
	root := &cobra.Command{
		Use:   "stemectl",
		Short: "Ask, write to and administer a StemeDB database",
		Long: `Ask, write to and administer a StemeDB database.

A claim is a SUBJECT, a PREDICATE and a VALUE from a source, and commands take them in this order.
With --data-dir FOLDER you need no server.

Exit codes: 0 success, 1 error, 2 wrong command line, 3 not found, 4 refused by the server,
5 no node could answer, 6 an import or restore left something out, 7 a check of doctor failed,
8 claims of an import were quarantined.`,
		Example: `  stemectl assert Everest height 8849 --source "survey of 2020"
  stemectl ask Everest height
  stemectl import peaks.csv
  stemectl table -o peaks.xlsx`,
		CompletionOptions: cobra.CompletionOptions{HiddenDefaultCmd: true},
		Version:           cli.Version("stemectl"),
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			a.running, a.OnWait = cmd, waitNotice(cmd.ErrOrStderr())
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
	flags.StringSliceVar(&a.URLs, "url", nil, "node to talk to; several are tried in turn (STEMEDB_URL, default "+cli.DefaultURL+")")
	flags.StringVar(&a.DataDir, "data-dir", "", "start or join an embedded node on this folder, instead of using --url")
	flags.StringVar(&a.APIKey, "api-key", os.Getenv("STEMEDB_API_KEY"), "API key (STEMEDB_API_KEY)")
	flags.StringVar(&a.CA, "ca", os.Getenv("STEMECTL_CA"), "PEM file with the CA certificates to trust for https (STEMECTL_CA, default: the system's)")
	addClientFileFlag(flags)
	flags.StringVarP(&a.Output, "output", "o", "table", "table, json, csv, or a file such as out.xlsx, whose extension chooses the format")
	flags.BoolVar(&a.json, "json", false, "print JSON")
	flags.BoolVar(&a.Verbose, "verbose", false, "on a terminal, show the details too, such as hashes and all notes")
	flags.DurationVar(&a.timeout, "timeout", 0, "time limit for the whole command (default: none)")
	flags.Lookup("api-key").DefValue, flags.Lookup("ca").DefValue = "", ""
	// Cobra would list the command help among those that do something.
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), `(or .IsAvailableCommand (eq .Name "help"))`, ".IsAvailableCommand"))
	return root, a
}

func (a *App) check() error {
	if err := a.chooseOutput(a.running); err != nil {
		return err
	}
	a.clusterFlags = clusterAsGiven(a.running.Root().PersistentFlags())
	if err := a.useClientFile(); err != nil {
		return err
	}
	a.APIKey = strings.TrimSpace(a.APIKey)
	a.URLs, _ = cli.NodeURLs("--url", a.URLs)
	// An unset variable must not send a command to another node. For mcp, that has always meant --url.
	if a.DataDir == "" && a.running.Flags().Changed("data-dir") && !strings.Contains(a.running.CommandPath(), " mcp") {
		return Usage(errors.New("--data-dir is empty: give a folder"))
	}
	// MCP hosts pass arguments on without a shell, and no shell expands --data-dir=~/folder.
	if below, ok := strings.CutPrefix(a.DataDir, "~/"); ok {
		home, err := os.UserHomeDir()
		a.DataDir = filepath.Join(home, below)
		return err
	}
	return nil
}

// Client connects to the nodes that the flags name.
func (a *App) Client() (*client.Client, error) {
	if a.DataDir != "" {
		return a.privateClient()
	}
	options := []client.Option{client.CompareDatabases(), client.OnWait(a.OnWait), client.WithLogger(slog.New(slog.DiscardHandler))}
	if a.APIKey != "" {
		options = append(options, client.WithAPIKey(a.APIKey))
	}
	if a.CA != "" {
		if _, err := client.ReadRootCAs(a.CA); err != nil {
			return nil, Usage(fmt.Errorf("--ca: %w", err))
		}
		options = append(options, client.WithCAFile(a.CA))
	}
	c, err := client.New(a.URLs, append(options, a.ClientOptions...)...)
	if err != nil {
		return nil, Usage(err)
	}
	return c, nil
}

// Where is what a command that is printed as advice needs to reach the same database: the flags that have named it,
// and no secret. What the environment has named is left to the environment.
func (a *App) Where() string { return cmp.Or(a.WhereForPrograms(), a.clusterFlags) }

// WhereForPrograms is Where for a piped standard output, which names only an embedded node.
func (a *App) WhereForPrograms() string {
	if a.DataDir == "" {
		return ""
	}
	return " --data-dir " + Argument(a.DataDir)
}

// WhereIn is Where or WhereForPrograms, for a printer that writes for both kinds of readers.
func (a *App) WhereIn(w io.Writer) string {
	if OnScreen(w) {
		return a.Where()
	}
	return a.WhereForPrograms()
}

// clusterAsGiven returns the flags that name a cluster. The client refuses an address with a password or
// parameters, so a placeholder stands for it.
func clusterAsGiven(flags *pflag.FlagSet) string {
	urls := cli.FlagsAsGiven(flags, "url")
	if strings.ContainsAny(urls, "@?#") {
		urls = " --url URL"
	}
	return urls + cli.FlagsAsGiven(flags, "ca", clientFileFlag)
}

// Argument quotes a path or URL for a POSIX shell.
func Argument(text string) string { return cli.Quote(text) }

// waitNotice says what a command waits for: at once, and then every ten seconds at most, or
// every other second if it is the progress of an embedded node.
func waitNotice(w io.Writer) func(reason error) {
	sometimes, often := rate.Sometimes{Interval: 10 * time.Second}, rate.Sometimes{Interval: 2 * time.Second}
	return func(reason error) {
		if refusal, ok := errors.AsType[*client.Error](reason); ok && refusal.Code == v1.CodeBuilding {
			often.Do(func() { fmt.Fprintln(w, "stemectl:", printable(refusal.Detail)) })
			return
		}
		sometimes.Do(func() { fmt.Fprintln(w, "stemectl: still trying:", printable(reason.Error())) })
	}
}
